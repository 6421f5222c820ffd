package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.mvcc.JournalRetention;
import dev.dcore.kernel.internal.store.mvcc.KeySpace;
import dev.dcore.kernel.internal.store.mvcc.KvRetention;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.internal.store.mvcc.VersionRetention;
import dev.dcore.kernel.persistence.state.Change;
import dev.dcore.kernel.persistence.state.StateBatch;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.SessionId;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StateReader;
import dev.dcore.kernel.store.StateWriter;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Applies log entries to a state machine, in order. Each entry is written as one atomic batch,
/// which also updates the client's session and stores the command's result. Replicas that have
/// applied the same entries hold identical bytes, even if some were restored from a snapshot.
///
/// A leader also uses this class to validate a proposal ([#codedRefusal]), and to learn whether
/// sessions or history need trimming ([#trimDue], [#historyDue]). The *journal* is the history of
/// the users' keys.
///
/// The first byte of a key identifies its part of the state:
///
/// ```text
/// c name                          a system record, such as the version    (putSystem)
/// h                               the size of recent commands             (VersionRetention)
/// h j                             the limits and the age of the journal   (JournalRetention)
/// k key                           a key of the state machine
/// s session:16                    when the session was opened             (Sessions)
/// s session:16 sequence:8         a result of the session
/// ```
///
/// A *position* is a log index. For each position, the caller makes one call to [#apply], [#pass],
/// [#putSystem] or [#beginEra]. Confined to one thread, but another thread may read snapshots.
public final class ReplicatedState {
  /// The default number of log positions for which old versions of keys are retained. At a few
  /// hundred writes per second, this gives a disconnected watcher or reader half a minute to
  /// resume. The key-value store retains more: see [HistoryLimits].
  public static final long RETAINED_POSITIONS = 10_000;

  /// The default byte limit on retained old versions. Large commands leave large old versions
  /// behind. So once recent large commands add up to this size, the oldest versions are dropped,
  /// even within [#RETAINED_POSITIONS].
  public static final long RETAINED_BYTES = 16L << 20;

  /// Maximum total size of client sessions and their stored results before the leader trims them.
  /// It has room for thousands of typical results, or a few of the largest.
  public static final long SESSION_BYTES_MAX = 16L << 20;

  /// The lowest first byte of short-lived keys. Pass it to [StateStore#late], which creates a store
  /// that buffers writes to such keys. Only session keys are in this range. They are short-lived
  /// because a command's result is erased once the client acknowledges it.
  public static final int BRIEF_FROM = KeySpace.SESSIONS_PREFIX;

  private static final String LABEL_ID = "label-id";

  private final StateStore store;
  private final StateMachine machine;
  private final Sessions sessions;
  private final VersionRetention retention;
  private final JournalRetention journal;
  private final @Nullable HistoryLimits historyLimits;
  private final int requestBytesMax;
  private final QuotaLedger quotas;

  /// The newest state machine version that the log allows. It never decreases, and is a cached copy
  /// of the system record `version`.
  private int version;

  private long trims;

  /// The error message for the most recent [Applied.Rejection#OVER_QUOTA].
  private @Nullable String lastQuotaError;

  /// The settings of a replicated state. All except `requestBytesMax` must be the same on every
  /// replica.
  ///
  /// @param retainedPositions the number of positions for which old versions are retained
  /// @param retainedBytes the total size of recent large commands above which old versions are
  ///   dropped early
  /// @param requestBytesMax the maximum size of a command, checked by [#codedRefusal]
  public record Config(
      SessionLimits sessions, long retainedPositions, long retainedBytes, int requestBytesMax) {
    public static final Config DEFAULT =
        new Config(
            SessionLimits.DEFAULT,
            RETAINED_POSITIONS,
            RETAINED_BYTES,
            StoreLimits.DEFAULT.requestBytesMax());

    public Config {
      Invariant.check(
          retainedPositions >= 0 && retainedBytes > 0 && requestBytesMax > 0,
          "the byte limits must be positive, and retainedPositions must not be negative");
    }
  }

