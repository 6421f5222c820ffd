package dev.dcore.io.coordinators;

import dev.dcore.kernel.store.KvAnswer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Queues the threads of this program that wait for the same lock. It admits only a few of them at
/// a time to the lock's queue in the store, in order of arrival. As a result, the cost of granting
/// the lock does not grow with the number of local callers, and a caller in another program waits
/// behind only those few. Thread-safe.
///
/// This class never grants a lock. The store does, and each admitted caller has its own key and
/// fencing token there.
final class LocalQueues {
  /// Maximum number of callers per lock that wait in the store. Each costs a key and a watch.
  /// Several are admitted so that the next caller is already queued when the holder releases the
  /// lock.
  static final int ADMITTED_MAX = 4;

  /// The same limit for callers that do not exclude each other, such as readers and a semaphore's
  /// callers. It is higher because they acquire the lock together.
  static final int SHARING_ADMITTED_MAX = 64;

  private final Map<String, WaitQueue> queues = new HashMap<>();

  /// The local queue of one lock. It is removed when its last caller leaves.
  private static final class WaitQueue {
    /// The callers that have not been admitted, in order of arrival.
    private final SequencedSet<Turn> waiting = new LinkedHashSet<>();

    /// The number of admitted callers that have neither acquired the lock nor given up.
    private int admitted;

    /// When a caller last acquired the lock; initially, when this queue was created.
    private long grantedNanos = System.nanoTime();

    /// The admitted caller that has not yet sent its request to the store, or null. No other caller
    /// is admitted meanwhile, which preserves the order of arrival.
    private @Nullable Turn entering;

    private @Nullable CompletableFuture<KvAnswer> query;

    void advance() {
      if (entering == null && !waiting.isEmpty() && admitted < waiting.getFirst().admittedMax) {
        Turn next = waiting.removeFirst();
        entering = next;
        admitted++;
        next.admission.complete(null);
      }
    }
  }

  /// Puts a caller at the end of a lock's queue.
  ///
  /// @param exclusive whether callers of this kind exclude each other, as writers do
  synchronized Turn join(String lock, boolean exclusive) {
    WaitQueue queue = queues.computeIfAbsent(lock, _ -> new WaitQueue());
    Turn turn = new Turn(lock, queue, exclusive ? ADMITTED_MAX : SHARING_ADMITTED_MAX);
    queue.waiting.add(turn);
    queue.advance();
    return turn;
  }

  /// One caller's place in the local queue. The caller closes it after acquiring the lock or giving
  /// up.
  final class Turn implements AutoCloseable {
    private final String lock;
    private final WaitQueue queue;
    private final int admittedMax;
    private final CompletableFuture<@Nullable Void> admission = new CompletableFuture<>();

    private Turn(String lock, WaitQueue queue, int admittedMax) {
      this.lock = lock;
      this.queue = queue;
      this.admittedMax = admittedMax;
    }

    /// Completes when the caller may enter the store's queue.
    CompletableFuture<?> admission() {
      return admission;
    }

    /// Returns how many callers are ahead of this one in the local queue. Stops counting at
    /// `limit`.
    long ahead(int limit) {
      synchronized (LocalQueues.this) {
        return admission.isDone()
            ? 0
            : queue.waiting.stream().takeWhile(each -> each != this).limit(limit).count();
      }
    }

    /// Reports that the caller has sent its request to join the store's queue.
    void entered() {
      synchronized (LocalQueues.this) {
        if (queue.entering == this) {
          queue.entering = null;
          queue.advance();
        }
      }
    }

    /// Reports that the caller has the lock.
    void granted() {
      synchronized (LocalQueues.this) {
        queue.grantedNanos = System.nanoTime();
      }
    }

    /// Returns the time at which a caller in this queue last acquired the lock.
    long grantedNanos() {
      synchronized (LocalQueues.this) {
        return queue.grantedNanos;
      }
    }

    /// Queries the store about the lock. If [#ADMITTED_MAX] or more callers are admitted and a
    /// query is already in flight, the caller shares that query's result instead of sending
    /// another.
    CompletableFuture<KvAnswer> query(Supplier<CompletableFuture<KvAnswer>> send) {
      synchronized (LocalQueues.this) {
        CompletableFuture<KvAnswer> query = queue.query;
        if (query == null || query.isDone() || queue.admitted < ADMITTED_MAX) {
          query = send.get();
          queue.query = query;
        }
        return query;
      }
    }

    @Override
    public void close() {
      synchronized (LocalQueues.this) {
        if (!queue.waiting.remove(this)) {
          queue.admitted--;
        }
        entered();
        queue.advance();
        if (queue.admitted == 0) {
          queues.remove(lock);
        }
      }
    }
  }
}
