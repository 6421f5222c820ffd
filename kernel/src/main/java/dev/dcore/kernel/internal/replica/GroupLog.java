package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Durability;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogInput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes Raft's appends and truncations to the node's write-ahead log in order, and holds back
/// outgoing messages until the state that they depend on is durable. A *ballot* is Raft's
/// persistent term and vote. A *sequence* is a record's position in the write-ahead log, as opposed
/// to an entry's Raft index.
///
/// Invariant: a vote or an acknowledgement is sent only after the preceding ballot and log writes
/// are durable. Each message declares whether it depends on the ballot or on the log
/// ([RaftMessage#requiredDurability]). A leader's appends do not wait for its own log, so the
/// leader replicates in parallel with its own sync.
///
/// Writes queue while the log applies backpressure, or while [CheckpointPace] blocks appends until
/// a checkpoint has finished.
final class GroupLog {
  /// The stream id that marks Raft's records in the node's write-ahead log, which also holds the
  /// records of other streams.
  static final int STREAM = 2;

  /// Size of the reusable buffer for encoding entries. Larger entries get their own array.
  private static final int PAYLOAD_BUFFER_BYTES = 4 << 10;

  /// A write to the log. It appends `entry` or, if `entry` is null, truncates the log from index
  /// `from`. Writes are numbered from 1.
  private record Write(long number, @Nullable Entry entry, long from) {}

  /// A write that is durable once the log has acknowledged `sequence`.
  private record UnsyncedWrite(long number, long sequence) {}

  private record UnsyncedEntry(long sequence, long index, long term) {}

  /// A message that waits until the write or the ballot with this number is durable.
  private record HeldMessage(long number, NodeId to, RaftMessage message) {}

  private final Supplier<Log> log;
  private final ObjLongConsumer<LogInput> toLog;
  private final BiConsumer<NodeId, RaftMessage> send;
  private final CheckpointPace pace;

  /// The log copies a record when it is appended, so all small entries are encoded in one array.
  private final byte[] payloadBuffer = new byte[PAYLOAD_BUFFER_BYTES];

  /// Writes that the log has not accepted yet, in order.
  private final Deque<Write> queued = new ArrayDeque<>();

  /// Writes that the log has accepted and not yet synced, in order.
  private final Deque<UnsyncedWrite> unsyncedWrites = new ArrayDeque<>();

  /// The entries in [#unsyncedWrites] that have not been truncated since.
  private final Deque<UnsyncedEntry> unsyncedEntries = new ArrayDeque<>();

  private final Deque<HeldMessage> heldForLog = new ArrayDeque<>();
  private final Deque<HeldMessage> heldForBallot = new ArrayDeque<>();

  /// The number of the latest write. Always at least [#durableWrite].
  private long lastWrite;

  /// All writes up to this number are durable, or were discarded.
  private long durableWrite;

  /// How many ballots Raft has asked to save. Always at least [#durableBallot].
  private long lastBallot;

  /// The number of the newest ballot that is known to be durable. It advances only when the most
  /// recently requested ballot has been saved.
  private long durableBallot;

  /// Whether entries were appended since the last [#endBatch].
  private boolean batchOpen;

  /// Creates a writer for the node's log.
  ///
  /// @param log a supplier of the node's current log. The log is replaced if it is damaged
  /// @param toLog a callback that passes an input and the current time to the log. The results are
  ///   delivered only after the log has processed the input
  /// @param send a callback that hands a message to the transport
  GroupLog(
      CheckpointPace pace,
      Supplier<Log> log,
      ObjLongConsumer<LogInput> toLog,
      BiConsumer<NodeId, RaftMessage> send) {
    this.pace = pace;
    this.log = log;
    this.toLog = toLog;
    this.send = send;
  }

  /// Counts the recovered entries after `applied` towards the next checkpoint.
  void onRecovered(List<Entry> entries, long applied) {
    for (Entry entry : entries) {
      pace.onLogged(entry.index() > applied ? entry.memoryBytes() : 0);
    }
  }

  void append(long nowNanos, Entry entry) {
    queued.add(new Write(++lastWrite, entry, 0));
    submitQueued(nowNanos);
  }

  /// Truncates the log from this index. Queued entries in that range are dropped, and entries that
  /// are already written will not be acknowledged.
  void truncateFrom(long nowNanos, long index) {
    queued.removeIf(each -> each.entry() != null && each.entry().index() >= index);
    unsyncedEntries.removeIf(each -> each.index() >= index);
    heldForLog.removeIf(
        each -> each.message() instanceof RaftMessage.Appended(_, long match) && match >= index);
    queued.add(new Write(++lastWrite, null, index));
    submitQueued(nowNanos);
    advanceDurable(log.get().acknowledged());
  }

  /// Called when a snapshot has replaced the log. Queued entries are dropped, and entries that are
  /// already written will not be acknowledged.
  void onReplaced() {
    queued.clear();
    unsyncedEntries.clear();
    heldForLog.clear();
    unsyncedWrites.add(new UnsyncedWrite(lastWrite, log.get().nextSequence() - 1));
    advanceDurable(log.get().acknowledged());
  }

