package dev.dcore.kernel.persistence.state;

/// A backend of the state: ordered bytes, written in atomic batches. Confined to one thread, but
/// for snapshots, which another thread may read.
///
/// After a crash it holds a prefix of the batches that were written, wholly: what the last [#flush]
/// held, or more. One in memory holds nothing.
///
/// Each operation may throw [StateFailed] when its disk fails.
public interface OrderedBytes extends OrderedView {
  /// Where a node has a [#durable] backend: the sync of this directory of its disk is a flush.
  String DIRECTORY = "state";

  /// Carries out all of it or nothing.
  void write(ByteWrites writes);

  /// All as it is now. Later writes neither change it nor wait for it; the caller closes it.
  OrderedView snapshot();

  /// What was written survives a power loss when this returns. Does nothing in memory.
  void flush();

  /// Removes all.
  void clear();

  /// Whether it holds after a crash what the last [#flush] held; the state of another one has to be
  /// kept in checkpoints.
  default boolean durable() {
    return false;
  }

  /// Whether its disk lags so far that more writes would block the caller. A [#flush] returns when
  /// the disk has caught up.
  default boolean congested() {
    return false;
  }

  /// Goes on from these bytes as they are now, in memory: neither sees what the other writes from
  /// now on. Closed by its [#close] or by that of a snapshot of it.
  default OrderedBytes fork() {
    return new ForkedBytes(snapshot());
  }
}
