package dev.dcore.sim.persistence;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.MemoryBytes;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateStore;
import org.jspecify.annotations.Nullable;

/// A backend that keeps itself, and outlives the processes that use it. It flushes when it is told
/// to, and now and then by itself, as one does that has a table full. A state that is to replace
/// another one counts from the first flush on that holds how far it is.
final class SimState implements OrderedBytes {
  private static final double FULL = 0.1;

  /// So many batches without a flush are rare, and stand for a disk that lags.
  private static final int CONGESTED_BATCHES = 30;

  private final Choice full;
  private MemoryBytes current = new MemoryBytes();
  private MemoryBytes flushed = new MemoryBytes();
  private boolean replaces;
  private int unflushed;

  SimState(Choice full) {
    this.full = full;
  }

  /// The next process finds what was flushed.
  void crash() {
    current = flushed.fork();
    replaces = false;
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
    if (!replaces && full.chance(FULL)) {
      flush();
    }
  }

  @Override
  public OrderedView snapshot() {
    return current.snapshot();
  }

  @Override
  public boolean durable() {
    return true;
  }

  @Override
  public boolean congested() {
    return unflushed >= CONGESTED_BATCHES;
  }

  @Override
  public void flush() {
    unflushed = 0;
    if (!replaces || current.get(StateStore.progressKey()) != null) {
      flushed = current.fork();
      replaces = false;
    }
  }

  @Override
  public void clear() {
    current = new MemoryBytes();
    replaces = true;
  }

  @Override
  public void close() {}
}
