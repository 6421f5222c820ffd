package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.store.SessionId;

/// The operation that one log entry applies to a [ReplicatedState]. It either executes a command or
/// does housekeeping: it manages client sessions, enables a new command version, or advances the
/// logical time. Sessions are used to deduplicate retried commands.
public sealed interface Operation {
  /// Executes a command of the state machine. With a session, the command is executed once even if
  /// the log contains it several times.
  ///
  /// @param session the client's session, or [SessionId#NONE] if there is none
  /// @param sequence the command's number in its session, starting at 1; 0 without a session
  /// @param firstIncomplete the lowest sequence number for which the client has no result yet. The
  ///   stored results of earlier commands are dropped
  /// @param command the encoded command. The array must not be modified
  /// @param fence the grants without which the command is rejected
  record Execute(
      SessionId session, long sequence, long firstIncomplete, byte[] command, Fence fence)
      implements Operation {
    public Execute {
      boolean sessionless = session.opened() == 0;
      if (sessionless ? sequence != 0 || firstIncomplete != 0 : firstIncomplete < 1) {
        throw new IllegalArgumentException(
            "sequence numbers must be positive in a session, and 0 without one");
      }
      if (sequence < firstIncomplete) {
        throw new IllegalArgumentException("sequence must not be less than firstIncomplete");
      }
    }

    public Execute(SessionId session, long sequence, long firstIncomplete, byte[] command) {
      this(session, sequence, firstIncomplete, command, Fence.NONE);
    }

    /// Returns a command without a session.
    public static Execute once(byte[] command) {
      return new Execute(SessionId.NONE, 0, 0, command);
    }
  }

  /// Opens a new session each time it is applied.
  ///
  /// @param nonce a random number chosen by the client
  record OpenSession(long nonce) implements Operation {}

  /// Removes a session and its results. Does nothing if the session is unknown.
  record CloseSession(SessionId session) implements Operation {}

  /// Evicts unused sessions and results. Only a leader proposes it.
  ///
  /// @param unusedSince sessions that were last used before this log position are evicted; 0 for
  ///   none
  /// @param bytesMax the size to which sessions and their results are reduced. Large results are
  ///   evicted first, starting with the least recently used sessions, and then whole sessions
  record TrimSessions(long unusedSince, long bytesMax) implements Operation {
    public TrimSessions {
      if (unusedSince < 0 || bytesMax < 0) {
        throw new IllegalArgumentException("unusedSince and bytesMax must not be negative");
      }
    }
  }

  /// Records that all voters support this version of the state machine, so that its commands may be
  /// proposed from now on. A replica that does not support the version stops when it reaches this
  /// entry. The allowed version never decreases.
  record AllowVersion(int version) implements Operation {}

  /// The first [AllowVersion] of a new store, which also sets its [TokenOrigin].
  record Begin(int version, long tokenOrigin) implements Operation {}

  /// Only advances the logical time, which is the leader's timestamp on the latest entry.
  record Tick() implements Operation {}
}