  /// Called when Raft asks to save a ballot. From now on, messages that depend on the ballot are
  /// held until it is durable.
  void onBallotRequested() {
    lastBallot++;
  }

  /// Called when `ballot` has become durable. Releases the messages that wait for a ballot, but
  /// only if it equals `last`, the ballot that Raft most recently asked to save.
  void onBallotSaved(Ballot ballot, Ballot last) {
    if (ballot.equals(last)) {
      durableBallot = lastBallot;
      release(heldForBallot, durableBallot);
      releaseLog();
    }
  }

  /// Sends the message, or holds it until the state that it depends on is durable.
  ///
  /// Held messages are deduplicated, so that they do not pile up while a disk hangs. Among messages
  /// that wait for the ballot, only the newest of each type per peer is kept. A message that waits
  /// for the log is dropped if it equals the previous held message.
  void send(NodeId to, RaftMessage message) {
    Durability dependency = message.requiredDurability();
    if (dependency == Durability.LOG && (durableWrite < lastWrite || durableBallot < lastBallot)) {
      HeldMessage held = new HeldMessage(lastWrite, to, message);
      if (!held.equals(heldForLog.peekLast())) {
        heldForLog.add(held);
      }
    } else if (dependency == Durability.BALLOT && durableBallot < lastBallot) {
      Class<?> kind = message.getClass();
      heldForBallot.removeIf(
          each -> each.to().equals(to) && each.message().getClass().equals(kind));
      heldForBallot.add(new HeldMessage(lastBallot, to, message));
    } else {
      send.accept(to, message);
    }
  }

  /// Called when the log has become durable up to sequence `through`. Also called when a checkpoint
  /// ends, so that blocked appends resume.
  ///
  /// @return the last entry that has become durable and has not been truncated, or null if there is
  ///   none
  RaftInput.@Nullable LogDurable onAcknowledged(long nowNanos, long through) {
    RaftInput.LogDurable last = null;
    while (!unsyncedEntries.isEmpty() && unsyncedEntries.getFirst().sequence() <= through) {
      UnsyncedEntry next = unsyncedEntries.removeFirst();
      last = new RaftInput.LogDurable(next.index(), next.term());
    }
    advanceDurable(through);
    submitQueued(nowNanos);
    return last;
  }

  /// Discards all queued writes and held messages.
  void stop() {
    queued.clear();
    unsyncedEntries.clear();
    unsyncedWrites.clear();
    heldForLog.clear();
    heldForBallot.clear();
  }

  /// Lets the log write the entries appended so far as one batch.
  ///
  /// @return whether there were any
  boolean endBatch(long nowNanos) {
    boolean wasOpen = batchOpen;
    batchOpen = false;
    if (wasOpen) {
      toLog.accept(new LogInput.Written(), nowNanos);
    }
    return wasOpen;
  }

  private void advanceDurable(long through) {
    while (!unsyncedWrites.isEmpty() && unsyncedWrites.getFirst().sequence() <= through) {
      long number = unsyncedWrites.removeFirst().number();
      Invariant.check(
          durableWrite <= number && number <= lastWrite, "writes must become durable in order");
      durableWrite = number;
    }
    releaseLog();
  }

  private void releaseLog() {
    if (durableBallot == lastBallot) {
      release(heldForLog, durableWrite);
    }
  }

  private void release(Deque<HeldMessage> held, long through) {
    while (!held.isEmpty() && held.getFirst().number() <= through) {
      HeldMessage next = held.removeFirst();
      send.accept(next.to(), next.message());
    }
  }

  private void submitQueued(long nowNanos) {
    while (!queued.isEmpty() && accepts(queued.getFirst())) {
      Write next = queued.removeFirst();
      Entry entry = next.entry();
      if (entry == null) {
        truncate(nowNanos, next);
        continue;
      }
      unsyncedWrites.add(new UnsyncedWrite(next.number(), log.get().nextSequence()));
      unsyncedEntries.add(new UnsyncedEntry(log.get().nextSequence(), entry.index(), entry.term()));
      byte[] payload = entry.payload(payloadBuffer);
      pace.onLogged(entry.memoryBytes());
      toLog.accept(
          new LogInput.Append(STREAM, entry.index(), payload, 0, entry.bytes(), true), nowNanos);
      batchOpen = true;
      Invariant.check(log.get().lastIndex(STREAM) == entry.index(), "the log must have no gaps");
    }
  }

  private void truncate(long nowNanos, Write next) {
    if (removesEntries(next)) {
      unsyncedWrites.add(new UnsyncedWrite(next.number(), log.get().nextSequence()));
      toLog.accept(new LogInput.TruncateSuffix(STREAM, next.from()), nowNanos);
    } else {
      unsyncedWrites.add(new UnsyncedWrite(next.number(), log.get().nextSequence() - 1));
    }
  }

  private boolean removesEntries(Write truncation) {
    return log.get().lastIndex(STREAM) >= truncation.from();
  }

  private boolean accepts(Write next) {
    Entry entry = next.entry();
    return entry == null
        ? !removesEntries(next) || log.get().acceptsTruncation(STREAM)
        : log.get().accepts(STREAM, Entry.HEADER_BYTES + entry.data().length)
            && !pace.blocksAppends();
  }
}
