package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvUpdate;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchOptions;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/// A [KvStore] as users get it: each write carries the fence of the calling thread's grants.
///
/// @param plain the same store without fences, for the library's own writes
@Internal
public record FencedStore(KvStore plain, Holders holders) implements KvStore {
  /// Returns the store itself if it is fenced already.
  public static FencedStore of(KvStore store) {
    return switch (store) {
      case FencedStore fenced -> fenced;
      case Holders.Shared shared -> new FencedStore(store, shared.holders());
      default -> new FencedStore(store, new Holders());
    };
  }

  @Override
  public CompletableFuture<KvAnswer> execute(KvMutation command) {
    return Fence.covers(command)
        ? holders.write(fence -> plain.execute(command, fence), KvStoreFailed::new)
        : plain.execute(command);
  }

  @Override
  public CompletableFuture<OptionalLong> add(byte[] key, long amount) {
    return holders.write(fence -> plain.add(key, amount, fence), KvStoreFailed::new);
  }

  @Override
  public Guarantees guarantees() {
    return plain.guarantees();
  }

  @Override
  public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
    return holders.passOn(plain.ask(query, level));
  }

  @Override
  public CompletableFuture<KvAnswer> keepAlive(long lease) {
    return plain.keepAlive(lease);
  }

  @Override
  public CompletableFuture<List<byte[]>> leaseKeys(long lease) {
    return plain.leaseKeys(lease);
  }

  @Override
  public CompletableFuture<Notices> watch(KvWatch watch) {
    return plain.watch(watch);
  }

  @Override
  public CompletableFuture<Notices> watchBriefly(KvWatch watch) {
    return plain.watchBriefly(watch);
  }

  @Override
  public CompletableFuture<Batches<KvUpdate>> watch(KvWatch watch, WatchOptions options) {
    return plain.watch(watch, options);
  }

  @Override
  public void close() {
    plain.close();
  }
}
