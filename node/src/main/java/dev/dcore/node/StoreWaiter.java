package dev.dcore.node;

import dev.dcore.kernel.base.Bytes;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.store.NamedMachines;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// A caller that waits until a state machine has something for it. This node's replica tells it
/// when that may be, and only then it asks.
final class StoreWaiter implements AutoCloseable {
  /// Time after which a node without a replica, which cannot watch, looks by itself; and after
  /// which any caller notices that the node stops.
  private static final long LOOK_NANOS = 500_000_000;

  /// The clock of the log is not quite this node's.
  private static final long SLACK_NANOS = 1_000_000;

  private final Group group;
  private final BooleanSupplier isDue;
  private final CompletableFuture<Long> watch;
  private CompletableFuture<GroupAnswer.Noticed> notices;

  /// @param found whether the caller has what it waits for
  /// @param nowNanos time of the log
  /// @param nextNanos time of the log at which there will be something, or 0 when that is not known
  record Answer<A>(A answer, boolean found, long nowNanos, long nextNanos) {}

  private StoreWaiter(Group group, String machine, String watched, BooleanSupplier isDue) {
    this.group = group;
    this.isDue = isDue;
    byte[] name = watched.getBytes(StandardCharsets.UTF_8);
    GroupRequest request = new GroupRequest.Watch(NamedMachines.request(machine, name));
    this.watch =
        group.request(request, GroupAnswer.Watching.class).thenApply(GroupAnswer.Watching::watch);
    this.notices = next();
  }

  /// @param watched the name of a watch of this state machine
  /// @param isDue looks whether it is worth asking, and writes nothing; for a node that cannot
  ///   watch
  /// @return the last answer, with which nothing is found when the time is over, or when the node
  ///   begins to stop
  /// @throws CompletionException when the wait would begin on a node that stops: a caller that got
  ///   an empty answer would ask again at once
  static <A> A await(
      Group group,
      String machine,
      String watched,
      Supplier<CompletableFuture<Answer<A>>> ask,
      BooleanSupplier isDue,
      Duration wait)
      throws InterruptedException {
    long begun = System.nanoTime();
    boolean late = group.orderlyStop().hasBegun();
    try (StoreWaiter waiter = new StoreWaiter(group, machine, watched, isDue)) {
      while (true) {
        Answer<A> answer = ask.get().join();
        long left = wait.toNanos() - (System.nanoTime() - begun);
        if (late && !answer.found() && left > 0) {
          throw new CompletionException(group.orderlyStop().refusal());
        }
        if (answer.found() || !waiter.awaitDue(answer, left)) {
          return answer.answer();
        }
      }
    }
  }

  private CompletableFuture<GroupAnswer.Noticed> next() {
    return watch.thenCompose(
        id -> group.request(new GroupRequest.TakeNotices(id), GroupAnswer.Noticed.class));
  }

  /// Waits until there may be something.
  ///
  /// @param last with which nothing was found
  /// @return false when the time is over
  private boolean awaitDue(Answer<?> last, long nanos) throws InterruptedException {
    long begun = System.nanoTime();
    long due = last.nextNanos() == 0 ? nanos : inNanos(last.nextNanos(), last);
    while (true) {
      long passed = System.nanoTime() - begun;
      if (passed >= nanos || group.orderlyStop().hasBegun()) {
        return false;
      }
      if (passed >= due) {
        return true;
      }
      long wait = Math.min(Math.min(nanos, due) - passed, LOOK_NANOS);
      try {
        for (byte[] notice : notices.get(wait, TimeUnit.NANOSECONDS).notices()) {
          due = Math.min(due, inNanos(Bytes.getLong(notice, 0), last));
        }
        notices = next();
      } catch (TimeoutException _) {
        // The same notices are waited for next time.
      } catch (ExecutionException _) {
        Thread.sleep(Duration.ofNanos(wait));
        if (isDue.getAsBoolean()) {
          return true;
        }
      }
    }
  }

  /// @param due a time of the log, up to a year away
  private static long inNanos(long due, Answer<?> last) {
    return due - last.nowNanos() + SLACK_NANOS;
  }

  @Override
  public void close() {
    var _ = watch.thenAccept(group::endWatch);
  }
}
