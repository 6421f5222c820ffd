package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Fakes;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// The reads and writes of one [TextKeyValues#transact] call. Pass it to a queue, job or durable
/// topic to include their operations in the commit. Not thread-safe. Its methods throw
/// `IllegalStateException` once `transact` has returned.
@Api
public abstract class TextTransaction {
  /// Constructor for the implementation and for test fakes.
  protected TextTransaction() {}

  /// Reads a key. The result reflects this transaction's own writes.
  ///
  /// @return empty if the key does not exist
  public abstract Optional<String> get(String key) throws GroupFailed, InterruptedException;

  /// Reads several keys, like [#get] for each, but in about one round trip.
  ///
  /// @return the keys that exist, and their values
  public SortedMap<String, String> getAll(Collection<String> keys)
      throws GroupFailed, InterruptedException {
    SortedMap<String, String> found = new TreeMap<>();
    for (String key : keys) {
      get(key).ifPresent(value -> found.put(key, value));
    }
    return found;
  }

  /// Returns the keys with this prefix and their values, including this transaction's own writes.
  /// The transaction conflicts if another write adds, changes or deletes such a key before the
  /// commit. This requires the keys to be in the replicated store.
  ///
  /// @throws GroupFailed with [dev.dcore.kernel.errors.ErrorCode#LIMIT_EXCEEDED] if the
  ///   transaction's listings have more than 1,000 stored keys or 1 MiB in total
  public SortedMap<String, String> list(String prefix) throws GroupFailed, InterruptedException {
    throw Fakes.notOverridden(this);
  }

  /// Sets a key when the transaction commits. This removes the key's lease or time to live.
  public abstract void put(String key, String value);

  /// Like [#put(String, String)], for a key that is deleted after `timeToLive`, counted from the
  /// commit. It may expire late, but never early. This requires the keys to be in the replicated
  /// store.
  ///
  /// @throws IllegalArgumentException unless `timeToLive` is positive, and at most 100 years
  public void put(String key, String value, Duration timeToLive) {
    throw Fakes.notOverridden(this);
  }

  /// Deletes a key when the transaction commits. Later reads in this transaction no longer see it.
  public abstract void delete(String key);
}
