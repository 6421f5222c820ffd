package dev.dcore.kernel.coordinators;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.WatchNotice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The inputs of a coordination state machine: requests from its owner, and the results of its
/// [HolderEffect]s. The machine is a [Session] (a renewed lease), a [Claim] (a place in a lock's
/// queue), or a [Controller] (a list-and-watch loop).
@Internal
public sealed interface HolderInput {
  /// Starts the state machine.
  record Begin() implements HolderInput {}

  /// The store has answered a request.
  ///
  /// @param request the id of the request
  record Answered(int request, KvAnswer answer) implements HolderInput {}

  /// A request to the store has failed.
  ///
  /// @param request the id of the request
  /// @param reason the error message, optionally packed with an error code (see [Refusal]). The
  ///   accessor [#reason] returns only the message, and [#code] returns the code
  /// @param unknown whether the outcome is unknown, because the store may have executed the request
  ///   or may execute it later
  record Failed(int request, String reason, boolean unknown) implements HolderInput {
    public Failed(int request, ErrorCode code, String reason) {
      this(request, new Refusal(code, reason).packed(), code.indeterminate());
    }

    public ErrorCode code() {
      return unknown ? ErrorCode.INDETERMINATE : Refusal.unpack(reason).code();
    }

    @Override
    public String reason() {
      return Refusal.unpack(reason).sentence();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Failed that
          && request == that.request
          && reason().equals(that.reason())
          && unknown == that.unknown;
    }

    @Override
    public int hashCode() {
      return request;
    }

    @Override
    public String toString() {
      return "Failed[request=" + request + ", reason=" + reason() + ", unknown=" + unknown + "]";
    }
  }

  /// A watch has delivered changes.
  ///
  /// @param request the id of the [HolderEffect.Watch]
  record Noticed(int request, List<WatchNotice> notices) implements HolderInput {
    public Noticed {
      notices = List.copyOf(notices);
    }
  }

  /// The timer has fired. Spurious wake-ups are harmless.
  record Woken() implements HolderInput {}

  /// Tells the machine to release its lease or lock, or to stop waiting for it.
  record End() implements HolderInput {}

  /// Gives a [Controller] the lease of the program's new session.
  record Joined(long lease) implements HolderInput {}

  /// The session has ended, so all of its locks and keys are lost.
  record Lost(String reason) implements HolderInput {}
}
