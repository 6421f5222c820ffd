package dev.dcore.kernel.internal.store.mvcc;

import dev.dcore.kernel.persistence.state.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Collects the keys that one command's range deletions will remove, and stops the scan once the
/// keys exceed the command's limits. This bounds the time and memory that a command takes on every
/// replica.
public final class DeletedKeys implements Predicate<Entry> {
  /// Maximum total size of the keys that one command deletes. The command holds several copies of
  /// each key in memory, and etcd's API allows long keys. The native API's shorter keys never reach
  /// this limit. Replicas must agree on the limit, so it must never change.
  public static final long BYTES_MAX = 12L << 20;

  private final int keysMax;
  private final long bytesMax;
  private List<Entry> found = new ArrayList<>();
  private int keys;
  private long bytes;

  public DeletedKeys(int keysMax, long bytesMax) {
    this.keysMax = keysMax;
    this.bytesMax = bytesMax;
  }

  /// Adds a key, and returns whether all keys so far are within the limits.
  @Override
  public boolean test(Entry data) {
    found.add(data);
    keys++;
    bytes += data.key().length;
    return withinLimits();
  }

  public boolean withinLimits() {
    return keys <= keysMax && bytes <= bytesMax;
  }

  /// Returns how many keys were added before a limit was hit. Call it only after [#withinLimits]
  /// has returned false.
  public int limit() {
    return keys - 1;
  }

  /// Returns the keys that were added since the last call. They still count towards the limits.
  public List<Entry> take() {
    List<Entry> taken = found;
    found = new ArrayList<>();
    return taken;
  }
}
