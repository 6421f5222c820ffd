package dev.dcore.kernel.replica;

import dev.dcore.kernel.store.Operation;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.SessionLimits;
import java.util.LinkedHashMap;

/// Keeps the commands of each session in order in a leader's log.
///
/// A command names the nearest earlier one whose outcome its client still awaits, and is proposed
/// only when this leader has proposed that one or a later one. By induction, each earlier command
/// is then ahead of it in the log, or has ended for its caller. Raft's log matching carries that to
/// every later leader that has the command.
///
/// Forgetting is always safe. The client repeats its commands from the oldest on, and that one
/// names none.
final class SessionOrder {
  private static final int SESSIONS_MAX = SessionLimits.DEFAULT.sessionsMax();

  /// The highest sequence that was proposed, with the least recently used session first.
  private final LinkedHashMap<SessionId, Long> highest = new LinkedHashMap<>();

  /// @param previous the sequence that the operation names, or 0
  boolean allows(Operation operation, long previous) {
    return !(operation instanceof Operation.Execute execute)
        || previous <= highest.getOrDefault(execute.session(), 0L);
  }

  void onProposed(Operation operation) {
    if (operation instanceof Operation.Execute execute && execute.sequence() > 0) {
      long before = highest.getOrDefault(execute.session(), 0L);
      highest.putLast(execute.session(), Math.max(before, execute.sequence()));
      if (highest.size() > SESSIONS_MAX) {
        highest.pollFirstEntry();
      }
    }
  }

  /// What was proposed may not be in the log: Raft has refused a proposal, or the term has ended.
  void forget() {
    highest.clear();
  }
}
