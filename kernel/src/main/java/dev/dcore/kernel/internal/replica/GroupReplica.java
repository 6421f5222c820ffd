package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.kernel.internal.base.TimerQueue;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.GroupRequest;
import dev.dcore.kernel.internal.ports.StoreAnswer;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.DroppedMessages;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.kernel.internal.raft.RaftMessage;
import dev.dcore.kernel.internal.raft.RaftTimer;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.SnapshotInstaller.Progress;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.storage.SharedDisk;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.persistence.Disk;
import dev.dcore.kernel.persistence.DiskEvent;
import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One replica of a Raft group. It routes each input to Raft or to one of the components below,
/// carries out Raft's effects, and is the only class that changes the [ReplicaPhase]. Confined to
/// the node's event loop.
///
/// ```text
/// responsibility                 components
/// recover from disk              Recovery, GroupDisk
/// serve requests                 RequestServer, GroupProposer, GroupCallers
/// write the log, send messages   GroupLog
/// apply committed entries        EntryApplier, GroupState
/// catch up a follower            CatchUpReader, SnapshotServer; SnapshotInstaller on the follower
/// join a restored group          Succession
/// ```
///
/// The package's documentation traces a write, a snapshot and a bootstrap through these components.
///
/// A *ballot* is Raft's persistent term and vote. A restore from backup creates a new Raft group,
/// and a replica that was left behind in the old group is *superseded*.
///
/// Invariants: messages and timers reach Raft only while the replica is running and not superseded.
/// After a stop, none of Raft's effects writes to the disk, and every waiting caller is answered.
public final class GroupReplica {
  private static final long NEVER = Long.MAX_VALUE;

  /// Receives the replica's outputs.
  public interface Outputs {
    void send(NodeId to, RaftMessage message);

    void trace(TraceEvent event);

    void roleChanged(RaftEffect.RoleChanged role);

    /// Returns a node's current tags, for the quorum policy.
    default Metadata tagsOf(NodeId node) {
      return Metadata.EMPTY;
    }

    /// Returns the wall-clock time in milliseconds since 1970, or 0 without such a clock.
    default long wallMillis() {
      return 0;
    }

    /// Called when the node must halt, because the state machine has failed on an entry, or because
    /// the node's options do not match its data directory. All waiting callers have been answered.
    void failed(String reason);
  }

  private final Outputs outputs;
  private final Steps steps;
  private final RaftDriver driver;
  private final GroupIdentity identity;
  private final DroppedMessages dropped = new DroppedMessages();

  private final SharedDisk sharedDisk;
  private final GroupDisk disk;
  private final GroupLog log;

  /// Saves the last applied index, so that a restarted replica can apply its log up to there
  /// without waiting for a leader.
  private final CommitHint hint;

  private final DiskWatchdog watchdog;
  private final Recovery recovery;

  private final GroupState state;
  private final EntryApplier applier;

  private final RequestServer requests;
  private final GroupProposer proposer;
  private final GroupCallers callers;

  private final CatchUpReader catchUp;
  private final SnapshotServer snapshots;
  private final SnapshotInstaller installer;
  private final Succession succession;

  private ReplicaPhase phase = new ReplicaPhase.Opening();

  /// A fatal failure that has not been reported to [Outputs#failed] yet. The report is delayed
  /// until all waiting callers have been answered.
  private @Nullable ReplicaFailure unreportedFailure;

