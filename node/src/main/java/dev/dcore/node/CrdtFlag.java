package dev.dcore.node;

import static dev.dcore.node.crdt.CrdtSession.await;
import static dev.dcore.node.crdt.ReplicatedObject.WHOLE;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.crdt.Item;
import dev.dcore.node.crdt.ReplicatedObject;
import java.util.function.Consumer;

/// A replicated boolean. If one member enables it while another disables it, it ends up enabled.
/// See [Crdts].
public final class CrdtFlag {
  private final ReplicatedObject object;

  CrdtFlag(ReplicatedObject object) {
    this.object = object;
  }

  /// Enables or disables the flag.
  public void set(boolean enabled) throws DcoreException, InterruptedException {
    set(enabled, Consistency.ONE);
  }

  /// Like [#set(boolean)], at the given level.
  public void set(boolean enabled, Consistency level) throws DcoreException, InterruptedException {
    await(enabled ? object.put(WHOLE, new byte[0], level) : object.remove(WHOLE, level));
  }

  /// Returns whether the flag is enabled. It is disabled at first.
  public boolean get() throws DcoreException, InterruptedException {
    return get(Consistency.ONE);
  }

  /// Like [#get()], at the given level.
  public boolean get(Consistency level) throws DcoreException, InterruptedException {
    return object.read(WHOLE, level).exists();
  }

  /// Calls the listener with the current value, and then after each change, one call at a time on
  /// its own virtual thread. A slow listener skips to the latest state. Exceptions are logged.
  public Subscription onChange(Consumer<Boolean> listener) {
    return object.onChange(Item::exists, listener);
  }
}
