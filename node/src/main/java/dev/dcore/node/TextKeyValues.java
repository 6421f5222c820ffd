package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.node.internal.base.Fakes;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;

/// The key-value store, with strings as keys and values. [Dcore#keyValues] returns it. Reads and
/// writes are linearizable. In UTF-8, a key has 1 to 1,024 bytes and a value at most 512 KiB.
/// Thread-safe.
///
/// Keys that begin with `dcore/` are the product's own. A prefix skips them, unless it begins with
/// `dcore/` too.
///
/// Each method blocks until it completes. On failure it throws [GroupFailed], which says whether
/// the operation may still have taken effect. For bytes, futures and revisions, use [#bytes].
@Api
public abstract class TextKeyValues {
  /// Constructor for the implementation and for test fakes.
  protected TextKeyValues() {}

  /// The result of a conditional write.
  ///
  /// @param set whether the key had the expected value, and now has the new one
  /// @param found the value that the key had, or empty if it did not exist
  public record Compared(boolean set, Optional<String> found) {}

  /// Returns a view of the same keys as bytes, with methods that return futures.
  public abstract KeyValues bytes();

  /// Creates or overwrites a key, and returns once the write is durable. A key that was attached to
  /// a lease is detached from it.
  public abstract void put(String key, String value) throws GroupFailed, InterruptedException;

  /// Like [#put(String, String)], but attaches the key to a lease. The key is deleted when the
  /// lease ends.
  public abstract void put(String key, String value, KeptLease lease)
      throws GroupFailed, InterruptedException;

  /// Reads a key linearizably. The result is empty if the key does not exist.
  public abstract Optional<String> get(String key) throws GroupFailed, InterruptedException;

  /// Deletes a key.
  ///
  /// @return whether the key existed
  public abstract boolean delete(String key) throws GroupFailed, InterruptedException;

  /// Returns all keys with this prefix and their values, as a consistent snapshot at one revision.
  ///
  /// @throws GroupFailed with [dev.dcore.kernel.errors.ErrorCode#COMPACTED] if the store changes so
  ///   fast that, in three attempts, the revision leaves its history before the last page is read
  public abstract SortedMap<String, String> list(String prefix)
      throws GroupFailed, InterruptedException;

  /// What [#forEach] and [Records#forEach] do with each key.
  @FunctionalInterface
  public interface Action<V> {
    /// Handles one key. An exception ends the listing, and propagates.
    void accept(String key, V value) throws GroupFailed, InterruptedException;
  }

  /// Passes each key with this prefix and its value to `action`, in key order. Like [#list], it
  /// reads one snapshot, but holds only one page of it in memory. The action may write to the
  /// store.
  ///
  /// @throws GroupFailed with [dev.dcore.kernel.errors.ErrorCode#COMPACTED] if the snapshot leaves
  ///   the store's history before the last page is read. The action has then seen only some keys
  public void forEach(String prefix, Action<String> action)
      throws GroupFailed, InterruptedException {
    throw Fakes.notOverridden(this);
  }

  /// Returns a view of the keys with this prefix, whose values are of this type. It uses the same
  /// [Codec] as jobs, and does not contact the store.
  public <T> Records<T> records(String prefix, Class<T> type) {
    throw Fakes.notOverridden(this);
  }

  /// Sets a key if it does not exist.
  ///
  /// @return whether the key was set and, if it was not, its existing value
  public abstract Compared putIfAbsent(String key, String value)
      throws GroupFailed, InterruptedException;

  /// Like [#putIfAbsent(String, String)], but attaches the key to a lease. The key is deleted when
  /// the lease ends, so it can serve as a lock.
  public abstract Compared putIfAbsent(String key, String value, KeptLease lease)
      throws GroupFailed, InterruptedException;

  /// Sets a key if it exists and has the expected value. The key keeps its lease.
  ///
  /// @return whether the key was set, and the value that it had
  public abstract Compared compareAndSet(String key, String expected, String value)
      throws GroupFailed, InterruptedException;

  /// The body of a transaction. It can abort the transaction by throwing its own exception.
  @FunctionalInterface
  public interface Work<T, X extends Exception> {
    /// Reads and writes through the transaction. After a conflict it runs again, so it must have no
    /// other side effects.
    T run(TextTransaction transaction) throws GroupFailed, InterruptedException, X;
  }

  /// Runs an optimistic transaction, which reads and writes keys atomically and in isolation. If a
  /// concurrent write conflicts with it, `work` runs again, so its side effects must be safe to
  /// repeat.
  ///
  /// ```java
  /// int left = store.transact(keys -> {
  ///   int seats = Integer.parseInt(keys.get("seats").orElse("20"));
  ///   if (seats == 0) {
  ///     throw new IllegalStateException("all seats are taken");
  ///   }
  ///   keys.put("seats", "" + (seats - 1));
  ///   return seats - 1;
  /// });
  /// ```
  ///
  /// A transaction can include jobs and messages: see [JobQueue#putIn(TextTransaction, Object)],
  /// [KeptTopic#publishIn(TextTransaction, Object)], [Job#ackIn(TextTransaction)] and
  /// [KeptTopic#ackIn]. This requires the keys to be in the replicated store, not in etcd or
  /// ZooKeeper.
  ///
  /// A nested call of this method commits independently. If it writes a key that the enclosing
  /// transaction has read, the enclosing transaction conflicts and runs again.
  ///
  /// @param work the body of the transaction. It may read and write up to 128 keys, and add up to
  ///   1,000 jobs and messages. If it throws, nothing is written and the exception propagates.
  /// @throws IllegalStateException if this call is nested, and would make the enclosing transaction
  ///   conflict on the same key for a second time
  /// @throws GroupFailed if the store fails, or if conflicts with other programs persist for
  ///   [Group#TIMEOUT]. Conflicting transactions within this program wait for each other, and that
  ///   wait does not count towards the timeout.
  public abstract <T, X extends Exception> T transact(Work<T, X> work)
      throws GroupFailed, InterruptedException, X;

  /// Grants a lease that is renewed automatically until the lease or its node is closed. If this
  /// program dies or cannot reach a majority, the lease expires after `timeToLive` and its keys are
  /// deleted.
  public abstract KeptLease lease(Duration timeToLive) throws GroupFailed, InterruptedException;

  /// Watches the keys with this prefix. The first event is a [KeyChange.Snapshot] of the current
  /// keys. After that, every change is delivered exactly once and in order. Close the watch when
  /// done.
  public abstract Watch<KeyChange> watch(String prefix) throws GroupFailed, InterruptedException;
}
