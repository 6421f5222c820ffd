package dev.dcore.sim.check.model;

import dev.dcore.kernel.persistence.state.Entry;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.service.DurableKeys;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.check.NotCheckable;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The model checker's implementation of [DurableKeys]. Writes become durable one by one and in
/// order. In a crash, any prefix of the pending writes may survive.
final class ModelKeys implements DurableKeys, Storage {
  private record Write(List<Edit> edits, boolean opensStore, Consumer<String> callback) {}

  private final ModelHost host;
  private final NavigableMap<byte[], byte[]> keys = new TreeMap<>(Arrays::compareUnsigned);
  private final Deque<Write> pendingWrites = new ArrayDeque<>();
  private boolean exists;
  private boolean existedAtStart;
  private boolean openRequested;
  private boolean open;

  ModelKeys(ModelHost host) {
    this.host = host;
  }

  /// Returns whether the store already existed when the node last started.
  @Override
  public boolean kept() {
    return existedAtStart;
  }

  @Override
  public void open(Consumer<String> opened) {
    host.requireStarted();
    openRequested = true;
    pendingWrites.add(new Write(List.of(), true, opened));
  }

  @Override
  public StateReader read() {
    if (!open) {
      throw new IllegalStateException("the keys are not open");
    }
    return new Reader();
  }

  @Override
  public void write(List<Edit> edits, Consumer<String> callback) {
    long bytes = 0;
    for (Edit edit : edits) {
      byte[] value = edit.value();
      bytes += edit.key().length + (value == null ? 0L : value.length) + Long.BYTES;
    }
    if (bytes > WRITE_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a write of " + bytes + " bytes exceeds the limit of " + WRITE_BYTES_MAX);
    }
    pendingWrites.add(new Write(List.copyOf(edits), false, callback));
  }

  /// Returns whether a write is waiting to become durable.
  @Override
  public boolean saving() {
    return openRequested && !pendingWrites.isEmpty();
  }

  @Override
  public void complete() {
    Write write = apply();
    open |= write.opensStore;
    host.later(() -> write.callback.accept("")); // An empty error means success.
  }

  private Write apply() {
    Write write = pendingWrites.remove();
    exists = true;
    for (Edit edit : write.edits) {
      byte[] value = edit.value();
      if (value == null) {
        keys.remove(edit.key());
      } else {
        keys.put(edit.key().clone(), value.clone());
      }
    }
    return write;
  }

  /// Simulates a crash, and returns whether a write was lost. The model checker chooses through
  /// `turn` how many pending writes survive.
  @Override
  public boolean crash(Turn turn) {
    for (int left = saving() ? turn.choose(pendingWrites.size() + 1) : 0; left > 0; left--) {
      Write _ = apply();
    }
    boolean lost = !pendingWrites.isEmpty();
    pendingWrites.clear();
    existedAtStart = exists;
    openRequested = false;
    open = false;
    return lost;
  }

  /// Reads the keys. All positions and versions are reported as 1. This lets the model checker
  /// treat stores with equal contents as the same state, regardless of which writes produced them.
  private final class Reader implements StateReader {
    @Override
    public long position() {
      return 1;
    }

    @Override
    public long nowNanos() {
      throw new NotCheckable("a service reads the time of its keys, which is not modelled");
    }

    @Override
    public long heldBytes() {
      return keys.entrySet().stream()
          .mapToLong(
              it ->
                  (long) it.getKey().length + it.getValue().length + StoreLimits.KEY_OVERHEAD_BYTES)
          .sum();
    }

    @Override
    public @Nullable Entry entry(byte[] key) {
      byte[] value = keys.get(key);
      return value == null ? null : new Entry(key, value, 1, 1, 1, StateStore.NEVER);
    }

    @Override
    public List<Entry> list(KeyRange range, int limit, OrderedView.Order order) {
      return (order == OrderedView.Order.ASCENDING ? keys : keys.descendingMap())
          .keySet().stream()
              .filter(range::contains)
              .limit(limit)
              .map(key -> Objects.requireNonNull(entry(key)))
              .toList();
    }
  }
}
