package dev.dcore.node;

import static dev.dcore.node.crdt.CrdtSession.await;
import static dev.dcore.node.crdt.ReplicatedObject.WHOLE;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.crdt.Item;
import dev.dcore.node.crdt.ReplicatedObject;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A replicated counter that can go up and down, within the range of a `long`. See [Crdts].
public final class CrdtCounter {
  private final ReplicatedObject object;

  CrdtCounter(ReplicatedObject object) {
    this.object = object;
  }

  /// Adds the amount, which may be negative, and returns the new value in this replica. Other
  /// members can return the same value, so do not use it as a unique id.
  public long add(long amount) throws DcoreException, InterruptedException {
    return add(amount, Consistency.ONE);
  }

  /// Like [#add(long)], at the given level.
  public long add(long amount, Consistency level) throws DcoreException, InterruptedException {
    return await(addAsync(amount, level));
  }

  /// Like [#add(long, Consistency)], but returns at once. Such calls take effect in order.
  public CompletableFuture<Long> addAsync(long amount, Consistency level) {
    return object.add(amount, level);
  }

  /// Returns the value, which is 0 before the first addition.
  public long get() throws DcoreException, InterruptedException {
    return get(Consistency.ONE);
  }

  /// Like [#get()], at the given level.
  public long get(Consistency level) throws DcoreException, InterruptedException {
    return object.read(WHOLE, level).count();
  }

  /// Deletes the counter, so that it reads 0. If another member adds concurrently, all that it has
  /// added since it started remains.
  public void clear() throws DcoreException, InterruptedException {
    clear(Consistency.ONE);
  }

  /// Like [#clear()], at the given level.
  public void clear(Consistency level) throws DcoreException, InterruptedException {
    object.clear(level);
  }

  /// Calls the listener with the current value, and then after each change, one call at a time on
  /// its own virtual thread. A slow listener skips to the latest state. Exceptions are logged.
  public Subscription onChange(Consumer<Long> listener) {
    return object.onChange(Item::count, listener);
  }
}
