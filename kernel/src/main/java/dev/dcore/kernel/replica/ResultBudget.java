package dev.dcore.kernel.replica;

import dev.dcore.kernel.replica.GroupCallers.Caller;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.ClientReply;
import dev.dcore.kernel.store.Operation;
import dev.dcore.kernel.store.ReplicatedState;
import dev.dcore.kernel.store.SessionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Bounds the results of the entries that a leader has proposed and not yet applied. A small
/// command can have a large result, which every replica stores for retries. The leader can trim
/// those only with a later entry, so it must not propose thousands of such commands in a row.
///
/// A command that does not fit waits, and so do the later ones of its session. Other sessions'
/// commands with small results pass it.
///
/// The result of a user's command is unknown, and is expected to be like recent ones. That can be
/// wrong, so a trim follows every few such commands in flight.
final class ResultBudget {
  /// Half of what sessions hold before they are trimmed, and sixteen of the largest values.
  private static final long BYTES_MAX = 8L << 20;

  /// Results up to this size never wait. A session's whole window of them fits the budget.
  private static final int SMALL_BYTES = 4 << 10;

  /// The commands that may wait: the calls of several clients, at their largest.
  private static final long WAITING_BYTES_MAX = 32L << 20;

  /// The heap that a waiting command takes beside its bytes.
  private static final int CALL_BYTES = 256;

  /// Expected of a user's command until this leader has seen some results.
  private static final int FIRST_USER_BYTES = 1 << 20;

  /// Users' commands in flight between two trims. Sessions exceed their limit by at most this many
  /// results, and a burst takes 6 % more entries.
  private static final int UNTRIMMED_MAX = 16;

  /// Changes nothing while sessions are within their limit.
  private static final Operation TRIM = new Operation.TrimSessions(0, 2 * BYTES_MAX);

  /// @param end the value of [#proposedBytes] after the entry
  private record Sized(long end, long bytes) {}

  private final ReplicatedState state;

  /// The large results of the entries in flight, in log order.
  private final Deque<Sized> results = new ArrayDeque<>();

  /// The entries in flight that are larger than all later ones, so the first is the largest.
  private final Deque<Sized> largest = new ArrayDeque<>();

  private final Set<SessionId> waiting = new LinkedHashSet<>();
  private long proposedBytes;
  private long resultBytes;
  private long waitingBytes;

  /// The result of the command that was admitted last, until its entry is proposed.
  private long admittedBytes;

  /// Whether that command is for a user's state machine.
  private boolean admittedUsers;

  /// Follows the largest recent result of a user's command.
  private long userBytes;

  private int untrimmed;

  ResultBudget(ReplicatedState state) {
    this.state = state;
  }

  /// This node leads now, and does not know the sizes of the entries that earlier leaders left.
  void lead() {
    userBytes = FIRST_USER_BYTES;
    largest.clear();
    largest.add(new Sized(proposedBytes, Integer.MAX_VALUE));
  }

  /// Begins a batch of proposals, in which those that waited come first.
  ///
  /// @param bytesInFlight of entries that are not applied. All earlier ones are forgotten here, and
  ///   so are those that Raft did not accept
  void begin(long bytesInFlight) {
    long applied = proposedBytes - bytesInFlight;
    while (!results.isEmpty() && results.getFirst().end() <= applied) {
      resultBytes -= results.removeFirst().bytes();
    }
    while (!largest.isEmpty() && largest.getFirst().end() <= applied) {
      largest.removeFirst();
    }
    if (bytesInFlight == 0) {
      untrimmed = 0;
    }
    waiting.clear();
    waitingBytes = 0;
  }

  /// Returns whether the operation may be proposed in this batch.
  boolean admits(Operation operation, long bytesInFlight) {
    admittedBytes = 0;
    admittedUsers = false;
    if (!(operation instanceof Operation.Execute execute)) {
      return !(operation instanceof Operation.CloseSession(SessionId id) && waiting.contains(id));
    }
    if (waiting.contains(execute.session())) {
      return false;
    }
    byte[] command = execute.command();
    long entryBytesMax =
        Math.max(command.length, largest.isEmpty() ? 0 : largest.getFirst().bytes());
    admittedUsers = state.isForUserMachine(command);
    long bytes =
        admittedUsers
            ? userBytes
            : state.resultBytesMax(command, bytesInFlight + command.length, entryBytesMax);
    if (bytes <= SMALL_BYTES) {
      return true;
    }
    if (resultBytes >= BYTES_MAX) {
      waiting.add(execute.session());
      return false;
    }
    admittedBytes = bytes;
    return true;
  }

  /// Returns whether there is room for an operation that was not admitted to wait for the next
  /// batch.
  boolean letsWait(Operation operation) {
    if (operation instanceof Operation.Execute execute) {
      waitingBytes += CALL_BYTES + execute.command().length;
      return waitingBytes <= WAITING_BYTES_MAX;
    }
    return true;
  }

  /// Returns the caller of the operation that was admitted last, whose result this budget sees.
  Caller observed(Caller caller) {
    if (!admittedUsers) {
      return caller;
    }
    return Caller.writer(
        answer -> {
          if (answer
              instanceof GroupAnswer.Replied(ClientReply.Written(Applied.Executed executed))) {
            userBytes = Math.max(executed.result().length, userBytes - userBytes / 8);
          }
          caller.answer().accept(answer);
        });
  }

  /// Returns the trim that has to follow the operation that was proposed last, or null. It counts
  /// as admitted.
  @Nullable Operation trimDue() {
    if (!admittedUsers || ++untrimmed < UNTRIMMED_MAX) {
      return null;
    }
    untrimmed = 0;
    admittedBytes = 0;
    admittedUsers = false;
    return TRIM;
  }

  /// The operation that was admitted last is proposed.
  void onProposed(int entryBytes) {
    proposedBytes += entryBytes;
    if (admittedBytes > 0) {
      results.add(new Sized(proposedBytes, admittedBytes));
      resultBytes += admittedBytes;
    }
    while (!largest.isEmpty() && largest.getLast().bytes() <= entryBytes) {
      largest.removeLast();
    }
    largest.add(new Sized(proposedBytes, entryBytes));
  }
}
