package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.StoreAnswer;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.LogEnd;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointEffect;
import dev.dcore.kernel.internal.storage.checkpoint.CheckpointInput;
import dev.dcore.kernel.internal.storage.checkpoint.Checkpoints;
import dev.dcore.kernel.internal.storage.log.Inspection;
import dev.dcore.kernel.internal.storage.log.Log;
import dev.dcore.kernel.internal.storage.log.LogEffect;
import dev.dcore.kernel.internal.storage.log.LogInput;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogConfig;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.log.Recovered;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Owns the files of one replica of a Raft group, and opens them in this order: the *ballot*
/// (Raft's term and vote), the checkpoints of the state, and the write-ahead log. This class also
/// starts checkpoints, compacts the log, and collects *notes*, which describe disk problems in the
/// replica's status.
///
/// If the log is damaged and other replicas hold the data, the intact entries are salvaged and the
/// log's files are *set aside* by renaming them. A log that may have lost acknowledged entries is
/// *suspect*.
///
/// Invariants:
///
/// - The suspect mark is saved with the ballot before the damage is removed from the log. The
///   replica therefore never mistakes an incomplete log for a complete one after a restart.
/// - An entry is compacted away only when every retained checkpoint includes it.
final class GroupDisk {
  private static final long NEVER = Long.MAX_VALUE;

  static final String BALLOT_LOST =
      String.join(" and ", BallotSlots.NAMES)
          + ", which hold this node's term and vote, are damaged or missing";

  /// Receives events from the ballot, the checkpoints and the log. Each event is delivered after
  /// the step that caused it has finished.
  interface Listener {
    /// Called when the storage backend holds the newest intact checkpoint. The backend is empty if
    /// there is no such checkpoint.
    ///
    /// @param index the log index of the checkpoint's last entry
    void onStateLoaded(long index);

    /// Called at once, while the log is being read, for each record that is not Raft's.
    void onOtherRecord(LogRecord record);

    /// Called when all files are open and the log has been read.
    ///
    /// @param entries the tail of the Raft log; see [EntryLoader#entries]
    /// @param logSuspect whether acknowledged entries may be missing at the end
    void onLogRead(long nowNanos, List<Entry> entries, boolean logSuspect);

    void onBallotSaved(long nowNanos, Ballot ballot);

    /// Called when the log is durable up to and including record number `through`. The log may now
    /// have room for more writes.
    void onAcknowledged(long nowNanos, long through);

    /// Called when every retained checkpoint includes the entries through this index.
    void onCompactable(long nowNanos, long through);

    /// Called when another checkpoint must be started, because a caller is waiting for one.
    void onCheckpointWanted(long nowNanos);

    /// Whether the group has other voters, from which lost entries can be recovered.
    boolean othersHoldData();

    /// Called after a fatal failure. Nothing more can be written.
    void onFailed(ReplicaFailure failure);

    void trace(TraceEvent event);
  }

  /// A disk problem to show in the replica's status.
  ///
  /// @param lossPending whether the note reports lost data that has not been recovered yet
  private record Note(String text, boolean lossPending) {
    String render() {
      return lossPending
          ? text + "; this replica is recovering the lost data from its peers"
          : text;
    }

    Note afterRecovery() {
      return lossPending
          ? new Note(text + "; this replica has recovered the lost data", false)
          : this;
    }
  }

  private final SharedDisk disk;
  private final Disk logDisk;
  private final Disk checkpointDisk;
  private final LogIdentity identity;
  private final Listener listener;
  private final Steps steps;
  private final CheckpointPace pace;
  private final long keptBytesMax;
  private final LogConfig logConfig;
  private final DamagedLog damaged;
  private final Checkpoints checkpoints;
  private final BallotSlots ballots;
  private final Deque<LogEffect> logEvents = new ArrayDeque<>();
  private final Deque<CheckpointEffect> checkpointEvents = new ArrayDeque<>();

  /// Problems that the replica's status reports to operators.
  private final List<Note> notes = new ArrayList<>();