  /// Creates a replica, which does nothing until it is opened.
  ///
  /// @param bytes the storage backend for the state machine's data
  /// @param self this node's id
  /// @param config the group's settings. They list no voters if this is a node's local,
  ///   unreplicated store
  public GroupReplica(
      Disk disk,
      OrderedBytes bytes,
      StateMachine machine,
      NodeId self,
      String cluster,
      GroupConfig config,
      Choices choices,
      Outputs outputs,
      Steps steps) {
    this.outputs = outputs;
    this.steps = steps;
    CheckpointPace pace = new CheckpointPace(config.checkpointBytes(), choices);
    this.sharedDisk = new SharedDisk(disk);
    GroupDisk files =
        new GroupDisk(sharedDisk, bytes, self, cluster, config, pace, new DiskListener(), steps);
    this.disk = files;
    this.state = new GroupState(bytes, machine, config.state(), files::onWritten);
    Abilities abilities =
        new Abilities(machine.version(), machine.heldBytesMax(), machine.features());
    Function<Choices, Raft> newRaft =
        raftChoices -> {
          Raft raft = new Raft(self, abilities, config.raft(), raftChoices, outputs::tagsOf);
          raft.requireFeatures(() -> machine.featuresInUse(reader()));
          return raft;
        };
    this.driver =
        new RaftDriver(newRaft, choices, steps, new EffectQueue<>(this::onEffect, this::advance));
    this.identity = new GroupIdentity(self, files.ballots());
    this.log = new GroupLog(pace, files::log, files::toLog, outputs::send);
    this.catchUp =
        new CatchUpReader(
            sharedDisk, files::log, files.terms(), (read, now) -> driver.step(now, read));
    this.callers = new GroupCallers(self, machine.companion(), state.replicated());
    // A standalone store has no other replica whose version it would have to wait for.
    int versionRequired = config.voters().isEmpty() ? machine.version() : machine.versionRequired();
    this.proposer = new GroupProposer(driver, state.replicated(), callers, versionRequired);
    this.hint = new CommitHint(sharedDisk);
    this.watchdog = new DiskWatchdog(config.raft());
    this.snapshots = new SnapshotServer(choices);
    this.installer =
        new SnapshotInstaller(
            files, state, new StagedSnapshot(sharedDisk, bytes, machine.heldBytesMax(), choices));
    this.applier =
        new EntryApplier(driver, state, callers, hint, this::isApplyPaused, outputs::trace);
    this.recovery = new Recovery(self, config, files, state, identity, callers::onStateReplaced);
    this.succession =
        new Succession(
            self,
            recovery.configuredVoters(),
            new GroupSwitch(),
            driver,
            identity,
            files,
            state,
            installer);
    this.requests =
        new RequestServer(
            () -> phase, driver, state, files, identity, callers, applier, installer, succession);
  }

  // ---------------------------------------------------------------------------------------- inputs

  /// Begins to recover the replica's files. Call one of the `open` methods once.
  public void open(long nowNanos) {
    hint.load(disk::open);
    driver.drain(nowNanos);
  }

  /// Opens the replica after a restore from backup. If this is the first start with the restored
  /// state, the log begins at the index and term of `restoredEra`.
  public void open(long nowNanos, Era restoredEra) {
    recovery.setEra(restoredEra);
    open(nowNanos);
  }

  /// Opens a copy of a replica's files, only to read its state. The intact part of a damaged log is
  /// used, even if no other replica has the rest.
  public void openCopy(long nowNanos) {
    disk.markAsCopy();
    open(nowNanos);
  }

  /// Serves a request.
  ///
  /// @param answer called once, in this step or later
  public void request(long nowNanos, GroupRequest request, Consumer<GroupAnswer> answer) {
    requests.request(nowNanos, request, answer);
  }

  /// Reports the status of the files, once the replica is open.
  ///
  /// @param answer called once
  public void askFiles(Consumer<StoreAnswer> answer) {
    requests.askFiles(answer);
  }

  /// Handles a Raft message. A message that arrives before the replica is open is dropped.
  ///
  /// @param senderGroup the number that identifies the sender's Raft group
  public void received(long nowNanos, NodeId from, long senderGroup, RaftMessage message) {
    if (!phase.hasOpened() || identity.accepts(from, senderGroup, message)) {
      stepIfActive(nowNanos, new RaftInput.Received(from, message));
    } else if (senderGroup != GroupOrigin.UNKNOWN) {
      drop(from, DroppedMessages.Reason.OTHER_GROUP);
    }
  }

  /// Records that a message from the given peer was dropped.
  public void drop(NodeId from, DroppedMessages.Reason reason) {
    RaftTrace.Dropped event = dropped.count(from, reason);
    if (event != null) {
      outputs.trace(event);
    }
    if (reason == DroppedMessages.Reason.OTHER_GROUP) {
      succession.onForeignMessage(from);
    }
  }

  /// Tells Raft that the connection to the peer broke, so messages that were sent to it may be
  /// lost.
  public void disconnected(long nowNanos, NodeId peer) {
    stepIfActive(nowNanos, new RaftInput.Disconnected(peer));
  }

