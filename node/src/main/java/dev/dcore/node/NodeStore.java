package dev.dcore.node;

import dev.dcore.io.runtime.OfflineGroup;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.replica.StoredState;
import dev.dcore.kernel.runtime.Command;
import dev.dcore.kernel.runtime.Delivery;
import dev.dcore.kernel.runtime.StoreAnswer;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvResult;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.context.Failures;
import dev.dcore.node.context.NodeContext;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keys and values that this node keeps for itself: durable, ordered, and not replicated. What is
/// acknowledged survives a crash and a power loss. Thread-safe.
///
/// Each method's future fails with [StoreFailed], which says why, or with `IllegalStateException`
/// when the node is stopped. A write that was in flight when it stopped fails with a [StoreFailed]
/// that is [StoreFailed#indeterminate].
///
/// It is a group of one, so all that a replicated store can do works here as well: see
/// [#keyValues].
public final class NodeStore {
  private final NodeContext context;
  private final Group alone;

  /// @param alone the group of this node alone
  NodeStore(NodeContext context, Group alone) {
    this.context = context;
    this.alone = alone;
  }

  /// The same keys with transactions, leases and watches. Futures fail with [GroupFailed].
  public KeyValues keyValues() {
    return alone.keyValues();
  }

  /// @param key 1 to 1,024 bytes
  /// @param value at most 512 KiB
  /// @return done when it is durable
  public CompletableFuture<KvResult.Stored> put(byte[] key, byte[] value) {
    return stored(() -> keyValues().put(key, value));
  }

  /// @param timeToLive after which the key is gone; it starts over when the node restarts
  public CompletableFuture<KvResult.Stored> put(byte[] key, byte[] value, Duration timeToLive) {
    return stored(() -> keyValues().put(key, value, timeToLive));
  }

  private static CompletableFuture<KvResult.Stored> stored(
      Supplier<CompletableFuture<KvAnswer.Stored>> put) {
    return own(put).thenApply(done -> new KvResult.Stored(done.revision(), done.version()));
  }

  public CompletableFuture<KvResult.Deleted> delete(byte[] key) {
    return own(() -> keyValues().delete(key))
        .thenApply(deleted -> new KvResult.Deleted(deleted.revision(), deleted.keys() > 0));
  }

  /// The time at which an entry expires is [StateStore#NEVER], or 0 for one that does.
  ///
  /// @return empty when there is no such key
  public CompletableFuture<Optional<Entry>> get(byte[] key) {
    return read(level -> keyValues().get(key, level))
        .thenApply(found -> found.map(NodeStore::entry));
  }

  /// Keys with this prefix, in order.
  ///
  /// @param after only keys after this one, or null for all
  /// @param limit how many at most; a thousand is the most
  public CompletableFuture<StoreAnswer.Listed> list(
      byte[] prefix, byte @Nullable [] after, int limit) {
    return read(level -> keyValues().list(prefix, after, limit, level))
        .thenApply(
            found -> {
              List<Entry> entries = found.items().stream().map(NodeStore::entry).toList();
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
        item.lease() == 0 ? StateStore.NEVER : 0);
  }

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
                      throw new IllegalStateException("no answer to this question");
                });
  }

  /// Writes a checkpoint, in the background; writes continue meanwhile.
  public CompletableFuture<StoreAnswer.Checkpointed> checkpoint() {
    return own(alone::checkpoint).thenApply(StoreAnswer.Checkpointed::new);
  }

  /// Writes two checkpoints, with which all of the log up to now can go.
  public CompletableFuture<StoreAnswer.Checkpointed> compact() {
    return own(alone::compact).thenApply(StoreAnswer.Checkpointed::new);
  }

  /// Writes the state as it is now, on the calling thread; writes to the store continue meanwhile.
  ///
  /// @return the position of that state
  /// @throws IOException also when there is no state to be had, in one sentence
  public long backup(OutputStream to) throws IOException, InterruptedException {
    return alone.backup(to);
  }

  /// Checks every byte of a backup, which may be one of a [Group]'s keys and values.
  ///
  /// @return how many keys it has
  /// @throws IOException in one sentence, when it is incomplete or damaged
  public static long verify(Path backup) throws IOException {
    return inspect(backup).keys();
  }

  /// As [#verify], for all that can be said of the backup.
  public static StoredState inspect(Path backup) throws IOException {
    return OfflineGroup.inspect(backup);
  }

  /// Replaces what a node that does not run keeps in its data directory. Nothing is touched unless
  /// the backup is intact.
  ///
  /// @param cluster the node's cluster
  /// @return how many keys there are now
  /// @throws IOException in one sentence: a node runs there, or the backup is damaged or of a group
  public static long restore(Path backup, Path dataDirectory, String cluster)
      throws IOException, InterruptedException {
    Group.restore(backup, List.of(dataDirectory), List.of());
    return verify(backup);
  }

  /// Asks what it has acknowledged; a store that has stopped still says that.
  private static <T> CompletableFuture<T> read(Function<ReadLevel, CompletableFuture<T>> read) {
    return own(
        () ->
            read.apply(ReadLevel.LINEARIZABLE)
                .exceptionallyCompose(
                    failure ->
                        Failures.causeOf(failure) instanceof GroupFailed
                            ? read.apply(ReadLevel.LOCAL)
                            : CompletableFuture.failedFuture(failure)));
  }

  private static <T> CompletableFuture<T> own(Supplier<CompletableFuture<T>> ask) {
    try {
      return ask.get()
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
