package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedMap;

/// Values of one type, stored under the keys with one prefix. [TextKeyValues#records] returns it.
/// All keys that its methods take and return omit that prefix. Thread-safe.
///
/// A write keeps the stored record's fields that this program's class lacks. To drop them, delete
/// the key first. Besides the store's failures, [GroupFailed] has these codes, and names the key:
///
/// - `INVALID_ARGUMENT`: the codec would not read the value back equal.
/// - `FAILED_PRECONDITION`: the stored value is unreadable, or the write would lose such a field.
@Api
public abstract class Records<T> {
  /// Constructor for the implementation and for test fakes.
  protected Records() {}

  /// Reads a record linearizably. The result is empty if the key does not exist.
  public abstract Optional<T> get(String key) throws GroupFailed, InterruptedException;

  /// Writes a record in a transaction of its own. This removes the key's time to live.
  public abstract void put(String key, T value) throws GroupFailed, InterruptedException;

  /// Deletes a record.
  ///
  /// @return whether the key existed
  public abstract boolean delete(String key) throws GroupFailed, InterruptedException;

  /// Streams the records whose keys begin with `prefix`, like [TextKeyValues#forEach]. If a record
  /// is unreadable, the call fails after it has visited all others.
  public abstract void forEach(String prefix, TextKeyValues.Action<T> action)
      throws GroupFailed, InterruptedException;

  /// Reads a record in a transaction, like [TextTransaction#get].
  public abstract Optional<T> getIn(TextTransaction transaction, String key)
      throws GroupFailed, InterruptedException;

  /// Reads several records in a transaction, like [TextTransaction#getAll].
  public abstract SortedMap<String, T> getAllIn(
      TextTransaction transaction, Collection<String> keys)
      throws GroupFailed, InterruptedException;

  /// Returns the records whose keys begin with `prefix`, like [TextTransaction#list].
  public abstract SortedMap<String, T> listIn(TextTransaction transaction, String prefix)
      throws GroupFailed, InterruptedException;

  /// Writes a record when the transaction commits. This also reads the key, and removes its time to
  /// live.
  public abstract void putIn(TextTransaction transaction, String key, T value)
      throws GroupFailed, InterruptedException;

  /// Like [#putIn(TextTransaction, String, Object)], for a record that expires; see
  /// [TextTransaction#put(String, String, Duration)].
  public abstract void putIn(TextTransaction transaction, String key, T value, Duration timeToLive)
      throws GroupFailed, InterruptedException;

  /// Deletes a record when the transaction commits.
  public abstract void deleteIn(TextTransaction transaction, String key);
}