  /// Tells Raft that the peer's process has ended.
  public void gone(long nowNanos, NodeId peer) {
    stepIfActive(nowNanos, new RaftInput.Gone(peer));
  }

  /// Tells Raft that the leader has refused a connection and has probably exited. This starts an
  /// election at once; see [RaftInput.Exited].
  public void exited(long nowNanos, NodeId leader) {
    stepIfActive(nowNanos, new RaftInput.Exited(leader));
  }

  /// Handles the completion of a disk operation.
  public void onDisk(long nowNanos, DiskEvent event) {
    driver.setTime(nowNanos);
    disk.onCompletion(event);
    sharedDisk.completed(nowNanos, event);
    driver.drain(nowNanos);
  }

  /// The time at which [#onWoken] is next needed, or `Long.MAX_VALUE`.
  public long deadlineNanos() {
    if (phase.isStopped()) {
      return NEVER;
    }
    long nowNanos = driver.nowNanos();
    long next = Math.min(driver.timers().nextDeadlineNanos(), disk.deadlineNanos());
    next = Math.min(next, Math.min(installer.deadlineNanos(), callers.deadlineNanos()));
    next = Math.min(next, Math.max(nowNanos, hint.deadlineNanos()));
    return applier.hasWork() || proposer.needsTurn() ? Math.min(next, nowNanos) : next;
  }

  /// Fires the timers that are due. If committed entries are waiting to be applied, also applies
  /// the next batch of them.
  public void onWoken(long nowNanos) {
    disk.onWoken(nowNanos);
    TimerQueue<RaftTimer> timers = driver.timers();
    for (var due = timers.poll(nowNanos); due != null; due = timers.poll(nowNanos)) {
      stepIfActive(nowNanos, new RaftInput.TimerFired(due.key()));
      if (due.key() == RaftTimer.HEARTBEAT) {
        handOverIfDiskLags(nowNanos);
      }
    }
    if (!phase.isStopped()) {
      proposer.onWoken(nowNanos, outputs.wallMillis());
    }
    hint.writeIfDue(nowNanos);
    if (applier.hasWork()) {
      applyBatch(nowNanos);
    }
    driver.drain(nowNanos);
  }

  private void handOverIfDiskLags(long nowNanos) {
    Raft raft = driver.raft();
    if (raft.leads()
        && watchdog.onHeartbeat(
            raft.term(), raft.lastIndex(), raft.majorityIndex(), raft.durable())) {
      disk.note(
          "the disk fell more than the election timeout behind the other voters, so this node gave"
              + " up the leadership: check whether the disk is overloaded or failing");
      // NONE lets Raft choose the most up-to-date voter.
      stepIfActive(nowNanos, new RaftInput.Transfer(NodeId.NONE));
    }
  }

  /// Called at the end of each iteration of the event loop. Proposes all writes that arrived during
  /// the iteration as one batch.
  public void onTurnEnded(long nowNanos) {
    requests.onTurnEnded();
    proposer.onTurnEnded(nowNanos, phase);
  }

  private void stepIfActive(long nowNanos, RaftInput input) {
    if (phase instanceof ReplicaPhase.Running && !succession.isSuperseded()) {
      driver.step(nowNanos, input);
    }
    driver.drain(nowNanos);
  }

  // --------------------------------------------------------------------------------------- queries

  /// The group's number, which outgoing messages carry.
  public long group() {
    return identity.group();
  }

  /// The voters, including the incoming ones of a joint configuration.
  public List<NodeId> voters() {
    return driver.raft().configuration().all();
  }

  /// Whether the latest change of the voters is complete and committed.
  public boolean hasSettledVoters() {
    return driver.raft().isSettled();
  }

  /// Returns how many bytes have been sent to each node that is receiving a snapshot; see
  /// [Raft#transfers].
  public Map<NodeId, Long> transfers() {
    return driver.raft().transfers();
  }

  /// Returns how full the tables of watches are.
  public List<Occupancy> occupancy() {
    return callers.occupancy();
  }

  /// A reader of the state machine's keys, valid until the next entry is applied.
  public StateReader reader() {
    return state.replicated().reader();
  }

