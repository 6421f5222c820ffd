package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;

/// The inputs of a coordination state machine: requests from its owner, and the results of its
/// [HolderEffect]s. The machine is a [Session] (a renewed lease), a [Claim] (a place in a lock's
/// queue), or a [Controller] (a list-and-watch loop).
public sealed interface HolderInput {
  /// Starts the state machine.
  record Begin() implements HolderInput {}

  /// The store has answered a request.
  ///
  /// @param request the id of the request
  record Answered(int request, KvAnswer answer) implements HolderInput {}

  /// A request to the store has failed. If the code is indeterminate, the store may have executed
  /// the request, or may execute it later.
  ///
  /// @param request the id of the request
  record Failed(int request, ErrorCode code, String reason) implements HolderInput {}

  /// A watch has delivered changes.
  ///
  /// @param request the id of the [HolderEffect.Watch]
  record Noticed(int request, List<WatchNotice> notices) implements HolderInput {
    public Noticed {
      notices = List.copyOf(notices);
    }
  }

  /// Tells a [Claim] that another contender of this program has released its permit. The store may
  /// not have deleted the key yet.
  record Released(byte[] key) implements HolderInput {}

  /// The timer has fired. Spurious wake-ups are harmless.
  record Woken() implements HolderInput {}

  /// Tells the machine to release its lease or lock, or to stop waiting for it.
  record End() implements HolderInput {}

  /// Gives a [Controller] the lease of the program's new session.
  record Joined(long lease) implements HolderInput {}

  /// The session has ended, so all of its locks and keys are lost.
  record Lost(String reason) implements HolderInput {}
}
