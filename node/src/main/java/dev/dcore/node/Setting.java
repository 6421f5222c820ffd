package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import java.util.function.Consumer;

/// A typed handle to one key of the [Configuration]. Thread-safe.
@Api
public abstract class Setting<T> {
  /// Constructor for the implementation and for test fakes.
  protected Setting() {}

  /// Returns the current value, from this program's local cache.
  public abstract T get();

  /// Returns whether this program has read the key from the store yet. Until it has, for example
  /// while the cluster has no majority, [#get] returns the default regardless of what is stored.
  public abstract boolean known();

  /// Returns why this program is not using the stored value, or an empty string if there is no
  /// problem. There are two possible reasons:
  ///
  /// - The program has not read the key yet; see [#known].
  /// - The value was set before this program started, and fails its validation. The program then
  ///   keeps the last valid value or the default.
  public abstract String problem();

  /// Sets the value for all members. Afterwards, [#get] returns this value or a newer one. If `T`
  /// is a record and the stored value has fields that `T` does not declare, those fields are
  /// preserved.
  ///
  /// @throws ChangeRefused if a member rejects the value, or a concurrent change wins
  public abstract void set(T value) throws KvStoreFailed, InterruptedException;

  /// Calls the listener with the current value and after each change, one call at a time.
  ///
  /// @return a subscription; close it to stop the calls
  public abstract Subscription onChange(Consumer<T> listener);

  /// Gives up this handle: its validator and its listeners are no longer called for it, and [#get]
  /// may return an old value. The stored value is not affected. Until then, the program keeps the
  /// setting in memory, even if it has no reference to the handle.
  public void release() {}
}
