package dev.dcore.node.internal.assembly.server;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.Request;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi.HealthInfo;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.endpoints.Server;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves one health check. Anonymous callers learn only whether it passed. Concurrent anonymous
/// callers share one run of the check, so they cannot overload the store. Thread-safe.
final class Probe {
  private static final String ANONYMOUS_FAILURE_MESSAGE =
      "the check failed: send a token to learn why";

  private final Endpoint<None, HealthInfo> endpoint;
  private final Supplier<List<String>> check;
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> inFlight =
      new AtomicReference<>();

  private Probe(Endpoint<None, HealthInfo> endpoint, Supplier<List<String>> check) {
    this.endpoint = endpoint;
    this.check = check;
  }

  /// Registers the handler of a health endpoint.
  ///
  /// @param check the health check. It returns the reasons why it failed, or an empty list if it
  ///   passed, and must finish within a few seconds
  static void serve(
      Server server, Endpoint<None, HealthInfo> endpoint, Supplier<List<String>> check) {
    Probe probe = new Probe(endpoint, check);
    server.respond(endpoint, (_, request) -> probe.answer(request));
  }

  private Answer answer(Request request) {
    if (Server.isAnonymous(request)) {
      return passes() ? successResponse() : failureResponse(List.of(), ANONYMOUS_FAILURE_MESSAGE);
    }
    List<String> reasons = check.get();
    return reasons.isEmpty()
        ? successResponse()
        : failureResponse(reasons, String.join("; ", reasons));
  }

  private boolean passes() {
    CompletableFuture<Boolean> newRun = new CompletableFuture<>();
    CompletableFuture<Boolean> existingRun = inFlight.compareAndExchange(null, newRun);
    if (existingRun != null) {
      return existingRun.join();
    }
    boolean passes = false;
    try {
      passes = check.get().isEmpty();
      return passes;
    } finally {
      inFlight.set(null);
      newRun.complete(passes);
    }
  }

  private Answer successResponse() {
    return endpoint.answer(new HealthInfo(true, List.of(), null, null));
  }

  private Answer failureResponse(List<String> reasons, String error) {
    return endpoint.answer(
        503, new HealthInfo(false, reasons, error, ErrorCode.UNAVAILABLE.name()));
  }
}
