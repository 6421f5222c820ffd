package dev.dcore.kernel.store;

import dev.dcore.kernel.persistence.state.Entry;
import java.util.List;

/// Outcome of an operation. A function of the state and the entry, so every replica has the same.
public sealed interface Applied {
  long position();

  /// The command was executed.
  ///
  /// @param result what the state machine returned
  /// @param written the entries of all keys of the state machine that it wrote to, in the order of
  ///   keys; a tombstone for a deleted one
  record Executed(long position, byte[] result, List<Entry> written) implements Applied {
    public Executed {
      written = List.copyOf(written);
    }
  }

  /// The command had been executed before, with this result; nothing was changed.
  record Repeated(long position, byte[] result) implements Applied {}

  /// The session is open; its id is unlike that of any before.
  record Opened(long position, SessionId session) implements Applied {}

  record Closed(long position) implements Applied {}

  record Ticked(long position) implements Applied {}

  /// The command was not executed at this position, and nothing was changed.
  record Rejected(long position, Rejection reason) implements Applied {}

  /// Reason why a command in a session was not executed.
  enum Rejection {
    /// There is no such session: it was closed, or forgotten because too many others were used
    /// since. Whether the command was executed at another position is not known.
    UNKNOWN_SESSION,
    /// The client said that it has the result.
    STALE_SEQUENCE,
    /// The client has too many commands in flight; it may send it again when their results came.
    WINDOW_FULL,
    /// The command was executed before, and its result is not kept any more.
    RESULT_FORGOTTEN
  }
}
