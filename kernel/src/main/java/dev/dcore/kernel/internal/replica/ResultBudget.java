package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.replica.GroupCallers.Caller;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.SessionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Keeps a leader from proposing too many commands with large results at once. A small command can
/// have a large result, and every replica stores that result in the client's session to answer
/// retries. Results are evicted only by a later log entry, called a *trim*. Thousands of such
/// commands in a row could therefore exhaust the memory. An entry is *in flight* from when it is
/// proposed until it is applied.
///
/// Invariant: a command with a large result is admitted only while the expected results of the
/// entries in flight total less than [#BYTES_MAX]. Otherwise the command waits, and so do the later
/// commands of its session. Other sessions' commands with small results may overtake it.
///
/// A *user command* is a command for an application's own state machine. Its result size is
/// estimated from recent results. The estimate can be wrong, so the leader also inserts a trim
/// after every few user commands in flight.
final class ResultBudget {
  /// The budget for results in flight. It is half of the memory that sessions may use before a trim
  /// is needed, and has room for sixteen values of the store's maximum size.
  private static final long BYTES_MAX = 8L << 20;

  /// Results up to this size are not counted. Even a session's full pipeline of such results would
  /// fit the budget.
  private static final int SMALL_BYTES = 4 << 10;

  /// Maximum total size of the waiting commands: enough for several clients' largest calls.
  private static final long WAITING_BYTES_MAX = 32L << 20;

  /// The heap overhead of a waiting command.
  private static final int CALL_OVERHEAD_BYTES = 256;

  /// A new leader's initial estimate of a user command's result size.
  private static final int INITIAL_ESTIMATE_BYTES = 1 << 20;

  /// Maximum number of user commands in flight between two trims. Sessions can exceed their memory
  /// limit by at most this many results. The trims add 6 % more entries during a burst.
  private static final int UNTRIMMED_MAX = 16;

  /// The trim that is inserted between user commands. It has no effect while sessions are within
  /// their memory limit.
  private static final Operation TRIM = new Operation.TrimSessions(0, 2 * BYTES_MAX);

  /// The size of an in-flight entry, or of its result.
  ///
  /// @param end the value of [#proposedBytes] just after the entry was proposed. The entry is in
  ///   flight until that many bytes have been applied
  private record InFlightSize(long end, long bytes) {}

  private final ReplicatedState state;

  /// The large results of the entries in flight, in log order.
  private final Deque<InFlightSize> results = new ArrayDeque<>();

  /// A monotonic queue of entry sizes, whose first element is the largest entry in flight.
  private final Deque<InFlightSize> largest = new ArrayDeque<>();

  /// The sessions that have a command waiting in this batch.
  private final Set<SessionId> waiting = new LinkedHashSet<>();

  /// The total size of all entries proposed so far. Never decreases.
  private long proposedBytes;

  /// The sum of [#results].
  private long resultBytes;

  private long waitingBytes;

  /// The expected result size of the last admitted command, or 0 if the result is small.
  private long admittedBytes;

  /// Whether the last admitted command is a user command.
  private boolean admittedUserCommand;

  /// The estimated result size of a user command: a decaying maximum of recent results.
  private long userResultBytes;

  /// Number of user commands proposed since the last trim.
  private int commandsSinceTrim;

  ResultBudget(ReplicatedState state) {
    this.state = state;
  }

  /// Called when this node becomes the leader. The sizes of the entries that earlier leaders
  /// proposed are unknown, so this method assumes that they are as large as possible.
  void onLeader() {
    userResultBytes = INITIAL_ESTIMATE_BYTES;
    largest.clear();
    largest.add(new InFlightSize(proposedBytes, Integer.MAX_VALUE));
  }

  /// Begins a batch of proposals, and frees the budget of entries that are no longer in flight.
  /// Within the batch, the caller must pass the waiting commands to [#admits] before any new ones.
  ///
  /// @param bytesInFlight the total size of the entries that Raft has accepted but not yet applied
  void beginBatch(long bytesInFlight) {
    long applied = proposedBytes - bytesInFlight;
    while (!results.isEmpty() && results.getFirst().end() <= applied) {
      resultBytes -= results.removeFirst().bytes();
    }
    while (!largest.isEmpty() && largest.getFirst().end() <= applied) {
      largest.removeFirst();
    }
    if (bytesInFlight == 0) {
      commandsSinceTrim = 0;
    }
    waiting.clear();
    waitingBytes = 0;
  }

  /// Returns whether the operation may be proposed in this batch.
  boolean admits(Operation operation, long bytesInFlight) {
    admittedBytes = 0;
    admittedUserCommand = false;
    if (!(operation instanceof Operation.Execute execute)) {
      return !(operation instanceof Operation.CloseSession(SessionId id) && waiting.contains(id));
    }
    if (waiting.contains(execute.session())) {
      return false;
    }
    byte[] command = execute.command();
    long entryBytesMax =
        Math.max(command.length, largest.isEmpty() ? 0 : largest.getFirst().bytes());
    admittedUserCommand = state.isForUserMachine(command);
    long bytes =
        admittedUserCommand
            ? userResultBytes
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

  /// Returns whether an operation that was not admitted may wait for the next batch. False if the
  /// waiting commands exceed [#WAITING_BYTES_MAX].
  boolean mayWait(Operation operation) {
    if (operation instanceof Operation.Execute execute) {
      waitingBytes += CALL_OVERHEAD_BYTES + execute.command().length;
      return waitingBytes <= WAITING_BYTES_MAX;
    }
    return true;
  }

  /// Returns the caller to use for the last admitted operation. For a user command, this is a
  /// wrapper that updates the size estimate when the result arrives.
  Caller observed(Caller caller) {
    if (!admittedUserCommand) {
      return caller;
    }
    return Caller.writer(
        answer -> {
          if (answer
              instanceof GroupAnswer.Replied(ClientReply.Written(Applied.Executed executed))) {
            userResultBytes =
                Math.max(executed.result().length, userResultBytes - userResultBytes / 8);
          }
          caller.answer().accept(answer);
        });
  }

  /// Returns a trim if one must follow the last proposed operation, otherwise null. The caller
  /// proposes the trim without calling [#admits].
  @Nullable Operation trimDue() {
    if (!admittedUserCommand || ++commandsSinceTrim < UNTRIMMED_MAX) {
      return null;
    }
    commandsSinceTrim = 0;
    admittedBytes = 0;
    admittedUserCommand = false;
    return TRIM;
  }

  /// Records that the last admitted operation has been proposed.
  void onProposed(int entryBytes) {
    proposedBytes += entryBytes;
    if (admittedBytes > 0) {
      results.add(new InFlightSize(proposedBytes, admittedBytes));
      resultBytes += admittedBytes;
    }
    while (!largest.isEmpty() && largest.getLast().bytes() <= entryBytes) {
      largest.removeLast();
    }
    largest.add(new InFlightSize(proposedBytes, entryBytes));
  }
}