  private final CheckpointWaiters waiters = new CheckpointWaiters();
  private final EntryTerms terms = new EntryTerms();

  /// Reads the log while the replica opens; null before and after that.
  private @Nullable EntryLoader loader;

  private long logWakeNanos = NEVER;

  /// The *position* (applied index) of the state that was loaded from a checkpoint at startup.
  private long loadedPosition;

  /// The highest index that every retained checkpoint includes. The log may be compacted up to it.
  private long compactableIndex;

  /// Whether the last compaction was postponed because the log was busy. It is retried after the
  /// log's next sync.
  private boolean compactionPending;

  private long checkpointsCompleted;

  /// Whether the log may lack entries that this node has acknowledged.
  private boolean logSuspect;

  /// Whether a damaged log has been replaced since startup. This is done at most once.
  private boolean logReplaced;

  private @Nullable ReplicaFailure checkpointFailure;
  private @Nullable ReplicaFailure readOnly;

  /// If set, runs instead of [Listener#onBallotSaved] when the next ballot write is durable.
  private @Nullable LongConsumer afterBallotSaved;

  private @Nullable SalvagedLog salvaged;

  /// Whether these files are a copy of a replica's files, opened only to read the state from them.
  private boolean copy;

  /// Whether any note so far has reported lost data.
  private boolean lossNoted;

  /// Whether the backend's write buffer was full after the last batch of entries.
  private boolean backendCongested;

  /// Whether the latest disk completion reported a lack of space.
  private boolean outOfSpace;

  /// Whether any disk operation has failed.
  private boolean hasDiskFailed;

  private Log log;

  GroupDisk(
      SharedDisk disk,
      OrderedBytes bytes,
      NodeId self,
      String cluster,
      GroupConfig config,
      CheckpointPace pace,
      Listener listener,
      Steps steps) {
    this.disk = disk;
    this.listener = listener;
    this.steps = steps;
    this.pace = pace;
    this.keptBytesMax = config.raft().keptBytesMax();
    this.identity = new LogIdentity(self.high(), self.low(), cluster);
    this.logDisk = disk.of((nowNanos, event) -> toLog(new LogInput.Disk(event), nowNanos));
    this.logConfig = config.log();
    this.damaged = new DamagedLog(disk, logConfig.directory());
    this.log = newLog();
    this.checkpointDisk =
        disk.of((nowNanos, event) -> toCheckpoints(nowNanos, new CheckpointInput.Disk(event)));
    this.checkpoints = new Checkpoints(bytes, checkpointDisk::buffer, config.checkpoints(), 0);
    this.ballots = new BallotSlots(disk, config.voters(), new BallotListener());
  }

  private Log newLog() {
    return new Log(logConfig, logDisk::buffer, true);
  }

  private void openLog(long nowNanos) {
    toLog(new LogInput.Open(identity, false), nowNanos);
  }

  /// Durably marks the log as suspect, then runs `next`. Opening a log or setting it aside removes
  /// the evidence of a loss, so the mark must come first. A node without a ballot has acknowledged
  /// nothing, and needs no mark.
  ///
  /// @param end where the log ended before the loss; null if that is unknown
  private void recordPossibleLoss(long nowNanos, @Nullable LogEnd end, LongConsumer next) {
    LogEnd previousEnd = lostEnd();
    LogEnd knownEnd = end;
    if (ballots.logSuspect()) {
      knownEnd = previousEnd == null || end == null ? null : LogEnd.furthest(previousEnd, end);
    }
    boolean recorded = ballots.logSuspect() && Objects.equals(ballots.lostEnd(), knownEnd);
    if (recorded || ballots.saved().equals(Ballot.NONE)) {
      next.accept(nowNanos);
    } else {
      afterBallotSaved = next;
      ballots.markLogSuspect(nowNanos, knownEnd);
    }
  }

