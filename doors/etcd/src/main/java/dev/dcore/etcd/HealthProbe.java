package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.etcd.EtcdService;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;

/// `GET /health`. As in etcd, a member is healthy if it can read a key.
final class HealthProbe implements Encoding {
  private static final byte[] KEY = JsonEncoding.bytes("health");

  private final Exchange exchange;

  HealthProbe(Exchange exchange) {
    this.exchange = exchange;
  }

  /// @param local whether the member's own replica may answer, without a quorum
  static Method method(EtcdService service, boolean local) {
    Wire.RangeRequest read =
        Wire.RangeRequest.newBuilder()
            .setKey(Responses.bytes(KEY))
            .setCountOnly(true)
            .setSerializable(local)
            .build();
    Wire.Empty none = Wire.Empty.getDefaultInstance();
    return UnaryCall.method(none, _ -> service.range(Requests.range(read)), _ -> none);
  }

  @Override
  public Message read(ByteBuf input, boolean ended) {
    return Wire.Empty.getDefaultInstance();
  }

  @Override
  public ChannelFuture write(Message response) {
    return respond(HttpResponseStatus.OK, Wire.Health.newBuilder().setHealth("true"));
  }

  @Override
  public void finish(Status status) {
    if (!status.isOk()) {
      var _ =
          respond(
              HttpResponseStatus.SERVICE_UNAVAILABLE,
              Wire.Health.newBuilder().setHealth("false").setReason(status.text()));
    }
  }

  private ChannelFuture respond(HttpResponseStatus status, Wire.Health.Builder health) {
    byte[] body = JsonEncoding.bytes(JsonEncoding.print(health.build()));
    return exchange.respond(status, JsonEncoding.CONTENT_TYPE, body);
  }
}
