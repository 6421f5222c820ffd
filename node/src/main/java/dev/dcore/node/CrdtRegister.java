package dev.dcore.node;

import static dev.dcore.node.crdt.CrdtSession.await;
import static dev.dcore.node.crdt.ReplicatedObject.WHOLE;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.crdt.ReplicatedObject;
import java.util.Optional;
import java.util.function.Consumer;

/// A replicated value. A write replaces every write that its replica has seen. Of concurrent
/// writes, the one with the latest timestamp wins, and the others are lost. See [Crdts].
///
/// @param <V> the type of the value
public final class CrdtRegister<V> {
  private final ReplicatedObject object;
  private final Class<V> type;

  CrdtRegister(ReplicatedObject object, Class<V> type) {
    this.object = object;
    this.type = type;
  }

  /// Writes the value.
  public void set(V value) throws DcoreException, InterruptedException {
    set(value, Consistency.ONE);
  }

  /// Like [#set(Object)], at the given level.
  public void set(V value, Consistency level) throws DcoreException, InterruptedException {
    await(object.put(WHOLE, value, level));
  }

  /// Returns the value, or empty if there is none.
  public Optional<V> get() throws DcoreException, InterruptedException {
    return get(Consistency.ONE);
  }

  /// Like [#get()], at the given level.
  public Optional<V> get(Consistency level) throws DcoreException, InterruptedException {
    return object.latest(object.read(WHOLE, level), type);
  }

  /// Removes the value. A concurrent write survives.
  public void clear() throws DcoreException, InterruptedException {
    clear(Consistency.ONE);
  }

  /// Like [#clear()], at the given level.
  public void clear(Consistency level) throws DcoreException, InterruptedException {
    object.clear(level);
  }

  /// Calls the listener with the current value, and then after each change, one call at a time on
  /// its own virtual thread. A slow listener skips to the latest state. Exceptions are logged.
  public Subscription onChange(Consumer<Optional<V>> listener) {
    return object.onChange(item -> object.latest(item, type), listener);
  }
}
