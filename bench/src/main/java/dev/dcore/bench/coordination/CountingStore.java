package dev.dcore.bench.coordination;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/// Wraps a store and counts its calls. [Handovers] uses the count to measure the cost of passing a
/// lock to the next waiter.
final class CountingStore implements KvStore {
  private final KvStore store;
  private final AtomicLong calls = new AtomicLong();
  private final CountDownLatch watchers;

  /// @param watchers how many watchers [#awaitWatchers] waits for
  CountingStore(KvStore store, int watchers) {
    this.store = store;
    this.watchers = new CountDownLatch(watchers);
  }

  long calls() {
    return calls.get();
  }

  /// Blocks until the expected number of watchers are waiting for an event.
  void awaitWatchers() throws InterruptedException {
    watchers.await();
  }

  @Override
  public Guarantees guarantees() {
    return store.guarantees();
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    calls.incrementAndGet();
    return store.execute(command);
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    calls.incrementAndGet();
    return store.ask(query, level);
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    calls.incrementAndGet();
    return store.keepAlive(lease);
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    calls.incrementAndGet();
    return store.watch(watch).thenApply(CountingNotices::new);
  }

  @Override
  public void close() {
    store.close();
  }

  private final class CountingNotices implements Notices {
    private final Notices notices;

    CountingNotices(Notices notices) {
      this.notices = notices;
    }

    @Override
    public long position() {
      return notices.position();
    }

    @Override
    public CompletableFuture<List<WatchNotice>> next() {
      calls.incrementAndGet();
      watchers.countDown();
      return notices.next();
    }

    @Override
    public void end() {
      calls.incrementAndGet();
      notices.end();
    }
  }
}