  /// Returns the size of the state, including old versions of keys. Returns `Long.MAX_VALUE` while
  /// the state is being loaded.
  public long stateBytes() {
    return requests.isStateReadable() ? state.heldBytes() + state.historyBytes() : Long.MAX_VALUE;
  }

  /// Returns whether the state may lack acknowledged writes. It is meant for a replica that was
  /// opened with [#openCopy].
  public boolean mayLackWrites() {
    return disk.hasNotedLoss() || phase.isStopped();
  }

  /// Returns the era of the replica's state, or null unless the replica is running and serves that
  /// state.
  public @Nullable StoreEra servedEra() {
    StoreEra era = phase.isStopped() ? null : succession.latestEra();
    return era != null && era.held() ? era : null;
  }

  Succession succession() {
    return succession;
  }

  // ------------------------------------------------------------------------------------- reopening

  @Nullable ReplicaFailure failure() {
    return phase.failure();
  }

  boolean hasOpened() {
    return phase.hasOpened();
  }

  /// The index of the last applied entry, or 0 while the state cannot be read.
  long position() {
    return requests.isStateReadable() ? state.position() : 0;
  }

  boolean hasDurableBackend() {
    return state.backend().durable();
  }

  boolean hasPartialDurableState() {
    return hasDurableBackend() && installer.isLoading();
  }

  /// Stops a replica that is opening, after a disk error that it must not take for damage.
  void abandon(long nowNanos, String reason) {
    stop(ReplicaFailure.of(reason).asTransitory());
    driver.drain(nowNanos);
  }

  /// Takes the place of a replica of the same files that has stopped.
  void succeed(GroupReplica stopped) {
    stopped.snapshots.release();
    callers.numberWatchesAfter(stopped.callers);
  }

  // -------------------------------------------------------------------------------- Raft's effects

  private void onEffect(RaftEffect effect) {
    if (phase.isStopped()) {
      onEffectAfterStop(effect);
      return;
    }
    if (succession.isSuperseded()
        && (effect instanceof RaftEffect.Send || effect instanceof RaftEffect.SaveBallot)) {
      return;
    }
    long nowNanos = driver.nowNanos();
    steps.effect(effect);
    switch (effect) {
      case RaftEffect.Send(NodeId to, RaftMessage.AskChunk request) ->
          installer.whenReadyForChunk(() -> log.send(to, request));
      case RaftEffect.Send(NodeId to, RaftMessage message) -> log.send(to, message);
      case RaftEffect.SaveBallot(Ballot ballot) -> {
        Invariant.check(phase.hasOpened(), "a replica must not vote before it has opened");
        log.onBallotRequested();
        identity.saveBallot(nowNanos, ballot);
      }
      case RaftEffect.Append(Entry entry) -> {
        Invariant.check(phase.hasOpened(), "a replica must not append before it has opened");
        disk.terms().put(entry.index(), entry.term());
        log.append(nowNanos, entry);
      }
      case RaftEffect.TruncateFrom(long index) -> log.truncateFrom(nowNanos, index);
      case RaftEffect.SetTimer(RaftTimer timer, long deadline) ->
          driver.timers().set(timer, deadline);
      case RaftEffect.CancelTimer(RaftTimer timer) -> driver.timers().cancel(timer);
      case RaftEffect.Committed(long through) -> onCommitted(nowNanos, through);
      case RaftEffect.Answer answer ->
          callers.onAnswer(answer, installer.isLoading() ? 0 : state.position());
      case RaftEffect.RoleChanged role -> {
        callers.onRole(nowNanos, role.role() == Role.LEADER);
        outputs.roleChanged(role);
      }
      case RaftEffect.ReadLog read -> catchUp.read(nowNanos, read);
      case RaftEffect.TakeSnapshot _ -> {
        snapshots.serve(state.snapshot());
        driver.step(nowNanos, new RaftInput.SnapshotTaken(state.position()));
      }
      case RaftEffect.ReadChunk(NodeId to, RaftMessage.AskChunk request) ->
          onReadChunk(nowNanos, to, request);
      case RaftEffect.ReleaseSnapshot _ -> snapshots.release();
      case RaftEffect.Stage(byte[] content, boolean first) -> {
        if (!installer.stage(content, first)) {
          driver.step(nowNanos, new RaftInput.NotStaged());
        }
      }
      case RaftEffect.Unstage _ -> installer.drop();
      case RaftEffect.Install(Boundary boundary) -> onInstall(boundary);
      case RaftEffect.Whole(String remark) -> disk.onLogComplete(nowNanos, remark);
      case RaftEffect.Trace(var event) -> outputs.trace(event);
    }
  }

