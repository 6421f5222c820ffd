package dev.dcore.sim.persistence;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateStore;
import org.jspecify.annotations.Nullable;

/// A simulated storage engine for a state machine's data, which stands in for RocksDB. A crash
/// reverts it to the last flush. It flushes on request, and also at random, as an engine does when
/// a memtable fills.
///
/// [#clear] starts replacing the whole state. The new state is complete once it has a *progress
/// record*, the key that holds the last applied log position. Until that record is flushed, a crash
/// restores the old state.
final class SimState implements OrderedBytes {
  /// The probability that a write triggers a flush.
  private static final double FLUSH_PROBABILITY = 0.1;

  /// The engine reports congestion at this many unflushed batches. That happens rarely, and
  /// simulates a disk that cannot keep up.
  private static final int CONGESTED_BATCHES = 30;

  /// The random source that decides whether a write fills the memtable, and so triggers a flush.
  private final Choice memtableFull;

  private MemoryBytes current = new MemoryBytes();
  private MemoryBytes flushed = new MemoryBytes();

  /// Whether [#clear] was called and the new state's progress record has not been flushed yet.
  private boolean replacing;

  private int unflushed;

  SimState(Choice memtableFull) {
    this.memtableFull = memtableFull;
  }

  /// Discards the unflushed writes.
  void crash() {
    current = flushed.fork();
    replacing = false;
    unflushed = 0;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return current.get(key);
  }

  @Override
  public Cursor cursor(byte[] from, byte @Nullable [] to, Order order) {
    return current.cursor(from, to, order);
  }

  @Override
  public void write(ByteWrites writes) {
    current.write(writes);
    unflushed++;
    if (!replacing && memtableFull.chance(FLUSH_PROBABILITY)) {
      flush();
    }
  }

  @Override
  public OrderedView snapshot() {
    return current.snapshot();
  }

  @Override
  public boolean durable() {
    return true; // Flushed data survives a crash.
  }

  @Override
  public boolean congested() {
    return unflushed >= CONGESTED_BATCHES;
  }

  @Override
  public void flush() {
    unflushed = 0;
    if (!replacing || current.get(StateStore.progressKey()) != null) {
      flushed = current.fork();
      replacing = false;
    }
  }

  @Override
  public void clear() {
    current = new MemoryBytes();
    replacing = true;
  }

  @Override
  public void close() {}
}
