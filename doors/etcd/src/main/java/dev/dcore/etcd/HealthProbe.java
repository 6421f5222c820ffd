package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.etcd.EtcdService;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;

/// `GET /health`. As in etcd, a member is healthy if it can read a key and has no alarm.
final class HealthProbe implements Encoding {
  private static final byte[] KEY = JsonEncoding.bytes("health");
  private static final Wire.Health HEALTHY = Wire.Health.newBuilder().setHealth("true").build();

  private final Exchange exchange;

  HealthProbe(Exchange exchange) {
    this.exchange = exchange;
  }

  /// @param local whether the member's own replica may answer, without a quorum
  /// @param needsSpace whether the `NOSPACE` alarm makes the member unhealthy
  static Method method(EtcdService service, boolean local, boolean needsSpace) {
    Wire.RangeRequest read =
        Wire.RangeRequest.newBuilder()
            .setKey(Responses.bytes(KEY))
            .setCountOnly(true)
            .setSerializable(local)
            .build();
    return UnaryCall.method(
        Wire.Empty.getDefaultInstance(),
        _ -> service.range(Requests.range(read)).thenCompose(_ -> service.members().alarms()),
        alarms -> needsSpace && alarms.noSpace() ? unhealthy("ALARM NOSPACE") : HEALTHY);
  }

  @Override
  public Message read(ByteBuf input, boolean ended) {
    return Wire.Empty.getDefaultInstance();
  }

  @Override
  public ChannelFuture write(Message health) {
    return exchange.respond(
        health.equals(HEALTHY) ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
        JsonEncoding.CONTENT_TYPE,
        JsonEncoding.bytes(JsonEncoding.print(health)));
  }

  @Override
  public void finish(Status status) {
    if (!status.isOk()) {
      var _ = write(unhealthy(status.text()));
    }
  }

  private static Wire.Health unhealthy(String reason) {
    return Wire.Health.newBuilder().setHealth("false").setReason(reason).build();
  }
}
