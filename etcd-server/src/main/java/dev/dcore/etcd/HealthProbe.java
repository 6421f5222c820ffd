package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.node.internal.etcd.EtcdService;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves one request for `/health`, `/livez` or `/readyz`. The checks, query parameters and
/// response bodies are the same as etcd's. One additional check, named `agent`, reports the node's
/// [Readiness].
///
/// `/health` answers in JSON. The other two endpoints answer in plain text, and also serve each
/// check under its own path, such as `/readyz/linearizable_read`.
final class HealthProbe implements Encoding {
  private static final byte[] KEY = JsonEncoding.bytes("health");

  /// A named health check.
  ///
  /// @param run a function that starts the check. Its future completes exceptionally if the check
  ///   fails
  private record Check(String name, Supplier<CompletableFuture<?>> run) {}

  private final Exchange exchange;
  private final EtcdService service;
  private final Readiness readiness;
  private final List<String> parameters;

  /// The checks of `/livez` or `/readyz`; null for `/health`.
  private final @Nullable List<Check> checks;

  private HealthProbe(
      Exchange exchange,
      EtcdService service,
      Readiness readiness,
      List<String> parameters,
      @Nullable List<Check> checks) {
    this.exchange = exchange;
    this.service = service;
    this.readiness = readiness;
    this.parameters = parameters;
    this.checks = checks;
  }

  /// Returns null if the request is not for a probe.
  static @Nullable HealthProbe of(Exchange exchange, EtcdService service, Readiness readiness) {
    List<String> parts = List.of(exchange.path().split("[?&]", -1));
    String path = parts.getFirst();
    List<String> parameters = parts.subList(1, parts.size());
    if (path.equals("/health")) {
      return new HealthProbe(exchange, service, readiness, parameters, null);
    }
    String root = path.startsWith("/livez") ? "/livez" : "/readyz";
    List<Check> checks =
        new ArrayList<>(
            root.equals("/livez") ? livenessChecks(service) : readinessChecks(service, readiness));
    if (path.equals(root)) {
      checks.removeIf(each -> parameters.contains("exclude=" + each.name));
      return new HealthProbe(exchange, service, readiness, parameters, checks);
    }
    checks.removeIf(each -> !path.equals(root + "/" + each.name));
    return checks.isEmpty()
        ? null
        : new HealthProbe(exchange, service, readiness, parameters, checks);
  }

  /// Returns whether a request is a liveness probe.
  ///
  /// @param target the request's path, including its query string
  static boolean isLiveness(String target) {
    return target.startsWith("/livez")
        || (target.startsWith("/health?") && target.contains("serializable=true"));
  }

  private static List<Check> livenessChecks(EtcdService service) {
    return List.of(new Check("serializable_read", service::live));
  }

  /// Returns the checks of `/readyz`. `data_corruption` always passes: a replica that detects
  /// corruption stops, so the read checks fail instead.
  private static List<Check> readinessChecks(EtcdService service, Readiness readiness) {
    return List.of(
        new Check("data_corruption", () -> CompletableFuture.completedFuture(true)),
        new Check("serializable_read", () -> readKey(service, true)),
        new Check("linearizable_read", () -> readKey(service, false)),
        new Check("agent", () -> requireReady(readiness)));
  }

  private static CompletableFuture<?> requireReady(Readiness readiness) {
    return readiness
        .health()
        .thenCompose(
            health ->
                health.reasons().isEmpty()
                    ? CompletableFuture.completedFuture(true)
                    : CompletableFuture.failedFuture(
                        new EtcdFailed(
                            EtcdError.REFUSED,
                            Code.UNAVAILABLE,
                            String.join("; ", health.reasons()))));
  }

  private static CompletableFuture<?> readKey(EtcdService service, boolean serializable) {
    // Without a leader, the read would block for longer than a probe's timeout.
    if (!serializable && !service.hasLeader()) {
      return CompletableFuture.failedFuture(new EtcdFailed(EtcdError.NO_LEADER));
    }
    return service.range(
        new EtcdRequest.Range(
            KEY,
            new byte[0],
            0,
            0,
            EtcdRequest.SortOrder.NONE,
            EtcdRequest.SortTarget.KEY,
            serializable,
            false,
            true,
            EtcdRequest.Filter.NONE));
  }

  Method method() {
    return UnaryCall.method(
        Wire.Empty.getDefaultInstance(),
        Need.NOTHING,
        (_, _) -> checks == null ? checkHealth() : report(checks),
        health -> health);
  }

  /// Serves `/health`. As in etcd, a member is healthy if it can read a key and has no alarm. With
  /// `serializable=true` the request is a liveness probe, so it also passes while the node is
  /// draining.
  private CompletableFuture<Wire.Health> checkHealth() {
    boolean local = parameters.contains("serializable=true");
    boolean needsSpace = !parameters.contains("exclude=NOSPACE");
    return (local
            ? service.live()
            : requireReady(readiness).thenCompose(_ -> readKey(service, false)))
        .thenCompose(_ -> service.members().alarms())
        .thenApply(
            alarms ->
                needsSpace && alarms.noSpace() ? health(false, "ALARM NOSPACE") : health(true, ""));
  }

  /// Runs the checks concurrently. The result's `reason` has one line per check.
  private static CompletableFuture<Wire.Health> report(List<Check> checks) {
    CompletableFuture<Wire.Health> result = CompletableFuture.completedFuture(health(true, ""));
    for (Check check : checks) {
      result =
          result.thenCombine(
              check.run.get().handle((_, failure) -> line(check, failure)),
              (combined, next) ->
                  health(
                      isHealthy(combined) && isHealthy(next),
                      combined.getReason() + next.getReason()));
    }
    return result;
  }

  private static Wire.Health line(Check check, @Nullable Throwable failure) {
    return failure == null
        ? health(true, "[+]" + check.name + " ok\n")
        : health(
            false, "[-]" + check.name + " failed: " + EtcdService.failure(failure).text() + "\n");
  }

  @Override
  public ChannelFuture write(Message response) {
    Wire.Health health = (Wire.Health) response;
    HttpResponseStatus status =
        isHealthy(health) ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    if (checks == null) {
      return exchange.respond(
          status, JsonEncoding.CONTENT_TYPE, JsonEncoding.bytes(JsonEncoding.print(health)));
    }
    if (!isHealthy(health)) {
      return exchange.respondLine(status, health.getReason());
    }
    boolean verbose = parameters.stream().anyMatch(each -> each.matches("verbose(=.*)?"));
    return exchange.respondLine(status, verbose ? health.getReason() + "ok" : "ok");
  }

  @Override
  public void finish(Status status) {
    if (!status.isOk()) {
      var _ = write(health(false, status.text()));
    }
  }

  private static Wire.Health health(boolean healthy, String reason) {
    return Wire.Health.newBuilder().setHealth(String.valueOf(healthy)).setReason(reason).build();
  }

  private static boolean isHealthy(Wire.Health health) {
    return health.getHealth().equals("true");
  }
}