  /// A stopped replica only answers its callers and hands over its leadership.
  private void onEffectAfterStop(RaftEffect effect) {
    if (effect instanceof RaftEffect.Answer answer) {
      callers.onAnswer(answer, 0);
    } else if (effect instanceof RaftEffect.RoleChanged role) {
      outputs.roleChanged(role);
    } else if (effect instanceof RaftEffect.Send(NodeId to, RaftMessage.TimeoutNow transfer)) {
      outputs.send(to, transfer);
    } else if (effect instanceof RaftEffect.Trace(var event)) {
      outputs.trace(event);
    }
  }

  /// Takes one step of the background work. Runs whenever Raft has no more effects.
  ///
  /// @return whether there was any work
  private boolean advance() {
    long nowNanos = driver.nowNanos();
    return log.endBatch(nowNanos)
        || disk.handleNextEvent(nowNanos)
        || advanceInstall(nowNanos)
        || reportFatalFailure();
  }

  // -------------------------------------------------------------------------------------- applying

  private void onCommitted(long nowNanos, long through) {
    if (applier.onCommitted(through)) {
      // Let the disk write the later entries while these are applied.
      if (through < driver.raft().lastIndex()) {
        var _ = log.endBatch(nowNanos);
      }
      applyBatch(nowNanos);
    }
  }

  private boolean isApplyPaused() {
    return phase.isStopped() || installer.isLoading() || disk.isBackendStalled();
  }

  private void applyBatch(long nowNanos) {
    Invariant.check(
        phase instanceof ReplicaPhase.Running, "only a running replica applies entries");
    Invariant.check(!installer.isLoading(), "cannot apply entries while a snapshot is loading");
    ReplicaFailure failure = applier.applyBatch(nowNanos, identity.group());
    if (failure != null) {
      stop(failure);
    }
    if (phase.isStopped()) {
      return;
    }
    // Report the applied index to Raft, and drop the entries that it no longer needs in memory.
    driver.compact(nowNanos, driver.raft().carriedOut(state.position()));
    if (!succession.isSuperseded()) {
      identity.saveVotersIfChanged(nowNanos, driver.raft());
    }
    proposer.onBatchApplied(nowNanos);
    callers.serveReads(state.position());
    callers.serveWatches();
    disk.checkpointIfDue(nowNanos, state);
  }

  // ------------------------------------------------------------------------------------- snapshots

  private void onReadChunk(long nowNanos, NodeId to, RaftMessage.AskChunk request) {
    RaftMessage.Chunk chunk = snapshots.read(driver.raft().term(), request);
    if (chunk == null) {
      return;
    }
    if (SnapshotServer.fits(chunk)) {
      driver.step(nowNanos, new RaftInput.ChunkRead(to, chunk));
    } else {
      disk.note(
          "a key in the store is too large to send, so replicas that need a snapshot cannot catch"
              + " up: replace it with a shorter key");
    }
  }

  private void onInstall(Boundary boundary) {
    installer.beginLoading(boundary);
    if (installer.isLoading()) {
      callers.onReplacing();
    }
  }

  private boolean advanceInstall(long nowNanos) {
    if (phase.isStopped()) {
      return false;
    }
    Progress progress = installer.advance(nowNanos);
    switch (progress) {
      case Progress.Idle _, Progress.Advanced _ -> {
        // If checkpoints keep failing while the replica is opening or taking over, stop it. It
        // cannot finish either without a checkpoint.
        boolean needsCheckpoint = !phase.hasOpened() || succession.isBeginning();
        ReplicaFailure failure = needsCheckpoint ? disk.repeatedCheckpointFailure() : null;
        if (failure == null) {
          return progress instanceof Progress.Advanced;
        }
        stop(failure.asTransitory());
      }
      case Progress.Rejected _ -> {
        callers.onOpen();
        driver.step(nowNanos, new RaftInput.NotStaged());
      }
      case Progress.Loaded(Boundary boundary) -> {
        callers.onStateReplaced();
        callers.onOpen();
        log.onReplaced();
        installer.persist(boundary, null);
      }
      case Progress.Installed(Boundary boundary) -> onInstalled(nowNanos, boundary);
      case Progress.Failed(ReplicaFailure failure) -> stop(failure);
    }
    return true;
  }

