package dev.dcore.node;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.annotations.Api;
import java.util.function.Consumer;

/// A typed handle to one key of the [Configuration]. Thread-safe.
@Api
public abstract class Setting<T> {
  /// Constructor for the implementation and for test fakes.
  protected Setting() {}

  /// Returns the current value, from this program's memory. It is the default only if the key was
  /// found to be unset. Until the store has first answered, for example while the cluster has no
  /// majority, this call waits.
  ///
  /// @throws IllegalStateException if the stored value is invalid or may not be read, and there is
  ///   no earlier one; or if an interrupt, [#release] or the program's stop ends the wait
  public abstract T get();

  /// Returns whether [#get] has a value, so that it neither waits nor throws. Once true, it stays
  /// true.
  public abstract boolean known();

  /// Returns why this program is not using the stored value, or an empty string if it is. The store
  /// may not have answered yet, the token may not read the key, or the value may have been set
  /// without this program's vote and fail its validation.
  public abstract String problem();

  /// Sets the value for all members. Afterwards, [#get] returns this value or a newer one. If `T`
  /// is a record and the stored value has fields that `T` does not declare, those fields are
  /// preserved.
  ///
  /// @throws ChangeRefused if a member rejects the value, or a concurrent change wins
  public abstract void set(T value) throws KvStoreFailed, InterruptedException;

  /// Calls the listener with the current value, once that is [#known], and after each change, one
  /// call at a time.
  ///
  /// @return a subscription; close it to stop the calls
  public abstract Subscription onChange(Consumer<T> listener);

  /// Gives up this handle: its validator and its listeners are no longer called for it, and [#get]
  /// may return an old value. The stored value is not affected. Until then, the program keeps the
  /// setting in memory, even if it has no reference to the handle.
  public void release() {}
}