  /// Returns where the damaged log ended, or null if that is unknown or the set-aside files are
  /// gone. By deleting those files, an operator accepts the loss of any entries that no other
  /// replica has.
  private @Nullable LogEnd lostEnd() {
    return damaged.exists() ? ballots.lostEnd() : null;
  }

  /// Describes the damaged log that was set aside during this startup or an earlier one, or returns
  /// null if there is none. The salvaged entries are handed over only on the first call.
  ///
  /// @param state the last index and term that the replica's loaded state includes
  RaftInput.@Nullable SetAside setAside(Boundary state) {
    SalvagedLog salvagedLog = salvaged;
    salvaged = null;
    return damaged.exists()
        ? new RaftInput.SetAside(
            lostEnd(), salvagedLog == null ? List.of() : salvagedLog.after(state))
        : null;
  }

  void open(long nowNanos) {
    ballots.load(nowNanos);
  }

  /// Replaces an unusable log with an empty one. Stops the replica instead if the lost entries
  /// cannot be recovered, or if the log was replaced before.
  void replaceLog(long nowNanos, ReplicaFailure damage) {
    if (logReplaced || !(listener.othersHoldData() || copy)) {
      // A file that could not be read counts as damaged, but may be intact.
      listener.onFailed(
          hasDiskFailed
              ? damage.asTransitory()
              : damage.withAdvice("no other replica has the data: restore a backup"));
      return;
    }
    logReplaced = true;
    if (ballots.origin() == null) {
      ballots.markLost();
    }
    if (copy) {
      noteMissingEntries(damage.reason() + "; the entries from there on may be missing");
    } else {
      noteLoss(damage.reason());
    }
    toLog(new LogInput.Close(), nowNanos);
  }

  private void salvage() {
    SalvagedLog salvagedLog =
        new SalvagedLog(
            disk, logConfig, identity, ballots.saved(), loadedPosition, this::onSalvaged);
    salvaged = salvagedLog;
    salvagedLog.begin();
  }

  private void onSalvaged(long nowNanos) {
    LogEnd end = Invariant.present(salvaged, "no log has been salvaged").end();
    recordPossibleLoss(nowNanos, end, _ -> damaged.setAside(this::onDamagedLogSetAside));
  }

  private void onDamagedLogSetAside(long nowNanos, DiskEvent.@Nullable Failed failure) {
    if (failure == null) {
      log = newLog();
      openLog(nowNanos);
    } else {
      failWrite("the files of a damaged log cannot be renamed: " + failure.reason());
    }
  }

  /// Marks these files as a copy that is opened only to read the state. If the copy's log is
  /// damaged, it is salvaged even if no peer has the lost entries.
  void markAsCopy() {
    copy = true;
  }

  /// Whether this is a copy whose log was damaged, so that entries may be missing.
  boolean isSalvagedCopy() {
    return copy && damaged.exists();
  }

  Log log() {
    return log;
  }

  /// Returns why the files are read-only, or null if they are writable. They are read-only if the
  /// disk was full at startup.
  @Nullable ReplicaFailure readOnly() {
    return readOnly;
  }

  BallotSlots ballots() {
    return ballots;
  }

  EntryTerms terms() {
    return terms;
  }

  /// Returns the problems to report in the status, separated by semicolons.
  ///
  /// @param logComplete whether Raft knows that the log has all entries that this node acknowledged
  String notes(boolean logComplete) {
    List<String> messages = new ArrayList<>(noteTexts());
    if (checkpointFailure != null) {
      messages.add(checkpointFailure.reason() + "; the log grows until a checkpoint succeeds");
    }
    if (!logComplete) {
      messages.add(
          "this replica does not vote until it knows what it has lost from its log or its ballot:"
              + " start the other voters"
              + (ballots.saved().lost()
                  ? ", and if they elect no leader, follow the procedure for a lost majority"
                  : ""));
    }
    if (!logComplete && damaged.exists()) {
      messages.add(damagedLogAdvice());
    }
    return String.join("; ", messages);
  }

