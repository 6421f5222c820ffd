package dev.dcore.kernel.store;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.persistence.state.Entry;
import java.util.List;

/// The outcome of applying one log entry to the replicated state. It depends only on the state and
/// the entry, so it is the same on every replica.
@Api
public sealed interface Applied {
  /// Returns the entry's position in the replicated log.
  long position();

  /// The command was executed.
  ///
  /// @param result what the state machine returned
  /// @param written one entry for each state machine key that the command wrote, in key order. A
  ///   deleted key appears as a tombstone
  record Executed(long position, byte[] result, List<Entry> written) implements Applied {
    public Executed {
      written = List.copyOf(written);
    }
  }

  /// The command is a duplicate and changed nothing. `result` is the result of its first execution.
  record Repeated(long position, byte[] result) implements Applied {}

  /// A client session was opened, with an id that was never used before.
  ///
  /// @hidden
  @Internal
  record Opened(long position, SessionId session) implements Applied {}

  /// A client session was closed.
  ///
  /// @hidden
  @Internal
  record Closed(long position) implements Applied {}

  /// The entry ran no command: it advanced the logical time, evicted sessions, or allowed a newer
  /// command version.
  ///
  /// @hidden
  @Internal
  record Ticked(long position) implements Applied {}

  /// The command was not executed at this position, and nothing was changed.
  record Rejected(long position, Rejection reason) implements Applied {}

  /// Reason why a command in a session was not executed.
  enum Rejection {
    /// The session does not exist: it was closed, or evicted by newer sessions. Whether the command
    /// was executed at another position is unknown.
    UNKNOWN_SESSION,
    /// The command is a late duplicate: the client has already acknowledged its result.
    STALE_SEQUENCE,
    /// The client has too many commands in flight. It may retry after their results have arrived.
    WINDOW_FULL,
    /// The command was already executed, but its result has since been discarded.
    RESULT_FORGOTTEN,
    /// The command would have exceeded the storage quota of a key prefix, or the store's size
    /// limit. A command without a session can be rejected for this reason too.
    OVER_QUOTA,
    /// The command was made under a lock or another grant that the store no longer has.
    LOCK_LOST
  }
}
