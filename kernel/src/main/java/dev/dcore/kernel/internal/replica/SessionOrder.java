package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.SessionLimits;
import dev.dcore.kernel.store.SessionId;
import java.util.LinkedHashMap;

/// Keeps the pipelined commands of each client session in order in a leader's log, even if some are
/// lost or retried. Each command has a *sequence* number within its session. It also carries the
/// sequence of its *predecessor*, the latest earlier command that the client is still waiting for.
///
/// Invariant: a command is proposed only after this leader has proposed its predecessor, or a later
/// command of the session. By induction, all earlier commands either precede it in the log or have
/// already completed. Raft's log matching property preserves this order under later leaders.
///
/// Forgetting a session is always safe. The client then retries its commands, starting with the
/// oldest, which has no predecessor.
final class SessionOrder {
  private static final int SESSIONS_MAX = SessionLimits.DEFAULT.sessionsMax();

  /// Maps each session to its highest proposed sequence, least recently used session first.
  private final LinkedHashMap<SessionId, Long> highest = new LinkedHashMap<>();

  /// Whether the operation may be proposed now.
  ///
  /// @param previous the sequence of the operation's predecessor, or 0 if it has none
  boolean allows(Operation operation, long previous) {
    return !(operation instanceof Operation.Execute execute)
        || previous <= highest.getOrDefault(execute.session(), 0L);
  }

  void onProposed(Operation operation) {
    if (operation instanceof Operation.Execute execute && execute.sequence() > 0) {
      long highestSoFar = highest.getOrDefault(execute.session(), 0L);
      highest.putLast(execute.session(), Math.max(highestSoFar, execute.sequence()));
      if (highest.size() > SESSIONS_MAX) {
        highest.pollFirstEntry();
      }
    }
  }

  /// Forgets all sessions, because Raft has rejected a proposal or the term has ended.
  void clear() {
    highest.clear();
  }
}
