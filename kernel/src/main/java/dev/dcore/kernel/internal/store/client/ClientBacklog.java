package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.internal.base.limits.Admission;

/// Counts a [Client]'s commands, or its queries, for the [Admission] that decides which of them to
/// shed. The two are answered at different rates.
final class ClientBacklog {
  private final Admission admission = new Admission();

  /// The operations that have no outcome yet, and how many of them are in flight.
  int pending;

  int inFlight;

  boolean admits(long nowNanos, ClientOperation operation) {
    return admission.admits(nowNanos, pending, operation.timeoutNanos());
  }

  /// An operation that may have been executed is retried, so that its caller learns the outcome.
  boolean maySend(long nowNanos, ClientOperation operation) {
    long waitedNanos = nowNanos - operation.submittedNanos;
    return (operation.maybeExecuted && operation.isCommand())
        || admission.maySend(nowNanos, inFlight, waitedNanos, operation.timeoutNanos());
  }

  void onAnswered(long nowNanos, ClientOperation operation) {
    admission.onAnswered(nowNanos, pending, inFlight, operation.leftAfterNanos);
  }

  /// A timeout during an outage is no sign of overload.
  void onExpired(long nowNanos, ClientOperation operation) {
    if (operation.route.isReachable()) {
      admission.onExpired(nowNanos, pending, operation.timeoutNanos());
    } else {
      admission.reset();
    }
  }
}