  private void onInstalled(long nowNanos, Boundary boundary) {
    if (succession.isBeginning()) {
      succession.onInstalled(nowNanos);
      disk.ballots().saveVoters(nowNanos, boundary.configuration().voters());
      restartRaft(nowNanos, boundary);
    } else if (phase.hasOpened()) {
      driver.step(nowNanos, new RaftInput.Installed(boundary));
      succession.onInstalled(nowNanos);
    } else {
      start(nowNanos, boundary, List.of());
    }
    callers.serveReads(state.position());
  }

  // ------------------------------------------------------------------------- starting and stopping

  private void onRecoveryStep(long nowNanos, Recovery.Next next) {
    switch (next) {
      case Recovery.Next.Start(Boundary boundary, List<Entry> entries) ->
          start(nowNanos, boundary, entries);
      case Recovery.Next.Install(Boundary boundary) -> persistOrOpenReadOnly(boundary);
      case Recovery.Next.InstallFirst(Boundary boundary, GroupOrigin origin) ->
          installer.persist(boundary, origin);
      case Recovery.Next.Wait _ -> {}
      case Recovery.Next.Fail(ReplicaFailure failure) -> stop(failure);
    }
  }

  /// Makes the recovered state durable. If the disk is full, stops the replica instead, but keeps
  /// the state available for local reads.
  private void persistOrOpenReadOnly(Boundary boundary) {
    ReplicaFailure diskFull = disk.readOnly();
    if (diskFull == null) {
      installer.persist(boundary, null);
    } else {
      phase = phase.opened();
      callers.onOpen();
      stop(diskFull);
    }
  }

  private void start(long nowNanos, Boundary boundary, List<Entry> entries) {
    Invariant.check(!phase.hasOpened(), "a replica must open only once");
    phase = phase.opened();
    succession.onOpened(nowNanos);
    if (succession.isReceiving()) {
      startWithoutLog(nowNanos, emptyBoundary());
    } else {
      startFromLog(nowNanos, boundary, entries);
    }
    if (succession.isSuperseded()) {
      disk.warn(ReplicaFailure.textOf(succession.obstacle()));
      driver.step(nowNanos, new RaftInput.Stop());
    }
    // Retry the deferred requests only now, because some of them need Raft's log.
    callers.onOpen();
    ReplicaFailure diskFull = disk.readOnly();
    if (diskFull != null) {
      stop(diskFull);
    }
  }

  private void startFromLog(long nowNanos, Boundary boundary, List<Entry> entries) {
    Ballot ballot = identity.loadBallot();
    long applied = state.position();
    Invariant.check(
        boundary.index() <= applied && applied <= boundary.index() + entries.size(),
        "the log must continue the state");
    applier.onRecovered(boundary, entries, identity.group());
    outputs.trace(new GroupTrace.Opened(applied, boundary.index(), entries.size(), ballot.term()));
    log.onRecovered(entries, applied);
    driver.raft().recallVoters(disk.ballots().latestVoters());
    driver.step(
        nowNanos,
        new RaftInput.Start(
            ballot, boundary, entries, applied, recovery.isLogSuspect(), disk.setAside(boundary)));
    driver.recallCommit(nowNanos, applier.hintedIndex());
  }

  /// Returns the start of an empty log, so that the leader of a restored group sends its snapshot.
  private Boundary emptyBoundary() {
    return new Boundary(0, 0, Configuration.of(disk.ballots().latestVoters()));
  }

  private void startWithoutLog(long nowNanos, Boundary boundary) {
    driver.step(
        nowNanos,
        new RaftInput.Start(
            identity.loadBallot(), boundary, List.of(), boundary.index(), false, null));
  }

