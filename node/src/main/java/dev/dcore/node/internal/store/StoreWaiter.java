package dev.dcore.node.internal.store;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.OrderlyStop;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Implements long polling on a state machine, for example to wait for a queue's next job. It sends
/// the request once, and repeats it only when a watch on this node's replica signals that an item
/// may be available. The watch starts before the first request, so no signal is missed. A node
/// without a replica cannot watch, and polls instead. Thread-safe.
public record StoreWaiter(
    StoreFeature store, String machine, OrderlyStop stop, Scheduler scheduler) {
  /// The polling interval on a node without a replica, which cannot watch. On every node, a waiting
  /// caller also checks at this interval whether the node is stopping.
  private static final long POLL_NANOS = 500_000_000;

  /// A margin that is added to each wait, because the logical clock of the replicated log differs
  /// slightly from this node's clock.
  private static final long SLACK_NANOS = 1_000_000;

  /// The result of one request to the state machine.
  ///
  /// @param found whether the answer has what the caller is waiting for, such as a job
  /// @param nowNanos the current logical time of the replicated log
  /// @param nextNanos the logical time at which the next item, such as a delayed job, becomes
  ///   available; 0 if that is unknown
  public record Answer<A>(A answer, boolean found, long nowNanos, long nextNanos) {}

  /// Repeats the request `ask` until it finds an item or the wait ends.
  ///
  /// @param watched the name of the object to watch, such as a queue
  /// @param isDue a read-only check of whether an item may be available. A node that cannot watch
  ///   polls this check instead
  /// @return the last answer, which is empty if the wait timed out or the node began to stop
  /// @throws IllegalStateException if the node was already stopping and no item is found. Returning
  ///   an empty answer would make the caller retry in a busy loop
  public <A> A await(
      String watched,
      Supplier<CompletableFuture<Answer<A>>> ask,
      Supplier<CompletableFuture<Boolean>> isDue,
      Duration wait)
      throws DcoreException, InterruptedException {
    long startNanos = scheduler.nanoTime();
    boolean wasStopping = stop.hasBegun();
    try (MachineWatches.Notices notices = store.watches().watch(machine, watched)) {
      Wait waiting = new Wait(notices, isDue);
      while (true) {
        Answer<A> answer = Failures.join(ask.get());
        long remainingNanos =
            TimeUnit.NANOSECONDS.convert(wait) - (scheduler.nanoTime() - startNanos);
        if (wasStopping && !answer.found() && remainingNanos > 0) {
          throw stop.refusal();
        }
        // Nothing is added to a store that the members do not share, so nobody waits for it.
        Refusal unshared =
            answer.found() || answer.nextNanos() != 0 ? Refusal.NONE : store.unsharedRefusal();
        if (!unshared.isEmpty() && remainingNanos > 0) {
          throw new GroupFailed(unshared.code(), unshared.sentence());
        }
        if (answer.found() || !waiting.untilDue(answer, remainingNanos)) {
          return answer.answer();
        }
      }
    }
  }

  private final class Wait {
    private final MachineWatches.Notices notices;
    private final Supplier<CompletableFuture<Boolean>> isDue;
    private CompletableFuture<List<byte[]>> next;

    Wait(MachineWatches.Notices notices, Supplier<CompletableFuture<Boolean>> isDue) {
      this.notices = notices;
      this.isDue = isDue;
      this.next = notices.next();
    }

    /// Waits until an item may be available.
    ///
    /// @param last the last answer, which found nothing
    /// @return false on timeout, or if the node is stopping
    boolean untilDue(Answer<?> last, long nanos) throws DcoreException, InterruptedException {
      long startNanos = scheduler.nanoTime();
      long due = last.nextNanos() == 0 ? nanos : delayUntil(last.nextNanos(), last);
      while (true) {
        long elapsedNanos = scheduler.nanoTime() - startNanos;
        if (elapsedNanos >= nanos || stop.hasBegun()) {
          return false;
        }
        if (elapsedNanos >= due) {
          return true;
        }
        long wait = Math.min(Math.min(nanos, due) - elapsedNanos, POLL_NANOS);
        try {
          for (byte[] notice : next.get(wait, TimeUnit.NANOSECONDS)) {
            // Each notice holds the logical time at which an item becomes available.
            due = Math.min(due, delayUntil(Bytes.getLong(notice, 0), last));
          }
          next = notices.next();
        } catch (TimeoutException _) {
          // The next iteration waits on the same future.
        } catch (ExecutionException _) {
          // The watch is unavailable, so fall back to polling.
          scheduler.sleep(Duration.ofNanos(wait));
          if (Failures.join(isDue.get())) {
            return true;
          }
        }
      }
    }
  }

  /// Converts a time on the log's clock into a delay, measured from when the last answer was
  /// produced. The time may be up to a year ahead.
  private static long delayUntil(long due, Answer<?> last) {
    return due - last.nowNanos() + SLACK_NANOS;
  }
}