  private List<String> noteTexts() {
    return notes.stream().map(Note::render).toList();
  }

  private String damagedLogAdvice() {
    String files = logConfig.directory() + "/*" + DamagedLog.SUFFIX;
    return "its damaged log is kept as "
        + files
        + ": if the store has no leader although all voters are running, acknowledged entries may"
        + " exist only in such files; restore a backup, or delete these files on all voters and"
        + " restart them to continue without those entries";
  }

  void toLog(LogInput input, long nowNanos) {
    steps.input(log, input);
    log.step(
        nowNanos,
        input,
        effect -> {
          if (effect instanceof LogEffect.Operation(long ticket, var operation)) {
            steps.effect(operation);
            operation.carryOut(logDisk, ticket);
          } else {
            logEvents.add(effect);
          }
        });
  }

  /// Records that the ballot is lost in a group that has other voters.
  void markBallotLost() {
    ballots.markLost();
    noteLoss(BALLOT_LOST);
  }

  /// Saves the group's number and first voters, on a replica that has not voted yet.
  ///
  /// @param next the callback to run once the write is durable. It receives the current time.
  void saveOrigin(long nowNanos, GroupOrigin origin, LongConsumer next) {
    afterBallotSaved = next;
    ballots.save(nowNanos, Ballot.NONE, origin);
  }

  /// Clears the suspect mark. Called once Raft has recovered every lost entry that any replica
  /// still has.
  ///
  /// @param remark a warning for the operator, or an empty string; see
  ///   [dev.dcore.kernel.internal.raft.RaftEffect.Whole]
  void onLogComplete(long nowNanos, String remark) {
    if (!remark.isEmpty()) {
      note(remark);
    }
    notes.replaceAll(Note::afterRecovery);
    logSuspect = false;
    if (damaged.exists()) {
      damaged.delete(this::onDamagedDeleted);
    } else {
      ballots.clearLogSuspect(nowNanos);
    }
  }

  /// Clears the suspect mark, but only after the damaged files are deleted. Otherwise leftover
  /// files could be attributed to a later loss.
  private void onDamagedDeleted(long nowNanos, DiskEvent.@Nullable Failed failure) {
    if (failure == null) {
      ballots.clearLogSuspect(nowNanos);
    }
  }

  void onWritten(ByteWrites writes) {
    checkpoints.onWritten(writes);
  }

  long deadlineNanos() {
    return logWakeNanos;
  }

  void onWoken(long nowNanos) {
    if (nowNanos >= logWakeNanos) {
      logWakeNanos = NEVER;
      toLog(new LogInput.Wake(), nowNanos);
    }
  }

  // ----------------------------------------------------------------------------------- checkpoints

  boolean checkpointsIdle() {
    return checkpoints.idle();
  }

  /// Returns the number of checkpoints completed since startup.
  long checkpointsCompleted() {
    return checkpointsCompleted;
  }

  /// The last index in the newest intact checkpoint, or 0.
  long newestCheckpoint() {
    return checkpoints.newestIndex();
  }

  /// Why the last checkpoint failed; null if it succeeded.
  @Nullable ReplicaFailure checkpointFailure() {
    return checkpointFailure;
  }

  /// The failure of the last checkpoint if several have failed in a row; otherwise null.
  @Nullable ReplicaFailure repeatedCheckpointFailure() {
    return pace.keepsFailing() ? checkpointFailure : null;
  }

  /// Returns whether a write to the backend would block the event loop. That is the case while the
  /// backend's write buffer is full and a checkpoint is still flushing it.
  boolean isBackendStalled() {
    return backendCongested && !checkpoints.idle();
  }

  long compactableIndex() {
    return compactableIndex;
  }

  /// Called when a snapshot has replaced the state. The existing checkpoints hold the old state, so
  /// the log must not be compacted until new checkpoints have been written.
  void onStateReplaced() {
    compactableIndex = 0;
    checkpoints.onReplaced();
  }

