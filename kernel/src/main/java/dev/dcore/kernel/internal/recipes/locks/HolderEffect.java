package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;

/// The outputs of a coordination state machine. An output either asks the caller to act, for
/// example to send a request to the store, or reports progress. The state machine is a [Session],
/// which keeps a lease alive, a [Claim], which queues for a lock, or a [Controller], which lists
/// and watches keys.
///
/// Each request has an id that is unique within its state machine. The result comes back as a
/// [HolderInput] with the same id.
public sealed interface HolderEffect {
  /// A write, which takes effect only while the store has the grants of the fence.
  record Execute(int request, KvMutation command, Fence fence) implements HolderEffect {
    public Execute(int request, KvMutation command) {
      this(request, command, Fence.NONE);
    }
  }

  /// A linearizable read.
  record Ask(int request, KvQuery query) implements HolderEffect {}

  record KeepAlive(int request, long lease) implements HolderEffect {}

  record Watch(int request, KvWatch watch) implements HolderEffect {}

  record EndWatch(int request) implements HolderEffect {}

  /// Sets the state machine's only timer, replacing any earlier deadline.
  record WakeAt(long nanos) implements HolderEffect {}

  /// The session is open, or the claim is granted.
  ///
  /// @param number the lease id for a session, or the fencing token for a claim
  record Held(long number) implements HolderEffect {}

  /// The session is valid until this time, unless it is renewed again.
  record Extended(long endNanos) implements HolderEffect {}

  /// A request has failed and will be retried.
  record Troubled(String reason) implements HolderEffect {}

  /// The claim has to wait for another contender.
  record Waits() implements HolderEffect {}

  /// The state machine has ended, and no longer holds a lease or lock.
  ///
  /// @param reason why the lease or lock was lost, or an empty string if the caller asked to end it
  record Ended(String reason) implements HolderEffect {}
}
