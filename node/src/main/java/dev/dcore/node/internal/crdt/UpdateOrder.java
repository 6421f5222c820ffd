package dev.dcore.node.internal.crdt;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.node.TooManyRequests;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.crdt.CrdtPort.Quorum;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Keeps a client's updates of each CRDT key in order. Every update is a separate HTTP request, so
/// it is sent only after the earlier updates of its keys have completed. Queued additions to the
/// same counter are combined into one. Thread-safe.
public final class UpdateOrder {
  /// How long a client that is closing waits for its pending updates.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  /// Sends an addition.
  @FunctionalInterface
  interface Adder {
    /// @return the counter's new value
    long add(long amount) throws DcoreException;
  }

  private record Key(ObjectId object, String key) {}

  /// Several additions to one counter, combined into a single request.
  private record Sum(Quorum quorum, AtomicLong amount, CompletableFuture<Long> count) {
    /// Whether an addition can join this sum: it needs the same quorum, and must not overflow.
    boolean canAdd(long delta, Quorum other) {
      // Without overflow, the total decreases exactly when `delta` is negative.
      long sum = amount.get() + delta;
      return quorum.equals(other) && !count.isDone() && (sum < amount.get()) == (delta < 0);
    }
  }

  private final Scheduler scheduler;

  // The fields below are guarded by `this`.

  /// Maps each key to a future that completes when all pending updates of that key have finished.
  /// These futures never fail.
  private final Map<Key, CompletableFuture<?>> completionByKey = new LinkedHashMap<>();

  /// Maps each counter to the unsent sum that new additions can still join. Any other update of the
  /// counter removes the entry, to preserve the order.
  private final Map<ObjectId, Sum> sums = new LinkedHashMap<>();

  private int pendingUpdates;

  public UpdateOrder(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// Sends an update on its own thread, after the earlier updates of its keys.
  ///
  /// @param timeout how long to wait for those earlier updates
  synchronized <T extends @Nullable Object> CompletableFuture<T> update(
      ObjectId object, List<String> names, Duration timeout, Callable<T> send) {
    if (pendingUpdates >= TooManyRequests.REQUESTS_MAX) {
      return CompletableFuture.failedFuture(new TooManyRequests());
    }
    pendingUpdates++;
    sums.remove(object);
    List<Key> keys = names.stream().map(name -> new Key(object, name)).toList();
    CompletableFuture<?> earlier =
        allOf(keys.stream().filter(completionByKey::containsKey).map(completionByKey::get));
    CompletableFuture<Boolean> thisUpdateDone = new CompletableFuture<>();
    CompletableFuture<?> end = CompletableFuture.allOf(earlier, thisUpdateDone);
    keys.forEach(key -> completionByKey.put(key, end));
    var _ = end.thenRun(() -> onEnded(keys, end));
    return scheduler.supply(
        () -> {
          try {
            if (!await(earlier, timeout)) {
              throw new DcoreException(
                  ErrorCode.OVERLOADED,
                  "earlier updates of this key are still waiting: retry when they complete");
            }
            return send.call();
          } finally {
            // Do this before the caller's callbacks run, because they may update the same key.
            thisUpdateDone.complete(true);
          }
        });
  }

  /// Adds to a counter, with the same ordering as [#update]. The addition is combined with others
  /// that have not been sent yet, if possible.
  ///
  /// @return the counter's value after this addition
  synchronized CompletableFuture<Long> add(
      ObjectId counter, long amount, Quorum quorum, Duration timeout, Adder adder) {
    Sum sum = sums.get(counter);
    if (sum == null || !sum.canAdd(amount, quorum)) {
      AtomicLong total = new AtomicLong();
      Callable<Long> send = () -> adder.add(seal(counter, total));
      // A counter has a single key, the empty string.
      sum = new Sum(quorum, total, update(counter, List.of(""), timeout, send));
      sums.put(counter, sum);
    }
    AtomicLong total = sum.amount;
    long soFar = total.addAndGet(amount);
    // Subtract the later additions in the same request, to get the value that this caller should
    // see. Complete each future on its own thread, because the caller's callbacks may block.
    return sum.count.thenApplyAsync(count -> count - (total.get() - soFar), scheduler);
  }

  /// Closes the sum to further additions, and returns its total.
  private synchronized long seal(ObjectId counter, AtomicLong total) {
    sums.computeIfPresent(counter, (_, sum) -> sum.amount.equals(total) ? null : sum);
    return total.get();
  }

  private synchronized void onEnded(List<Key> keys, CompletableFuture<?> end) {
    pendingUpdates--;
    for (Key key : keys) {
      if (completionByKey.remove(key, end)) {
        sums.remove(key.object);
      }
    }
  }

  /// Waits for the pending updates, for at most [#CLOSE_TIMEOUT].
  public void drain() {
    CompletableFuture<?> pending;
    synchronized (this) {
      pending = allOf(completionByKey.values().stream());
    }
    boolean _ = await(pending, CLOSE_TIMEOUT);
  }

  private static CompletableFuture<?> allOf(Stream<CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }

  private boolean await(CompletableFuture<?> end, Duration timeout) {
    return end.isDone()
        || scheduler.timeout(end.thenApply(_ -> true), timeout).exceptionally(_ -> false).join();
  }
}