  /// Opens the replicated state in `store`, which may already contain applied entries.
  public ReplicatedState(StateStore store, StateMachine machine, Config config) {
    this.store = store;
    this.machine = machine;
    this.sessions = new Sessions(config.sessions());
    this.retention = new VersionRetention(config.retainedPositions(), config.retainedBytes());
    // Give the journal at least twice retainedBytes. Every replica has room for that much, because
    // VersionRetention may keep the same amount of old versions anyway.
    this.journal =
        new JournalRetention(
            store, config.retainedPositions(), 2 * Math.min(config.retainedBytes(), 1L << 60));
    this.historyLimits =
        switch (machine) {
          case KvMachine keys -> keys.historyLimits();
          case NamedMachines named -> named.historyLimits();
          default -> null;
        };
    this.requestBytesMax = config.requestBytesMax();
    this.quotas = new QuotaLedger(machine instanceof NamedMachines named ? named.quotas() : null);
    load();
  }

  /// Returns the position of the last entry. The next entry has a greater position.
  public long position() {
    return store.position();
  }

  /// Returns the logical time.
  public long nowNanos() {
    return store.nowNanos();
  }

  /// Returns the newest state machine version whose commands are allowed in the log.
  public int version() {
    return version;
  }

  /// Returns why this replica cannot use the loaded state: it needs a newer state machine version.
  public Refusal versionRefusal() {
    return versionRefusal(version);
  }

