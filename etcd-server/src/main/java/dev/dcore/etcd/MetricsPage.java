package dev.dcore.etcd;

import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;

/// Serves one request for `/metrics`. The request runs as a [Call], so that its response counts
/// against the memory [Budget].
record MetricsPage(Exchange exchange, EtcdMetrics metrics) implements Encoding {
  Method method() {
    return UnaryCall.method(
        Wire.Empty.getDefaultInstance(),
        Need.CONNECTION,
        (_, _) -> metrics.scrape(),
        StringValue::of);
  }

  @Override
  public ChannelFuture write(Message response) {
    byte[] text = JsonEncoding.bytes(((StringValue) response).getValue());
    return exchange.respond(HttpResponseStatus.OK, AgentMetrics.TEXT, text);
  }

  @Override
  public void finish(Status status) {
    if (!status.isOk()) {
      var _ = exchange.respondLine(status.http(), status.text());
    }
  }
}