  /// Begins a checkpoint if enough was logged, or if the backend needs a flush.
  void checkpointIfDue(long nowNanos, GroupState state) {
    OrderedBytes backend = state.backend();
    // A durable backend flushes only what is new, so the size of its state does not matter.
    if (!backend.durable()) {
      pace.onStateSize(state.bytes());
      pace.onHistorySize(state.historyBytes(), state.freeBytes());
    }
    backendCongested = backend.congested();
    if ((pace.isDue() || backendCongested) && checkpoints.idle()) {
      beginCheckpoint(nowNanos, state);
    }
  }

  void beginCheckpoint(long nowNanos, GroupState state) {
    pace.onBegun();
    waiters.onBegin();
    toCheckpoints(nowNanos, new CheckpointInput.Begin(state.snapshot(), state.position()));
  }

  /// Requests checkpoints, and calls `answer` when they are complete.
  ///
  /// @param count how many checkpoints to wait for. A checkpoint that is already in progress does
  ///   not count.
  void checkpoint(long nowNanos, GroupState state, int count, Consumer<GroupAnswer> answer) {
    if (state.position() == 0) {
      answer.accept(GroupAnswer.rejected("the store is empty"));
      return;
    }
    waiters.add(answer, count);
    if (checkpoints.idle()) {
      beginCheckpoint(nowNanos, state);
    }
  }

  void failWaiters(String reason) {
    waiters.fail(reason);
  }

  /// Returns the status of the checkpoints and the log.
  StoreAnswer.Status status(GroupState state, @Nullable ReplicaFailure stopped) {
    return new StoreAnswer.Status(
        state.position(),
        state.keys(),
        state.bytes(),
        checkpoints.newest(),
        checkpoints.newestIndex(),
        log.firstIndex(GroupLog.STREAM),
        log.lastIndex(GroupLog.STREAM),
        ReplicaFailure.textOf(stopped),
        noteTexts());
  }

  /// Removes the entries before this index from the log. The entry at the index is kept, because
  /// Raft still needs its term.
  ///
  /// @return false if the log is busy. [Listener#onCompactable] is then called again after the
  ///   log's next sync.
  boolean compactBefore(long nowNanos, long index) {
    Invariant.check(index <= compactableIndex, "every checkpoint must hold the compacted entries");
    int stream = GroupLog.STREAM;
    compactionPending = !log.acceptsTruncation(stream);
    if (compactionPending) {
      return false;
    }
    if (index - 1 >= log.firstIndex(stream)) {
      toLog(new LogInput.TruncatePrefix(stream, index - 1), nowNanos);
      terms.dropBefore(index);
    }
    return true;
  }

  private void openCheckpoints(long nowNanos) {
    toCheckpoints(nowNanos, new CheckpointInput.Open(identity.high(), identity.low()));
  }

  private void toCheckpoints(long nowNanos, CheckpointInput input) {
    checkpoints.step(
        nowNanos,
        input,
        effect -> {
          if (effect instanceof CheckpointEffect.Operation(long ticket, var operation)) {
            operation.carryOut(checkpointDisk, ticket);
          } else {
            checkpointEvents.add(effect);
          }
        });
  }

  // ---------------------------------------------------------------------------------------- events

  /// Records whether a disk operation failed for lack of space. Call it before dispatching each
  /// completion. The log, the checkpoints and the ballot report failures only as text, so
  /// [#writeFailure] uses this flag to classify them.
  void onCompletion(DiskEvent event) {
    outOfSpace = event instanceof DiskEvent.Failed failed && failed.full();
    hasDiskFailed |= event instanceof DiskEvent.Failed;
  }

