package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Crdt;
import dev.dcore.kernel.crdt.Writer;
import dev.dcore.kernel.errors.DcoreException;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/// A replicated object of your own [Crdt] type. Each update writes the whole state, so use a set or
/// a map for large collections. See [Crdts].
///
/// @param <T> the type of the state
@Api
public abstract class CrdtCustom<T extends Crdt<T>> {
  /// Constructor for the implementation and for test fakes.
  protected CrdtCustom() {}

  /// Joins a delta into the state, and returns the new state.
  public T join(T delta) throws DcoreException, InterruptedException {
    return join(delta, Consistency.ONE);
  }

  /// Like [#join(Crdt)], at the given consistency level.
  public T join(T delta, Consistency level) throws DcoreException, InterruptedException {
    Objects.requireNonNull(delta, "the delta is null");
    return update((_, _) -> delta, level);
  }

  /// Computes a delta from the current state, joins it into the state, and returns the new state.
  /// Concurrent updates from this program run one at a time.
  ///
  /// The function receives the current state and a `Writer`, which is the replica ID to attribute
  /// the update to. No other update uses that ID at the same time, and the state includes all
  /// earlier updates that were made with it.
  ///
  /// @param change the function that computes the delta. It runs once, on another thread, and must
  ///   not update this object
  public T update(BiFunction<T, Writer, T> change) throws DcoreException, InterruptedException {
    return update(change, Consistency.ONE);
  }

  /// Like [#update(BiFunction)], at the given consistency level.
  public abstract T update(BiFunction<T, Writer, T> change, Consistency level)
      throws DcoreException, InterruptedException;

  /// Returns the state.
  public T get() throws DcoreException, InterruptedException {
    return get(Consistency.ONE);
  }

  /// Like [#get()], at the given consistency level.
  public abstract T get(Consistency level) throws DcoreException, InterruptedException;

  /// Resets the object to its initial state. A concurrent update by another member wins over the
  /// reset. Since an update writes the whole state, that member's whole state then survives.
  public void clear() throws DcoreException, InterruptedException {
    clear(Consistency.ONE);
  }

  /// Like [#clear()], at the given consistency level.
  public abstract void clear(Consistency level) throws DcoreException, InterruptedException;

  /// Calls the listener with the current state, and again after each change. The calls are made one
  /// at a time on a dedicated virtual thread. A slow listener skips to the latest state. Exceptions
  /// from the listener are logged.
  public abstract Subscription onChange(Consumer<T> listener);
}
