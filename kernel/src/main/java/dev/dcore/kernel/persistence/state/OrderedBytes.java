package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.annotations.ExtensionPoint;
import dev.dcore.kernel.annotations.Internal;

/// A storage backend for a [StateStore]: an ordered map of byte keys to byte values, written in
/// atomic batches. Confined to one thread, except that another thread may read snapshots.
///
/// A crash may lose the most recent batches, but never leaves a gap or a partial batch. All batches
/// written before the last [#flush] survive. An in-memory backend loses everything.
///
/// Any operation may throw [StateFailed] if the disk fails.
@ExtensionPoint
public interface OrderedBytes extends OrderedView {
  /// The directory in which a node keeps a [#durable] backend. The node's disk layer treats a
  /// request to sync this directory as a request to flush the backend.
  String DIRECTORY = "state";

  /// Applies the writes atomically.
  void write(ByteWrites writes);

  /// Returns a snapshot of the current content, which the caller must close. Later writes neither
  /// change the snapshot nor wait for it.
  OrderedView snapshot();

  /// Makes all earlier writes durable before it returns. Does nothing for an in-memory backend.
  void flush();

  /// Removes all keys.
  void clear();

  /// Announces a [#clear], so that the next [#flush] can do its slow part on another thread.
  ///
  /// @return whether the caller should flush before it clears
  /// @hidden
  @Internal
  default boolean prepareToClear() {
    return false;
  }

  /// Returns whether flushed data survives a crash. If not, the state must be saved in checkpoints.
  default boolean durable() {
    return false;
  }

  /// Returns whether the disk is so far behind that further writes would block. [#flush] returns
  /// when the disk has caught up.
  default boolean congested() {
    return false;
  }

  /// Returns a writable copy of the current content, which keeps its own writes in memory. The fork
  /// and this backend do not see each other's later writes. Closing a snapshot of the fork has the
  /// same effect as closing the fork: both release its resources.
  default OrderedBytes fork() {
    return new ForkedBytes(snapshot());
  }
}