  /// Handles one pending event of the log, the checkpoints or the loader.
  ///
  /// @return whether there was one
  boolean handleNextEvent(long nowNanos) {
    LogEffect logEvent = logEvents.pollFirst();
    if (logEvent != null) {
      onLog(nowNanos, logEvent);
      return true;
    }
    CheckpointEffect checkpoint = checkpointEvents.pollFirst();
    if (checkpoint != null) {
      onCheckpoint(nowNanos, checkpoint);
      return true;
    }
    EntryLoader activeLoader = loader;
    if (activeLoader != null && activeLoader.ended()) {
      loader = null;
      ReplicaFailure failure = activeLoader.failure();
      if (failure == null) {
        listener.onLogRead(nowNanos, activeLoader.entries(), logSuspect);
      } else if (activeLoader.readFailed()) {
        listener.onFailed(failure.asTransitory());
      } else {
        replaceLog(nowNanos, failure);
      }
      return true;
    }
    return false;
  }

  private void onLog(long nowNanos, LogEffect effect) {
    switch (effect) {
      case LogEffect.Operation _ -> Invariant.check(false, "disk operations must not be queued");
      case LogEffect.WakeAt(long nanos) -> logWakeNanos = nanos;
      case LogEffect.Opened(Recovered found) -> onLogOpened(nowNanos, found);
      case LogEffect.Acknowledged(long through) -> {
        steps.effect(effect, "GroupLog.onAcknowledged");
        if (compactionPending) {
          listener.onCompactable(nowNanos, compactableIndex);
        }
        listener.onAcknowledged(nowNanos, through);
      }
      case LogEffect.Corrupt(String file, long offset, long sequence, String reason) ->
          replaceLog(nowNanos, EntryLoader.damage(file, offset, sequence, reason));
      case LogEffect.Refused(String reason) when hasDiskFailed ->
          failWrite("the log cannot be opened (" + reason + ")");
      case LogEffect.Refused(String reason) -> fail(reason);
      case LogEffect.Full(long _, String reason) ->
          listener.onFailed(ReplicaFailure.diskFull(reason).asTransitory());
      case LogEffect.Poisoned(long _, String reason) ->
          failWrite("the disk failed (" + reason + ")");
      case LogEffect.Closed _ -> salvage();
      case LogEffect.Inspected(Inspection found) -> onInspected(nowNanos, found);
    }
  }

  /// Handles a log that may have lost entries, before it is opened. If a ballot exists but the log
  /// does not, the log was lost. Unless other nodes have the data, the replica then stops without
  /// creating a new log, because the next start would mistake an empty log for a complete one.
  private void onInspected(long nowNanos, Inspection found) {
    if (logReplaced) {
      openLog(nowNanos);
      return;
    }
    boolean missing = found.segments().isEmpty() && !ballots.saved().equals(Ballot.NONE);
    if (missing && !listener.othersHoldData()) {
      fail(
          "the log in "
              + logConfig.directory()
              + " is missing, and no other replica has the data: put it back if it was moved away,"
              + " or restore a backup");
    } else {
      recordPossibleLoss(nowNanos, null, this::openLog);
    }
  }

  private void onLogOpened(long nowNanos, Recovered found) {
    Invariant.check(loader == null, "the log is already being read");
    for (Recovered.Truncated tail : found.truncated()) {
      note(
          tail.file()
              + " ended at byte "
              + tail.offset()
              + " with data that was not known to be synced, which was removed: "
              + tail.reason());
    }
    // A node creates its log before it saves its first ballot. So if a ballot exists but the log
    // had to be created just now, the old log was lost. A node without a ballot has acknowledged no
    // entries, and so has lost nothing.
    if (!ballots.saved().equals(Ballot.NONE)) {
      if (found.anew() && !logReplaced) {
        noteLoss("the log was missing, including the entries that this replica had acknowledged");
      }
      logSuspect |= found.anew() || log.doubtful();
    }
    if (!found.readOnly().isEmpty()) {
      ReplicaFailure full = ReplicaFailure.diskFull(found.readOnly()).asTransitory();
      readOnly = full;
      // Stop if there are other voters. A read-only log omits the entries that it cannot sync, and
      // peers may rely on this replica having them.
      if (listener.othersHoldData()) {
        listener.onFailed(full);
        return;
      }
    }
    EntryLoader newLoader =
        new EntryLoader(disk, log, terms, loadedPosition, keptBytesMax, listener::onOtherRecord);
    loader = newLoader;
    newLoader.readNext(nowNanos);
  }

