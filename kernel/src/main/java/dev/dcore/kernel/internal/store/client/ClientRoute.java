package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.limits.CongestionWindow;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The send queue of a [Client] for one destination: the leader, or this node's replica. The oldest
/// operation is sent first, even if it is a retry.
///
/// While the destination is not known to be reachable, only one operation is sent, as a probe, and
/// the others wait for its reply. An outage therefore causes the same traffic however many
/// operations are queued.
///
/// Commands and queries have a congestion window each, and overtake each other while one is full.
final class ClientRoute {
  /// The queued commands, and requests to open or close a session.
  private final TreeSet<ClientOperation> commands = new TreeSet<>(ClientOperation.OLDEST_FIRST);

  private final TreeSet<ClientOperation> queries = new TreeSet<>(ClientOperation.OLDEST_FIRST);

  /// Without it, the destination's queue would grow until calls time out and are sent twice.
  private final CongestionWindow queryWindow = new CongestionWindow(Client.CALLS_MAX);

  private int queriesInFlight;

  /// The probe in flight. Always null while the destination is reachable.
  private @Nullable ClientOperation probe;

  /// Whether the destination has answered since its last failure.
  private boolean reachable;

  /// The failed attempts since the destination last answered.
  private int failures;

  /// No probe is sent before this time.
  private long retryAtNanos = Long.MIN_VALUE;

  /// Why the last attempt failed, or [Refusal#NONE] if it succeeded or gave no reason.
  private Refusal refusal = Refusal.NONE;

  void add(ClientOperation operation) {
    operation.route = this;
    queueOf(operation).add(operation);
  }

  private Set<ClientOperation> queueOf(ClientOperation operation) {
    return operation.isQuery() ? queries : commands;
  }

  private boolean isEmpty() {
    return commands.isEmpty() && queries.isEmpty();
  }

  void remove(ClientOperation operation) {
    if (probe == operation) {
      probe = null;
    }
    queueOf(operation).remove(operation);
  }

  /// Moves the queued operations to another route, because the destination has stopped. This route
  /// must have no commands.
  void moveTo(ClientRoute other) {
    probe = null;
    reachable = false;
    queries.forEach(other::add);
    queries.clear();
  }

  boolean isReachable() {
    return reachable;
  }

  int failures() {
    return failures;
  }

  Refusal refusal() {
    return refusal;
  }

  /// Removes and returns the next operation that may be sent now, or returns null if there is none.
  ///
  /// @param maySend tests whether the oldest queued command may be sent
  @Nullable ClientOperation next(long nowNanos, Predicate<ClientOperation> maySend) {
    if (isEmpty() || (!reachable && (probe != null || nowNanos < retryAtNanos))) {
      return null;
    }
    boolean query = !queries.isEmpty() && (!reachable || queryWindow.hasRoom(queriesInFlight));
    if (!commands.isEmpty()
        && (!query || commands.first().id < queries.first().id)
        && maySend.test(commands.first())) {
      return commands.pollFirst();
    }
    return query ? queries.pollFirst() : null;
  }

  void onSent(long nowNanos, ClientOperation operation) {
    if (!reachable) {
      probe = operation;
    }
    if (operation.isQuery()) {
      queryWindow.onSent(nowNanos, queriesInFlight++);
    }
  }

  /// Called when an operation is no longer in flight, for whatever reason.
  void onCallEnded(ClientOperation operation) {
    if (operation.isQuery()) {
      queriesInFlight--;
    }
  }

  CongestionWindow queryWindow() {
    return queryWindow;
  }

  /// Ends probing, so that all queued operations may be sent.
  void onAnswered() {
    reachable = true;
    failures = 0;
    probe = null;
    refusal = Refusal.NONE;
  }

  /// Returns whether a failure of this operation would be new information about the destination.
  /// While the route is probing, that is true only of the probe. All other operations in flight
  /// were sent before the failure that started the probing.
  boolean reflectsCurrentState(ClientOperation operation) {
    return reachable || probe == operation;
  }

  /// Requeues a failed operation and starts probing. Call it only if [#reflectsCurrentState]
  /// returns true for the operation.
  void onUnanswered(ClientOperation operation, Refusal reason, long retryAt) {
    add(operation);
    reachable = false;
    probe = null;
    failures = Math.max(failures, failures + 1); // Saturates.
    refusal = reason;
    retryAtNanos = retryAt;
  }

  /// Returns the time at which the current backoff ends, or `Long.MAX_VALUE` if no queued operation
  /// is waiting for a backoff.
  long nextNanos(long nowNanos) {
    boolean backsOff = !isEmpty() && !reachable && probe == null && retryAtNanos > nowNanos;
    return backsOff ? retryAtNanos : Long.MAX_VALUE;
  }
}
