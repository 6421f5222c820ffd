package dev.dcore.node;

import dev.dcore.io.runtime.OfflineGroup;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.replica.StoredState;
import dev.dcore.kernel.runtime.StoreAnswer;
import dev.dcore.kernel.store.KvResult;
import dev.dcore.node.base.Fakes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A node's standalone key-value store: durable, ordered, and not replicated. Acknowledged writes
/// survive a crash or a power loss. Thread-safe.
///
/// Futures fail with [StoreFailed], or with `IllegalStateException` if the node is stopped. A write
/// that was in flight when the node stopped fails with a [StoreFailed] that is
/// [StoreFailed#indeterminate].
///
/// The store is a Raft group of one node, so it has all the features of a replicated store. Use it
/// through [Node#keyValues].
@Internal
public abstract class NodeStore {
  /// Constructor for the implementation and for test fakes.
  protected NodeStore() {}

  /// Returns a view of the same keys with transactions, leases and watches. Its futures fail with
  /// [GroupFailed].
  ///
  /// @deprecated Use `keyValues().bytes()` of the [Node].
  @Deprecated(since = "0.4")
  public KeyValues keyValues() {
    throw Fakes.notOverridden(this);
  }

  /// Sets the value of a key.
  ///
  /// @param key 1 to 1,024 bytes
  /// @param value at most 512 KiB
  /// @return a future that completes when the write is durable
  public abstract CompletableFuture<KvResult.Stored> put(byte[] key, byte[] value);

  /// Sets the value of a key that expires.
  ///
  /// @param timeToLive how long until the key expires; the timer restarts when the node restarts
  public abstract CompletableFuture<KvResult.Stored> put(
      byte[] key, byte[] value, Duration timeToLive);

  public abstract CompletableFuture<KvResult.Deleted> delete(byte[] key);

  /// Reads a key. The returned entry does not carry the real expiry time. That field is
  /// [dev.dcore.kernel.persistence.state.StateStore#NEVER] for a permanent key, and 0 for a key
  /// that will expire.
  ///
  /// @return the entry, or empty if the key does not exist
  public abstract CompletableFuture<Optional<Entry>> get(byte[] key);

  /// Returns a page of the keys with this prefix, in ascending order.
  ///
  /// @param after the key to resume after, or null to start at the first
  /// @param limit the maximum number of keys, up to 1,000
  public abstract CompletableFuture<StoreAnswer.Listed> list(
      byte[] prefix, byte @Nullable [] after, int limit);

  public abstract CompletableFuture<StoreAnswer.Status> status();

  /// Writes a checkpoint in the background, without blocking writes.
  public abstract CompletableFuture<StoreAnswer.Checkpointed> checkpoint();

  /// Frees the log's disk space by writing two checkpoints in a row. Two are needed because the
  /// store always keeps the log back to its second newest checkpoint.
  public abstract CompletableFuture<StoreAnswer.Checkpointed> compact();

  /// Writes a backup of the current state. It runs on the calling thread, and does not block writes
  /// to the store.
  ///
  /// @return the revision of the backed-up state
  /// @throws IOException if writing fails, or the store has no readable state
  public abstract long backup(OutputStream to) throws IOException, InterruptedException;

  /// Verifies every byte of a backup. It also accepts a backup of a [Group]'s keys and values.
  ///
  /// @return the number of keys in the backup
  /// @throws IOException if the backup is incomplete or damaged
  public static long verify(Path backup) throws IOException {
    return inspect(backup).keys();
  }

  /// Like [#verify], but returns a full description of the backup.
  public static StoredState inspect(Path backup) throws IOException {
    return OfflineGroup.inspect(backup);
  }

  /// Restores a backup into the data directory of a stopped node, replacing its state. Nothing is
  /// modified unless the backup is intact.
  ///
  /// @param cluster ignored
  /// @return the number of keys restored
  /// @throws IOException if a node is running in the directory, or the backup is damaged or comes
  ///   from a replicated store
  public static long restore(Path backup, Path dataDirectory, String cluster)
      throws IOException, InterruptedException {
    Group.restore(backup, List.of(dataDirectory), List.of());
    return verify(backup);
  }
}
