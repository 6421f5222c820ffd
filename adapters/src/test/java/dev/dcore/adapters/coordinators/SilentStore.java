package dev.dcore.adapters.coordinators;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// A store that can be made to stop responding, as if its network link were down.
final class SilentStore implements KvStore {
  private final KvStore store;
  private final AtomicInteger refusals = new AtomicInteger();
  private volatile boolean silent;

  SilentStore(KvStore store) {
    this.store = store;
  }

  void silence() {
    silent = true;
  }

  /// Fails the given number of upcoming queries, as if the agent were down.
  void refuse(int questions) {
    refusals.set(questions);
  }

  @Override
  public Guarantees guarantees() {
    return store.guarantees();
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    return silent ? new CompletableFuture<>() : store.execute(command);
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    if (refusals.getAndDecrement() > 0) {
      return CompletableFuture.failedFuture(
          new KvStoreFailed(ErrorCode.FAILED_PRECONDITION, "no agent answers"));
    }
    return silent ? new CompletableFuture<>() : store.ask(query, level);
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return silent ? new CompletableFuture<>() : store.keepAlive(lease);
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return silent ? new CompletableFuture<>() : store.watch(watch);
  }

  @Override
  public void close() {}
}
