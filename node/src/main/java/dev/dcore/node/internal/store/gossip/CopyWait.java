package dev.dcore.node.internal.store.gossip;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.node.internal.context.NodeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Makes a new member's [GossipStore] wait until it has received its first copy of the replicated
/// map from another member. Before that, a read could report a key as absent although it exists in
/// the cluster. Writes wait too, so that they replace the cluster's values whatever the clocks say,
/// but only until the copy is *overdue*, which means that a call has timed out. Thread-safe.
final class CopyWait {
  /// How long a call waits for the copy. It equals the default timeout of a CRDT call.
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

  private final NodeContext context;
  private volatile boolean finished;
  private volatile boolean overdue;

  /// What the replica was last found to wait for.
  private volatile String reason;

  /// Whether `begin` has registered its callback with the replica. Guarded by `this`.
  private boolean begun;

  CopyWait(NodeContext context) {
    this.context = context;
    this.reason = context.name() + " has not yet copied the cluster's data";
  }

  /// Asks the local replica to end the wait when the first copy arrives.
  synchronized void begin() {
    begun = begun || context.tell(new Questions.AwaitFirstCopy(), _ -> end());
    if (!finished) {
      boolean _ =
          context.tell(
              new Questions.AskMissingCopy(),
              missing -> missing.ifPresent(it -> reason = it.reason()));
    }
  }

  /// Ends the wait. Called when the copy has arrived, or when the replica has stopped.
  synchronized void end() {
    finished = true;
    notifyAll();
  }

  boolean isFinished() {
    return finished;
  }

  /// Blocks until the copy has arrived or the replica has stopped. Returns false if the timeout
  /// expires first.
  synchronized boolean await(Duration timeout) throws InterruptedException {
    begin();
    return context.scheduler().await(this, timeout.toNanos(), () -> finished);
  }

  /// Waits for the copy without blocking, on behalf of one call to the store. The future completes
  /// with false on a timeout.
  ///
  /// The time that the replica needs to load its data from disk must not count against the timeout.
  /// This method therefore first sends a status query, which the replica answers only after
  /// loading.
  CompletableFuture<Boolean> awaitAsync() {
    return context
        .ask(new Questions.AskStatus())
        .handle((_, _) -> true)
        .thenCompose(_ -> context.scheduler().supply(this::awaitForCall));
  }

  private synchronized boolean awaitForCall() throws InterruptedException {
    if (!await(CALL_TIMEOUT) && !overdue) {
      overdue = true;
      notifyAll();
    }
    return finished;
  }

  boolean allowsWrites() {
    return finished || overdue;
  }

  /// Blocks until writes are allowed, or the timeout expires.
  synchronized void awaitWritable(Duration timeout) throws InterruptedException {
    begin();
    boolean _ = context.scheduler().await(this, timeout.toNanos(), this::allowsWrites);
  }

  /// Returns the error for a call whose wait timed out.
  KvStoreFailed timeoutError() {
    return new KvStoreFailed(ErrorCode.UNAVAILABLE, context.withJoinProblem(reason));
  }
}