  /// Replaces Raft with an instance for the group that the saved ballot names.
  private void restartRaft(long nowNanos, Boundary boundary) {
    Invariant.check(phase.hasOpened(), "only an open replica changes its group");
    identity.setOrigin(
        Invariant.present(disk.ballots().origin(), "the ballot must name the new group"));
    log.stop();
    log.onReplaced();
    log.onBallotSaved(disk.ballots().saved(), disk.ballots().saved());
    applier.reset();
    driver.reset(identity.group());
    startWithoutLog(nowNanos, boundary);
  }

  /// Stops the replica: fails all waiting callers, and makes Raft step down. If the replica has
  /// already stopped, the original reason is kept.
  private void stop(ReplicaFailure failure) {
    if (failure.fatal()) {
      unreportedFailure = failure;
    }
    if (phase.isStopped()) {
      return;
    }
    // A file that could not be read looks damaged or missing, but may be intact.
    boolean mayPass = !phase.hasOpened() && disk.hasFailed() && !failure.fatal();
    ReplicaFailure stopCause =
        (mayPass ? failure.asTransitory() : failure).prefixed("the replica has stopped: ");
    phase = new ReplicaPhase.Stopped(stopCause, phase.hasOpened());
    outputs.trace(new GroupTrace.Stopped(failure.reason()));
    log.stop();
    if (phase.hasOpened()) {
      applier.applyRecovered();
    }
    callers.stop(new ClientReply.Stopped(stopCause.code(), stopCause.reason(), stopCause.fatal()));
    disk.failWaiters(stopCause.reason());
    driver.step(driver.nowNanos(), new RaftInput.Stop());
  }

  private boolean reportFatalFailure() {
    ReplicaFailure failure = unreportedFailure;
    unreportedFailure = null;
    if (failure != null) {
      outputs.failed(failure.reason());
    }
    return failure != null;
  }

  /// Lets [Succession] move this replica from its old Raft group into the group that a restore has
  /// created.
  private final class GroupSwitch implements Succession.Owner {
    @Override
    public ReplicaPhase phase() {
      return phase;
    }

    @Override
    public void leaveGroup(long nowNanos) {
      log.stop();
      driver.step(nowNanos, new RaftInput.Stop());
      driver.drain(nowNanos);
    }

    @Override
    public void joinGroup(long nowNanos) {
      restartRaft(nowNanos, emptyBoundary());
    }

    @Override
    public void beginGroup(long nowNanos, Boundary first) {
      leaveGroup(nowNanos);
      log.onReplaced();
      callers.onStateReplaced();
      installer.persist(first, recovery.originOfTakeOver(first));
      driver.drain(nowNanos);
    }
  }

  /// Routes the events of the replica's files.
  private final class DiskListener implements GroupDisk.Listener {
    @Override
    public void onStateLoaded(long index) {
      recovery.onCheckpointLoaded(index);
    }

    @Override
    public void onOtherRecord(LogRecord record) {
      recovery.onOtherRecord(record);
    }

    @Override
    public void onLogRead(long nowNanos, List<Entry> entries, boolean logSuspect) {
      onRecoveryStep(nowNanos, recovery.onLogRead(nowNanos, entries, logSuspect));
    }

    @Override
    public boolean othersHoldData() {
      return recovery.othersHoldData();
    }

    @Override
    public void onBallotSaved(long nowNanos, Ballot ballot) {
      log.onBallotSaved(ballot, identity.ballot());
      if (phase.hasOpened()) {
        driver.step(nowNanos, new RaftInput.BallotSaved(ballot));
        succession.onBallotSaved(nowNanos, disk.ballots().savedGroup());
      }
    }

    @Override
    public void onAcknowledged(long nowNanos, long through) {
      RaftInput.LogDurable durable = log.onAcknowledged(nowNanos, through);
      if (durable != null && phase.hasOpened()) {
        driver.step(nowNanos, durable);
      }
    }

    @Override
    public void onCompactable(long nowNanos, long index) {
      long through = phase.hasOpened() ? driver.raft().compactable(index) : 0;
      if (through > 0 && disk.compactBefore(nowNanos, through)) {
        driver.compact(nowNanos, through);
      }
    }

    @Override
    public void onCheckpointWanted(long nowNanos) {
      disk.beginCheckpoint(nowNanos, state);
    }

    @Override
    public void onFailed(ReplicaFailure failure) {
      stop(failure);
    }

    @Override
    public void trace(TraceEvent event) {
      outputs.trace(event);
    }
  }
}
