package dev.dcore.node.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.StoreAnswer;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvResult;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.NodeStore;
import dev.dcore.node.StoreFailed;
import dev.dcore.node.base.Failures;
import dev.dcore.node.context.NodeContext;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements [NodeStore], the public API for the unreplicated store of one node. Internally the
/// store is a Raft group with this node as its only voter. This class converts the group's results
/// and failures to the API's types.
public final class StandaloneStore extends NodeStore {
  private final NodeContext context;
  private final ReplicaGroup group;

  StandaloneStore(NodeContext context, ReplicaGroup group) {
    this.context = context;
    this.group = group;
  }

  @Override
  @Deprecated(since = "0.4")
  public KeyValues keyValues() {
    return group.keys;
  }

  @Override
  public CompletableFuture<KvResult.Stored> put(byte[] key, byte[] value) {
    return stored(() -> group.keys.put(key, value));
  }

  @Override
  public CompletableFuture<KvResult.Stored> put(byte[] key, byte[] value, Duration timeToLive) {
    return stored(() -> group.keys.put(key, value, timeToLive));
  }

  private static CompletableFuture<KvResult.Stored> stored(
      Supplier<CompletableFuture<KvAnswer.Stored>> put) {
    return withStoreFailures(put)
        .thenApply(done -> new KvResult.Stored(done.revision(), done.version()));
  }

  @Override
  public CompletableFuture<KvResult.Deleted> delete(byte[] key) {
    return withStoreFailures(() -> group.keys.delete(key))
        .thenApply(deleted -> new KvResult.Deleted(deleted.revision(), deleted.keys() > 0));
  }

  @Override
  public CompletableFuture<Optional<Entry>> get(byte[] key) {
    return read(level -> group.keys.get(key, level))
        .thenApply(found -> found.map(StandaloneStore::entry));
  }

  @Override
  public CompletableFuture<StoreAnswer.Listed> list(
      byte[] prefix, byte @Nullable [] after, int limit) {
    return read(level -> group.keys.list(prefix, after, limit, level))
        .thenApply(
            found -> {
              List<Entry> entries = found.items().stream().map(StandaloneStore::entry).toList();
              return new StoreAnswer.Listed(entries, found.more(), found.revision());
            });
  }

  private static Entry entry(KvItem item) {
    return new Entry(
        item.key(),
        item.value(),
        item.revision(),
        item.createRevision(),
        item.version(),
        // A leased key has no fixed expiry time, so 0 only indicates that the key expires.
        item.lease() == 0 ? StateStore.NEVER : 0);
  }

  @Override
  public CompletableFuture<StoreAnswer.Status> status() {
    return context
        .command(Command.UseStore::new)
        .thenCompose(
            delivery ->
                switch (((Delivery.StoreAnswered) delivery).answer()) {
                  case StoreAnswer.Status status -> CompletableFuture.completedFuture(status);
                  case StoreAnswer.Rejected(String reason) ->
                      CompletableFuture.failedFuture(
                          new StoreFailed(ErrorCode.FAILED_PRECONDITION, reason));
                  case StoreAnswer.Listed _, StoreAnswer.Checkpointed _ ->
                      throw new IllegalStateException("unexpected answer to a status request");
                });
  }

  @Override
  public CompletableFuture<StoreAnswer.Checkpointed> checkpoint() {
    return withStoreFailures(group::checkpoint).thenApply(StoreAnswer.Checkpointed::new);
  }

  @Override
  public CompletableFuture<StoreAnswer.Checkpointed> compact() {
    return withStoreFailures(group::compact).thenApply(StoreAnswer.Checkpointed::new);
  }

  @Override
  public long backup(OutputStream to) throws IOException, InterruptedException {
    return group.backup(to);
  }

  /// Reads linearizably, and falls back to a local read so that a stopped store remains readable.
  /// With a single voter, the local state has every acknowledged write.
  private static <T> CompletableFuture<T> read(Function<ReadLevel, CompletableFuture<T>> read) {
    return withStoreFailures(
        () ->
            read.apply(ReadLevel.LINEARIZABLE)
                .exceptionallyCompose(
                    failure ->
                        Failures.causeOf(failure) instanceof GroupFailed
                            ? read.apply(ReadLevel.LOCAL)
                            : CompletableFuture.failedFuture(failure)));
  }

  private static <T> CompletableFuture<T> withStoreFailures(
      Supplier<CompletableFuture<T>> operation) {
    try {
      return operation
          .get()
          .exceptionallyCompose(
              failure ->
                  CompletableFuture.failedFuture(
                      Failures.causeOf(failure) instanceof GroupFailed failed
                          ? new StoreFailed(failed.code(), failed.sentence())
                          : Failures.causeOf(failure)));
    } catch (IllegalArgumentException e) {
      return CompletableFuture.failedFuture(
          new StoreFailed(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage())));
    }
  }
}
