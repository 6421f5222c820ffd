package dev.dcore.kernel.crdt;

import dev.dcore.kernel.annotations.Api;
import java.util.Objects;

/// A last-writer-wins register. Of two concurrent writes, the one with the higher timestamp wins
/// and the other is lost. Ties are broken by comparing the writers' ids. A write always wins over
/// any value that its writer has already seen, even if the writer's clock is behind.
///
/// @param <V> an immutable type that compares by value
@Api
public record LwwRegister<V>(V value, long timestamp, Writer writer)
    implements Crdt<LwwRegister<V>> {
  private static final Writer NOBODY = new Writer(0, 0, 0);

  public LwwRegister {
    Objects.requireNonNull(value, "a value must not be null");
  }

  /// Returns a register that no one has written. All replicas must start with the same value.
  public static <V> LwwRegister<V> of(V initial) {
    return new LwwRegister<>(initial, 0, NOBODY);
  }

  /// Returns the delta that replaces the value.
  ///
  /// @param now the writer's time, for example from [HybridClock#next]
  public LwwRegister<V> writing(Writer author, long now, V newValue) {
    return new LwwRegister<>(newValue, Math.max(now, Math.incrementExact(timestamp)), author);
  }

  @Override
  public LwwRegister<V> join(LwwRegister<V> other) {
    if (timestamp != other.timestamp) {
      return timestamp > other.timestamp ? this : other;
    }
    return writer.compareTo(other.writer) >= 0 ? this : other;
  }
}