  private Refusal versionRefusal(int allowed) {
    return allowed <= machine.version()
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.UNSUPPORTED,
            "the group uses commands of version "
                + allowed
                + ", and this node supports only up to version "
                + machine.version()
                + "; start it with the newer release");
  }

  /// Returns the number of open sessions.
  public int sessions() {
    return sessions.size();
  }

  /// Returns the bytes that sessions occupy in the state. They do not count towards the state
  /// machine's size.
  public long sessionBytes() {
    return sessions.heldBytes();
  }

  /// Returns how often sessions were trimmed since this object was created.
  public long trims() {
    return trims;
  }

  /// Returns an operation that evicts idle sessions and excess results, or null if none need
  /// evicting. Only a leader calls this, and it then proposes the operation.
  ///
  /// @param unusedSince a log position. Sessions that were last used before it are evicted
  public Operation.@Nullable TrimSessions trimDue(long unusedSince) {
    boolean overLimit = sessions.heldBytes() > SESSION_BYTES_MAX;
    return overLimit || sessions.oldestUse() < unusedSince
        ? new Operation.TrimSessions(
            unusedSince, overLimit ? SESSION_BYTES_MAX / 2 : SESSION_BYTES_MAX)
        : null;
  }

  /// Returns an operation that brings the history within this replica's [HistoryLimits], or null if
  /// none is needed. Only a leader calls this, and it then proposes the operation.
  ///
  /// @param abilities what the replicas have reported so far, including the smallest capacity
  /// @param commonVersion the newest version that all voters and learners support, or 0 if any of
  ///   them has not reported yet
  /// @param idleNanos the time since the last entry was applied
  public @Nullable Operation historyDue(Abilities abilities, int commonVersion, long idleNanos) {
    HistoryLimits limits = historyLimits;
    if (limits == null || !hasJournal()) {
      return null;
    }
    KvRetention wanted = new KvRetention(limits.nanos(), limits.bytes(), abilities.heldBytesMax());
    KvRetention due = journal.due(wanted, commonVersion > 0, idleNanos);
    return due == null ? null : Operation.Execute.once(due.encode());
  }

  /// Returns the [LeaseCheckpoint] to log before the leader answers a leader query, or null if none
  /// is needed.
  ///
  /// @param nowNanos the logical time on the leader's clock
  public @Nullable Operation checkpointDue(byte[] query, long nowNanos) {
    LeaseCheckpoint due =
        hasKeyValues() && version >= StoreVersion.LEASE_CHECKPOINT
            ? LeaseCheckpoint.dueFor(query, reader(), nowNanos)
            : null;
    return due == null ? null : Operation.Execute.once(due.encode());
  }

  /// Returns whether this is a key-value store whose command version has never been raised.
  public boolean isNewStore() {
    return version == 1 && hasKeyValues() && SystemRecords.era(latest()) == 0;
  }

  /// Returns the operation with which a leader raises the command version.
  ///
  /// @param clock the position that the wall clock shows, which a new store's tokens start from
  public Operation allowing(int allowed, long clock) {
    return isNewStore() && allowed >= StoreVersion.TOKEN_ORIGIN && clock > 0
        ? new Operation.Begin(allowed, clock)
        : new Operation.AllowVersion(allowed);
  }

  /// Returns whether the operation asks for a lock or the like; see [GrantDelay].
  public boolean isGrant(Operation operation) {
    return hasKeyValues()
        && operation instanceof Operation.Execute execute
        && GrantDelay.isGrant(execute.command());
  }

  /// Refuses an operation that the [GrantDelay] holds back.
  ///
  /// @param nowNanos the logical time on the leader's clock
  public Refusal delayRefusal(Operation operation, long nowNanos) {
    if (!hasKeyValues() || !(operation instanceof Operation.Execute execute)) {
      return Refusal.NONE;
    }
    Refusal refusal = GrantDelay.refusal(execute.command(), reader(), nowNanos);
    return refusal.isEmpty() || isRepeated(execute) ? Refusal.NONE : refusal;
  }

  /// Returns whether the operation has a fence that some replica would ignore.
  public boolean hasUnsupportedFence(Operation operation) {
    return version < StoreVersion.FENCE
        && operation instanceof Operation.Execute execute
        && !execute.fence().isEmpty();
  }

  /// Returns the operation as the log's command version allows it. The leader checks an
  /// [unsupported fence][#hasUnsupportedFence] against the applied state, and drops it.
  ///
  /// @return null if the fence has failed
  public @Nullable Operation withSupportedFence(Operation operation) {
    if (!(operation instanceof Operation.Execute execute && hasUnsupportedFence(execute))) {
      return operation;
    }
    return !execute.fence().holds(reader()) && !isRepeated(execute)
        ? null
        : new Operation.Execute(
            execute.session(), execute.sequence(), execute.firstIncomplete(), execute.command());
  }

  private boolean hasJournal() {
    return store.journalPrefix().length > 0;
  }

  /// Applies one entry of the log.
  ///
  /// @throws UnknownCommand if the entry cannot be applied; the state is then unchanged, and no
  ///   later entry may be applied
  public Applied apply(long position, byte[] entry) throws UnknownCommand {
    return apply(position, entry, true);
  }

  /// Like [#apply], but does not enforce quotas. It is used for the commands that repair the state
  /// after a restore.
  public void repair(long position, byte[] entry) throws UnknownCommand {
    Applied _ = apply(position, entry, false);
  }

  /// Converts the outcome of the most recently applied entry into the reply to its client.
  public ClientReply reply(Applied applied) {
    return applied instanceof Applied.Rejected rejected
            && rejected.reason() == Applied.Rejection.OVER_QUOTA
        ? new ClientReply.Rejected(
            ErrorCode.STORE_FULL,
            Invariant.present(lastQuotaError, "the quota error message is missing"))
        : new ClientReply.Written(applied);
  }

  private Applied apply(long position, byte[] entry, boolean enforceQuotas) throws UnknownCommand {
    Invariant.check(position > store.position(), "entries must be applied once, in order");
    ReplicatedEntry decoded = ReplicatedEntry.decode(entry);
    long now = Math.max(decoded.nowNanos(), store.nowNanos());
    return switch (decoded.operation()) {
      case Operation.Execute execute -> onExecute(position, now, execute, enforceQuotas);
      case Operation.OpenSession(long nonce) -> onOpen(position, now, nonce);
      case Operation.CloseSession(SessionId session) -> onClose(position, now, session);
      case Operation.AllowVersion(int allowed) -> onAllow(position, now, allowed, 0);
      case Operation.Begin(int allowed, long origin) -> onAllow(position, now, allowed, origin);
      case Operation.TrimSessions trim -> {
        trims++;
        write(position, now, 0, sessions.trim(position, trim, store.latest()));
        yield new Applied.Ticked(position);
      }
      case Operation.Tick _ -> {
        write(position, now, 0, List.of());
        yield new Applied.Ticked(position);
      }
    };
  }

  /// Advances to a position whose entry does not change the state.
  public void pass(long position) {
    write(position, store.nowNanos(), 0, List.of());
  }

  /// Advances to `position`, and stores a system record there. System records belong to the code
  /// that runs the replica, not to the state machine. Snapshots include them.
  public void putSystem(long position, String name, byte[] record) {
    write(
        position,
        store.nowNanos(),
        0,
        List.of(new Change.Overwrite(SystemRecords.key(name), record)));
  }

  /// Advances to `position`, and stores several system records there. The map's keys are their
  /// names.
  public void putSystem(long position, SortedMap<String, byte[]> records) {
    write(position, store.nowNanos(), 0, systemChanges(records));
  }

  /// Starts a new *era* ([StateReader#era]), which marks that the state has been restored from a
  /// backup. From then on, no earlier position can be read or watched, so a watcher that resumes
  /// must read its keys again.
  ///
  /// @param position a position greater than any that the store has ever issued
  /// @param records system records to store, as in [#putSystem(long, SortedMap)]
  public void beginEra(long position, SortedMap<String, byte[]> records) {
    List<Change> changes = systemChanges(records);
    changes.add(new Change.Overwrite(SystemRecords.key(SystemRecords.ERA), Bytes.ofLong(position)));
    changes.add(
        new Change.Overwrite(
            SystemRecords.key(SystemRecords.ERA_TIME), Bytes.ofLong(store.nowNanos())));
    write(position, store.nowNanos(), position, changes);
  }

  /// Returns whether etcd's API reports a hash of the cluster's label as the cluster id, instead of
  /// a stored id. A store at [StoreVersion#ETCD] reports the hash, and a cluster's id must never
  /// change. So the result is true for any store that has been at that version. New stores skip it.
  static boolean hasLabelId(StateView state) {
    return SystemRecords.version(state) == StoreVersion.ETCD
        || SystemRecords.get(state, LABEL_ID) != null;
  }

  private static List<Change> systemChanges(SortedMap<String, byte[]> records) {
    List<Change> changes = new ArrayList<>();
    records.forEach(
        (name, record) -> changes.add(new Change.Overwrite(SystemRecords.key(name), record)));
    return changes;
  }

  /// Returns the system record with this name.
  ///
  /// @return null if there is none
  public byte @Nullable [] system(String name) {
    return SystemRecords.get(store.latest(), name);
  }

  /// Validates a client's operation before it is proposed.
  ///
  /// @param bytesInFlight the size of the entries that are proposed but not yet applied
  /// @param abilities the versions, features and capacity that all replicas support
  public Refusal codedRefusal(Operation operation, long bytesInFlight, Abilities abilities) {
    return switch (operation) {
      case Operation.Execute execute -> {
        Refusal refusal = refusal(execute, reader(bytesInFlight, abilities));
        yield refusal.isEmpty() || isRepeated(execute) ? Refusal.NONE : refusal;
      }
      case Operation.OpenSession _, Operation.CloseSession _ -> Refusal.NONE;
      case Operation.AllowVersion _, Operation.Begin _ ->
          new Refusal(ErrorCode.INVALID_ARGUMENT, "only the leader can allow a version");
      case Operation.TrimSessions _ ->
          new Refusal(ErrorCode.INVALID_ARGUMENT, "only the leader can end sessions");
      case Operation.Tick _ ->
          new Refusal(ErrorCode.INVALID_ARGUMENT, "only the leader can set the time");
    };
  }

  /// Returns the position and result of a command that was executed, without the keys that it
  /// wrote. Returns null if its session has no result for it.
  public Applied.@Nullable Executed executed(Operation.Execute command) {
    return sessions.verdict(command, store.latest())
            instanceof Sessions.Verdict.Completed(long position, byte[] result)
        ? new Applied.Executed(position, result, List.of())
        : null;
  }

  /// Returns whether the command is a retry of one that already has an outcome. A retry must get
  /// the original outcome, even if validation would refuse the command now.
  private boolean isRepeated(Operation.Execute execute) {
    if (execute.session().equals(SessionId.NONE)) {
      return false;
    }
    // Only these verdicts are final. Entries in flight may still change the others.
    return switch (sessions.verdict(execute, store.latest())) {
      case Sessions.Verdict.Completed _, Sessions.Verdict.OverQuota _ -> true;
      case Sessions.Verdict.Refused(Applied.Rejection reason) ->
          reason == Applied.Rejection.STALE_SEQUENCE
              || reason == Applied.Rejection.RESULT_FORGOTTEN;
      case Sessions.Verdict.New _ -> false;
    };
  }

  private Refusal refusal(Operation.Execute execute, StateReader reader) {
    // Let the state machine validate first, because "value too large" is a more helpful error than
    // "request too large".
    Refusal refusal = machine.codedRefusal(execute.command(), reader);
    int length = execute.command().length;
    int lengthMax = lengthMax(execute.command());
    if (refusal.isEmpty() && length > lengthMax) {
      return new Refusal(
          ErrorCode.LIMIT_EXCEEDED,
          "the request has " + length + " bytes; the limit is " + lengthMax);
    }
    return refusal.isEmpty() && !allows(execute.command())
        ? new Refusal(
            ErrorCode.UNSUPPORTED, "not all voters support this command yet; upgrade all of them")
        : refusal;
  }

  /// Estimates the maximum bytes of keys and values that a transaction would return if it were
  /// proposed now. This applies only to transactions of the store's own API (`KvMutation.Txn`), and
  /// the result is 0 for any other command.
  ///
  /// @param bytesInFlight the size of the entries that are not yet applied, including this command
  /// @param entryBytesMax the size of the largest of those entries
  public long resultBytesMax(byte[] command, long bytesInFlight, long entryBytesMax) {
    KvMutation.Txn txn = hasKeyValues() ? KvResultSize.transactionIn(command) : null;
    return txn == null ? 0 : KvResultSize.bytesMax(txn, reader(), bytesInFlight, entryBytesMax);
  }

  /// Returns whether a [UserMachine] executes the command, so that the size of its result cannot be
  /// known in advance.
  public boolean isForUserMachine(byte[] command) {
    return machine instanceof UserMachine
        || (machine instanceof NamedMachines named && named.isForUserMachine(command));
  }

  public boolean hasKeyValues() {
    return machine instanceof KvMachine || machine instanceof NamedMachines;
  }

  private int lengthMax(byte[] command) {
    if (!hasKeyValues()) {
      return requestBytesMax;
    }
    if (EtcdMessages.isRequest(command)) {
      return EtcdMessages.limitsOf(command).requestBytesMax()
          + (EtcdMessages.isMarked(command) ? 1 : 0);
    }
    TxnCommand large = command.length > requestBytesMax ? TxnCommand.of(command) : null;
    return large instanceof LargePut || large instanceof KvSwap
        ? LargePut.COMMAND_BYTES_MAX
        : requestBytesMax;
  }

  /// Returns the part of a refused operation that the leader proposes in its place: a
  /// [RefusedSwap], or a command [without its optional data][Metered#withoutOptionalData]. If the
  /// client sent that part itself, its later writes could overtake it.
  ///
  /// @return null if the refusal stands
  public @Nullable Operation substitute(
      Operation refused, long bytesInFlight, Abilities abilities) {
    if (!hasKeyValues() || !(refused instanceof Operation.Execute execute)) {
      return null;
    }
    StateReader reader = reader(bytesInFlight, abilities);
    Refusal refusal = machine.codedRefusal(execute.command(), reader);
    if (refusal.isEmpty() || refusal.code() == ErrorCode.LIMIT_EXCEEDED) {
      return null;
    }
    KvMutation.Txn comparison =
        TxnCommand.of(execute.command()) instanceof KvSwap swap ? swap.comparison() : null;
    byte[] part =
        comparison == null ? withoutOptionalData(execute) : KvMessages.MUTATIONS.encode(comparison);
    if (part == null || !refusal(withCommand(execute, part), reader).isEmpty()) {
      return null;
    }
    return withCommand(
        execute,
        comparison == null ? part : new RefusedSwap(comparison, refusal.sentence()).encode());
  }

  private byte @Nullable [] withoutOptionalData(Operation.Execute execute) {
    return machine instanceof NamedMachines named
        ? named.withoutOptionalData(execute.command())
        : null;
  }

  private static Operation.Execute withCommand(Operation.Execute execute, byte[] command) {
    return new Operation.Execute(
        execute.session(), execute.sequence(), execute.firstIncomplete(), command, execute.fence());
  }

  /// Returns whether the operation is a [KvSwap] that the log's command version would only read.
  public boolean isUnsupportedSwap(Operation operation) {
    return version < StoreVersion.SWAP
        && hasKeyValues()
        && operation instanceof Operation.Execute execute
        && TxnCommand.of(execute.command()) instanceof KvSwap;
  }

  /// Returns whether the log's current version allows this command. The command must have passed
  /// the state machine's validation.
  public boolean allows(byte[] command) {
    return machine.versionOf(command) <= version;
  }

  /// Answers a query from the current state.
  ///
  /// @throws UnknownQuery if the query is not understood
  public byte[] query(byte[] query) throws UnknownQuery {
    byte[] usage = quotas.answer(query);
    return usage == null ? machine.query(query, reader()) : usage;
  }

  /// Returns a view of the state machine's keys, valid until the next entry.
  public StateHistory reader() {
    return reader(0, StateHistory.UNLIMITED);
  }

  private StateHistory reader(long bytesInFlight, Abilities abilities) {
    return new StateHistory(
        store::latest, KeySpace.MACHINE, bytesInFlight - sessions.heldBytes(), abilities);
  }

  /// Returns a view of the whole state, valid until the next entry.
  public StateView latest() {
    return store.latest();
  }

  /// Returns a snapshot of the whole state that later entries do not affect. The caller must close
  /// it.
  public StateView snapshot() {
    return store.snapshot();
  }

  /// Writes all deferred data to the backend; see [StateStore#settle].
  public void settle() {
    store.settle();
  }

  /// Reloads the state after other code has filled the backend, for example with a snapshot from
  /// another replica.
  public void reload() {
    store.reload();
    load();
  }

  private void load() {
    sessions.load(store.latest());
    retention.load(store.latest());
    journal.load();
    quotas.load(reader());
    version = SystemRecords.version(latest());
  }

  private Applied onExecute(
      long position, long now, Operation.Execute execute, boolean enforceQuotas)
      throws UnknownCommand {
    boolean inSession = !execute.session().equals(SessionId.NONE);
    Sessions.Verdict verdict =
        inSession ? sessions.verdict(execute, store.latest()) : new Sessions.Verdict.New();
    return switch (verdict) {
      case Sessions.Verdict.New _ -> onNewCommand(position, now, execute, inSession, enforceQuotas);
      case Sessions.Verdict.OverQuota(String reason) ->
          onOverQuota(position, now, reason, List.of());
      case Sessions.Verdict.Completed(long _, byte[] result) -> {
        write(position, now, 0, List.of());
        yield new Applied.Repeated(position, result);
      }
      case Sessions.Verdict.Refused(Applied.Rejection reason) -> {
        write(position, now, 0, List.of());
        yield new Applied.Rejected(position, reason);
      }
    };
  }

  private Applied onNewCommand(
      long position, long now, Operation.Execute execute, boolean inSession, boolean enforceQuotas)
      throws UnknownCommand {
    if (!execute.fence().isEmpty() && !execute.fence().holds(reader())) {
      write(position, now, 0, List.of());
      return new Applied.Rejected(position, Applied.Rejection.LOCK_LOST);
    }
    if (hasKeyValues() && RefusedSwap.isIn(execute.command())) {
      RefusedSwap swap = RefusedSwap.decode(execute.command());
      return swap.matches(reader())
          ? onNoRoom(position, now, execute, inSession, swap.reason())
          : onNewCommand(
              position, now, withCommand(execute, swap.asMismatch()), inSession, enforceQuotas);
    }
    StateWriter writer = new StateWriter(reader(), position, now, version);
    byte[] result = machine.apply(execute.command(), writer);
    String quotaError = quotas.charge(execute.command(), writer, enforceQuotas);
    List<Change> changes = writer.changes();
    if (!quotaError.isEmpty()) {
      byte[] smaller = withoutOptionalData(execute);
      if (smaller != null && version >= StoreVersion.OPTIONAL_DATA) {
        return onNewCommand(position, now, withCommand(execute, smaller), inSession, enforceQuotas);
      }
      return onNoRoom(position, now, execute, inSession, quotaError);
    }
    if (inSession) {
      sessions.complete(position, execute, result, changes);
    }
    if (retention.exceedsAllowance(execute.command().length)) {
      changes.add(retention.count(position, execute.command().length));
    }
    KvRetention limits = writer.retention();
    if (limits != null) {
      journal.set(position, limits);
    }
    write(position, now, writer.horizon(), changes, writer.journals() || hasJournal());
    return new Applied.Executed(position, result, writer.written());
  }

  /// Refuses a new command. Its session keeps the reason, so that a retry is refused too.
  private Applied onNoRoom(
      long position, long now, Operation.Execute execute, boolean inSession, String reason) {
    List<Change> changes = new ArrayList<>();
    if (inSession) {
      sessions.refuse(position, execute, reason, changes);
    }
    return onOverQuota(position, now, reason, changes);
  }

  private Applied onOverQuota(long position, long now, String reason, List<Change> changes) {
    lastQuotaError = reason;
    write(position, now, 0, changes);
    return new Applied.Rejected(position, Applied.Rejection.OVER_QUOTA);
  }

  private Applied onAllow(long position, long now, int allowed, long tokenOrigin)
      throws UnknownCommand {
    Refusal unsupported = versionRefusal(allowed);
    if (!unsupported.isEmpty()) {
      throw new UnknownCommand(unsupported.sentence());
    }
    List<Change> changes = new ArrayList<>();
    if (hasKeyValues() && version == StoreVersion.ETCD && allowed > version) {
      changes.add(new Change.Overwrite(SystemRecords.key(LABEL_ID), new byte[0]));
    }
    if (hasKeyValues() && version < StoreVersion.TEAMS && allowed >= StoreVersion.TEAMS) {
      StateWriter writer = new StateWriter(reader(), position, now, allowed);
      quotas.upgrade(writer);
      changes.addAll(writer.changes());
    }
    if (hasKeyValues() && version < StoreVersion.ID_OFFSET && allowed >= StoreVersion.ID_OFFSET) {
      changes.addAll(IdOffset.choose(latest()));
    }
    if (tokenOrigin > 0 && version < StoreVersion.TOKEN_ORIGIN) {
      changes.add(TokenOrigin.set(tokenOrigin));
    }
    version = Math.max(version, allowed);
    byte[] record = ByteBuffer.allocate(Integer.BYTES).putInt(version).array();
    changes.add(new Change.Overwrite(SystemRecords.key(SystemRecords.VERSION), record));
    write(position, now, 0, changes);
    return new Applied.Ticked(position);
  }

  private Applied onOpen(long position, long now, long nonce) {
    SessionId session = new SessionId(position, nonce);
    write(position, now, 0, sessions.open(position, session, store.latest()));
    return new Applied.Opened(position, session);
  }

  private Applied onClose(long position, long now, SessionId session) {
    write(position, now, 0, sessions.close(session, store.latest()));
    return new Applied.Closed(position);
  }

  /// Writes one entry's changes atomically. `horizon` is the oldest position that must stay
  /// readable, or 0 to leave that to the retention settings.
  private void write(long position, long now, long horizon, List<Change> changes) {
    write(position, now, horizon, changes, hasJournal());
  }

  private void write(
      long position, long now, long horizon, List<Change> changes, boolean hasJournal) {
    long versionHorizon = Math.max(horizon, retention.horizon(position));
    // From this version on, the store also keeps a summary of the compacted history.
    boolean summarized = hasKeyValues() && version >= StoreVersion.JOURNAL_SUMMARY;
    if (!hasJournal && !summarized) {
      StateStore.Applied _ = store.apply(new StateBatch(position, now, versionHorizon, changes));
      return;
    }
    List<Change> batchChanges = changes;
    Change journalUpdate = journal.advance(position, now);
    if (journalUpdate != null) {
      batchChanges = new ArrayList<>(changes);
      batchChanges.add(journalUpdate);
    }
    StateBatch batch = new StateBatch(position, now, versionHorizon, batchChanges);
    byte[] hidden = summarized ? JournalRetention.hiddenPrefix() : new byte[0];
    StateStore.Applied _ = store.apply(batch, journal.rule(position, horizon), hidden, horizon);
  }
}
