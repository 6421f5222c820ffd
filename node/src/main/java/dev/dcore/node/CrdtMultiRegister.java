package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/// A replicated value that keeps concurrent writes side by side until a later write replaces them.
/// See [Crdts].
///
/// @param <V> the type of the values
@Api
public abstract class CrdtMultiRegister<V> {
  /// Constructor for the implementation and for test fakes.
  protected CrdtMultiRegister() {}

  /// Replaces all values that the replica has. To replace only what you have read, use [#update].
  public void set(V value) throws DcoreException, InterruptedException {
    set(value, Consistency.ONE);
  }

  /// Like [#set(Object)], at the given consistency level.
  public abstract void set(V value, Consistency level) throws DcoreException, InterruptedException;

  /// Reads the values, replaces exactly those values with the function's result, and returns that
  /// result. A value that is written between the read and the replacement is kept. Concurrent
  /// updates from this program run one at a time.
  ///
  /// @param merge a function that computes the new value from the current ones, of which there may
  ///   be none. It runs once, on another thread, and must not update this register
  public V update(Function<List<V>, V> merge) throws DcoreException, InterruptedException {
    return update(merge, Consistency.ONE);
  }

  /// Like [#update(Function)], at the given consistency level.
  public abstract V update(Function<List<V>, V> merge, Consistency level)
      throws DcoreException, InterruptedException;

  /// Returns the concurrently written values, the latest first.
  public List<V> get() throws DcoreException, InterruptedException {
    return get(Consistency.ONE);
  }

  /// Like [#get()], at the given consistency level.
  public abstract List<V> get(Consistency level) throws DcoreException, InterruptedException;

  /// Removes the values. A concurrent write survives.
  public void clear() throws DcoreException, InterruptedException {
    clear(Consistency.ONE);
  }

  /// Like [#clear()], at the given consistency level.
  public abstract void clear(Consistency level) throws DcoreException, InterruptedException;

  /// Calls the listener with the current values, and again after each change. The calls are made
  /// one at a time on a dedicated virtual thread. A slow listener skips to the latest state.
  /// Exceptions from the listener are logged.
  public abstract Subscription onChange(Consumer<List<V>> listener);
}
