package dev.dcore.kernel.replica;

import dev.dcore.kernel.store.Operation;
import dev.dcore.kernel.store.ReplicatedState;
import dev.dcore.kernel.store.SessionId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;

/// Bounds the results of the entries that a leader has proposed and not yet applied. A small
/// command can have a large result, which every replica stores for retries. The leader can trim
/// those only with a later entry, so it must not propose thousands of such commands in a row.
///
/// A command that does not fit waits, and so do the later ones of its session. Other sessions'
/// commands with small results pass it.
final class ResultBudget {
  /// Half of what sessions hold before they are trimmed, and sixteen of the largest values.
  private static final long BYTES_MAX = 8L << 20;

  /// Results up to this size never wait. A session's whole window of them fits the budget.
  private static final int SMALL_BYTES = 4 << 10;

  /// The commands that may wait: the calls of several clients, at their largest.
  private static final long WAITING_BYTES_MAX = 32L << 20;

  /// The heap that a waiting command takes beside its bytes.
  private static final int CALL_BYTES = 256;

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

  ResultBudget(ReplicatedState state) {
    this.state = state;
  }

  /// This node leads now, and does not know the sizes of the entries that earlier leaders left.
  void lead() {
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
    waiting.clear();
    waitingBytes = 0;
  }

  /// Returns whether the operation may be proposed in this batch.
  boolean admits(Operation operation, long bytesInFlight) {
    admittedBytes = 0;
    if (!(operation instanceof Operation.Execute execute)) {
      return !(operation instanceof Operation.CloseSession(SessionId id) && waiting.contains(id));
    }
    if (waiting.contains(execute.session())) {
      return false;
    }
    byte[] command = execute.command();
    long entryBytesMax =
        Math.max(command.length, largest.isEmpty() ? 0 : largest.getFirst().bytes());
    long bytes = state.resultBytesMax(command, bytesInFlight + command.length, entryBytesMax);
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
