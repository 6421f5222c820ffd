package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.etcd.wire.Wire.HealthResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.node.internal.base.metrics.Health;
import java.util.concurrent.CompletableFuture;

/// Serves one `Watch` stream of gRPC's health service. It sends the client each change in this
/// member's [Readiness]. As in etcd, the status does not depend on whether the member has a leader.
final class HealthCall implements Method.Handler {
  /// The name of the service's unary call.
  static final String CHECK = "grpc.health.v1.Health/Check";

  private final Call call;
  private final Readiness readiness;
  private HealthResponse.Status lastReported = HealthResponse.Status.UNKNOWN;

  /// Whether the next periodic health check may run. This is true if the client is watching the
  /// whole server (an empty service name), and the previous check and its response have completed.
  private boolean mayReport;

  HealthCall(Call call, Readiness readiness) {
    this.call = call;
    this.readiness = readiness;
  }

  /// Serves the service's unary call.
  static CompletableFuture<Message> check(Wire.HealthRequest in, Readiness readiness)
      throws EtcdFailed {
    if (!in.getService().isEmpty()) {
      throw Status.refusal(Code.NOT_FOUND, "unknown service");
    }
    return readiness.health().thenApply(health -> response(status(health)));
  }

  @Override
  public void onRequest(Message request) {
    if (((Wire.HealthRequest) request).getService().isEmpty()) {
      mayReport = true;
      onSweep();
    } else {
      call.send(response(HealthResponse.Status.SERVICE_UNKNOWN), null);
    }
  }

  /// Checks the member's health. Called about once a second.
  @Override
  public void onSweep() {
    if (mayReport) {
      mayReport = false;
      call.await(readiness.health(), health -> report(status(health)));
    }
  }

  /// Tells the client that the node is stopping, and returns true to end the stream at once.
  @Override
  public boolean onStopping(boolean gracePeriodOver) {
    report(HealthResponse.Status.NOT_SERVING);
    return true;
  }

  private void report(HealthResponse.Status status) {
    // If the status is unchanged, the next check may run. Otherwise it has to wait until the new
    // status has been sent.
    mayReport = status == lastReported;
    if (!mayReport) {
      lastReported = status;
      call.send(response(status), () -> mayReport = true);
    }
  }

  private static HealthResponse.Status status(Health health) {
    return health.reasons().isEmpty()
        ? HealthResponse.Status.SERVING
        : HealthResponse.Status.NOT_SERVING;
  }

  private static Message response(HealthResponse.Status status) {
    return HealthResponse.newBuilder().setStatus(status).build();
  }
}