  private void onCheckpoint(long nowNanos, CheckpointEffect effect) {
    switch (effect) {
      case CheckpointEffect.Operation _ ->
          Invariant.check(false, "disk operations must not be queued");
      case CheckpointEffect.Loaded found -> {
        for (CheckpointEffect.Damage damage : found.damages()) {
          note(damage + "; an earlier checkpoint and the log are used instead");
        }
        loadedPosition = found.position();
        listener.onStateLoaded(found.index());
        openLog(nowNanos);
      }
      case CheckpointEffect.Unlisted unlisted -> failWrite(unlisted.sentence());
      case CheckpointEffect.Completed done -> {
        checkpointsCompleted++;
        checkpointFailure = null;
        pace.onEnded(true);
        compactableIndex = done.droppable();
        listener.trace(
            new GroupTrace.Checkpointed(done.ordinal(), done.position(), done.droppable()));
        listener.onCompactable(nowNanos, compactableIndex);
        if (waiters.onCompleted(done)) {
          listener.onCheckpointWanted(nowNanos);
        }
        listener.onAcknowledged(nowNanos, log.acknowledged());
      }
      case CheckpointEffect.Failed(long _, String reason) -> {
        listener.trace(new GroupTrace.Noted("a checkpoint failed: " + reason));
        failWaiters("the checkpoint failed: " + reason);
        String failed = "its last checkpoint failed (" + reason + ")";
        checkpointFailure = writeFailure(failed);
        pace.onEnded(false);
        if (pace.isStuck()) {
          failWrite(failed + ", and its log has reached its maximum size");
        }
        listener.onAcknowledged(nowNanos, log.acknowledged());
      }
    }
  }

  /// Describes a failure that the latest disk completion has caused.
  private ReplicaFailure writeFailure(String reason) {
    return outOfSpace ? ReplicaFailure.diskFull(reason) : ReplicaFailure.of(reason);
  }

  private void failWrite(String reason) {
    listener.onFailed(writeFailure(reason).asTransitory());
  }

  private void fail(String reason) {
    listener.onFailed(ReplicaFailure.of(reason));
  }

  /// Adds a note to the status and logs it, unless it is already there.
  void note(String text) {
    add(new Note(text, false));
  }

  /// Notes an unrecoverable loss in a copy of the files or of the state.
  void noteMissingEntries(String text) {
    lossNoted = true;
    note(text);
  }

  boolean hasFailed() {
    return hasDiskFailed;
  }

  boolean hasNotedLoss() {
    return lossNoted;
  }

  private void noteLoss(String text) {
    lossNoted = true;
    add(new Note(text, true));
  }

  private void add(Note note) {
    if (!notes.contains(note)) {
      notes.add(note);
      warn(note.render());
    }
  }

  /// Removes a note that no longer holds.
  void retract(String text) {
    notes.remove(new Note(text, false));
  }

  /// Logs a warning without adding it to the replica's status.
  void warn(String warning) {
    listener.trace(new GroupTrace.Noted(warning));
  }

  private final class BallotListener implements BallotSlots.Listener {
    @Override
    public void onLoaded(long nowNanos, Ballot ballot, boolean wasSuspect) {
      logSuspect = wasSuspect;
      if (wasSuspect) {
        damaged.find((now, _) -> openCheckpoints(now));
      } else {
        openCheckpoints(nowNanos);
      }
    }

    @Override
    public void onSaved(long nowNanos, Ballot ballot) {
      LongConsumer next = afterBallotSaved;
      afterBallotSaved = null;
      if (next == null) {
        listener.onBallotSaved(nowNanos, ballot);
      } else {
        next.accept(nowNanos);
      }
    }

    @Override
    public void onFailed(String reason) {
      failWrite("the term and the vote cannot be saved: " + reason);
    }
  }
}
