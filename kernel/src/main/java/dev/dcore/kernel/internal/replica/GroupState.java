package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.migration.StandaloneStoreFormat1;
import dev.dcore.kernel.internal.ports.GroupAnswer;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.HistoryLimits;
import dev.dcore.kernel.internal.store.KvMessages;
import dev.dcore.kernel.internal.store.MachineFailed;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.store.ReplicatedState;
import dev.dcore.kernel.internal.store.TokenOrigin;
import dev.dcore.kernel.internal.store.mvcc.SystemRecords;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import dev.dcore.kernel.persistence.state.StateStore;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The state that results from applying a Raft group's log to its state machine. Its *position* is
/// the index of the last applied entry. It includes *system records*, reserved keys that hold the
/// term and the configuration.
///
/// This class also makes backups of the state, and restores a backup as the start of a new log.
/// Each restore begins a new *era*, which starts at a higher position and term. A backup that has
/// been loaded but whose era has not begun is *staged*.
///
/// Entries are applied in order, without gaps. Each term begins with a no-op entry, and applying
/// that entry records the term. The state therefore knows the index and term of its last entry, so
/// a checkpoint, snapshot or backup needs no separate Raft metadata.
final class GroupState {
  private static final String TERM = "term";
  private static final String CONFIGURATION = "configuration";

  /// The system record that marks a backup taken without a quorum, which may lack acknowledged
  /// writes. Its value is the position of the backup's last entry. A restore empties it.
  private static final String UNCONFIRMED = "unconfirmed";

  /// The system record that marks a node's *own store*, a local store that is not replicated.
  private static final String OWN = "own";

  /// The system record that marks a staged backup. Its value is emptied when the era begins.
  private static final String STAGED = "staged";

  /// The system record that holds the position at which a [#takeOver] ended.
  private static final String TAKEN_OVER = "taken-over";

  private static final byte[] EMPTY = {};

  private final OrderedBytes bytes;
  private final StateMachine machine;
  private final ReplicatedState.Config config;
  private final ReplicatedState state;
  private @Nullable ReplicaFailure failure;

  /// @param onWritten a callback that receives each entry's writes to the backend
  GroupState(
      OrderedBytes bytes,
      StateMachine machine,
      ReplicatedState.Config config,
      Consumer<ByteWrites> onWritten) {
    this.bytes = bytes;
    this.machine = machine;
    this.config = config;
    // A "late" store buffers writes to the keys from BRIEF_FROM onwards, instead of passing them to
    // the backend at once. Those keys belong to client sessions and are short-lived.
    StateStore store = StateStore.late(bytes, ReplicatedState.BRIEF_FROM);
    store.watch(onWritten);
    this.state = new ReplicatedState(store, machine, config);
  }

  OrderedBytes backend() {
    return bytes;
  }

  /// Returns the underlying state, for reading only. To change it, use [#apply].
  ReplicatedState replicated() {
    return state;
  }

  /// The index of the last entry that was applied.
  long position() {
    return state.position();
  }

  long keys() {
    return state.latest().keys();
  }

  long bytes() {
    return state.latest().keyAndValueBytes();
  }

  /// The memory that the keys and values take.
  long heldBytes() {
    return bytes() + keys() * StoreLimits.KEY_OVERHEAD_BYTES;
  }

  long historyBytes() {
    return state.latest().historyBytes();
  }

  /// Returns the unused capacity of this replica. The history (old versions of keys) has a separate
  /// allowance, [HistoryLimits#shareBytes], and only the excess counts against the capacity.
  long freeBytes() {
    long capacity = machine.heldBytesMax();
    long excessHistoryBytes = Math.max(0, historyBytes() - HistoryLimits.shareBytes(capacity));
    return capacity - state.reader().heldBytes() - excessHistoryBytes;
  }

  GroupAnswer.Usage usage(long bytesMax) {
    return new GroupAnswer.Usage(state.reader().heldBytes(), bytesMax);
  }

  /// Flushes buffered writes to the backend, before other code reads or replaces it.
  void settle() {
    state.settle();
  }

  StateView snapshot() {
    return state.snapshot();
  }

  /// Like [#snapshot], but also records the store's [Lineage], an id that stays the same across
  /// restores.
  ///
  /// @param group this replica's group number
  StateView backup(long group) {
    state.settle();
    return Lineage.addToBackup(bytes.fork(), group);
  }

  /// Returns a copy of this state with the entries through `last` applied. If an entry cannot be
  /// applied, the copy ends before it and has a [#failure].
  GroupState forkThrough(LongFunction<Entry> log, long last) {
    state.settle();
    GroupState fork = new GroupState(bytes.fork(), machine, config, _ -> {});
    fork.applyThrough(log, last);
    return fork;
  }

  private void applyThrough(LongFunction<Entry> log, long last) {
    while (failure == null && position() < last) {
      var _ = apply(log.apply(position() + 1));
    }
  }

  /// Marks this state as a backup taken without a quorum. Writing the mark advances the position by
  /// one.
  void markUnconfirmed() {
    state.putSystem(position() + 1, UNCONFIRMED, Bytes.ofLong(position()));
  }

  /// Returns the position that [#markUnconfirmed] recorded, or 0 if the state has no such mark.
  static long unconfirmed(StateView state) {
    byte[] last = SystemRecords.get(state, UNCONFIRMED);
    return last == null || last.length == 0 ? 0 : Bytes.getLong(last, 0);
  }

  /// Rereads the backend after other code has replaced its contents. Sets [#failure] if this
  /// release cannot use them.
  void reload() {
    state.reload();
    Refusal unsupported = state.versionRefusal();
    failure = unsupported.isEmpty() ? null : ReplicaFailure.of(unsupported.sentence());
  }

  GroupAnswer query(byte[] question) {
    try {
      return new GroupAnswer.Replied(new ClientReply.Answered(position(), state.query(question)));
    } catch (UnknownQuery e) {
      return GroupAnswer.rejected(e.code(), String.valueOf(e.getMessage()));
    }
  }

  /// Returns the index, term and configuration of the last applied entry.
  ///
  /// @param initialVoters the initial voters, which are used if no entry has changed the
  ///   configuration
  Boundary boundary(List<NodeId> initialVoters) {
    return boundary(state.latest(), initialVoters);
  }

  static Boundary boundary(StateView state, List<NodeId> initialVoters) {
    byte[] term = SystemRecords.get(state, TERM);
    byte[] configuration = SystemRecords.get(state, CONFIGURATION);
    return new Boundary(
        state.position(),
        term == null ? 0 : Bytes.getLong(term, 0),
        configuration == null
            ? Configuration.of(initialVoters)
            : Configuration.decode(configuration));
  }

  /// Turns the state, which may be empty, into a node's own store.
  void beginOwnStore(NodeId self) {
    // Write the records atomically. With only some of them, the state would be mistaken for another
    // kind of store.
    SortedMap<String, byte[]> records = new TreeMap<>();
    records.put(OWN, Bytes.ofLong(1));
    records.put(TERM, Bytes.ofLong(1));
    records.put(CONFIGURATION, Configuration.of(List.of(self)).encode());
    state.putSystem(position() + records.size(), records);
  }

  /// Returns whether the state is a node's unreplicated store and has the current format.
  static boolean own(StateView state) {
    return StandaloneStoreFormat1.isGroupState(state) && SystemRecords.get(state, OWN) != null;
  }

  boolean own() {
    return own(state.latest());
  }

  /// Marks a restored backup, which may be empty, as staged. No replica serves it until its era
  /// begins.
  void stage() {
    SortedMap<String, byte[]> records = new TreeMap<>();
    records.put(STAGED, Bytes.ofLong(1));
    records.put(TERM, Bytes.ofLong(Math.max(1, boundary(List.of()).term())));
    state.putSystem(position() + 1, records);
  }

  boolean staged() {
    byte[] mark = state.system(STAGED);
    return mark != null && mark.length > 0;
  }

  /// Begins the era of a staged backup. It uses the default state machine instead of this node's,
  /// so that all nodes compute the same changes whatever their settings.
  void beginEra(Era era) {
    var _ =
        changeAtomically(
            GroupConfig.of(List.of()).machine(),
            next -> next.restore(era.voters(), era.position(), era.term()));
  }

  /// Applies the rest of the log, committed or not, and begins an era from the result.
  ///
  /// @param group the number of the group that ends
  /// @return why an entry cannot be applied, in which case nothing has changed; or null
  @Nullable ReplicaFailure takeOver(Raft raft, long group, NewEra era, List<NodeId> voters) {
    settle();
    return changeAtomically(
        machine,
        next -> {
          next.applyThrough(raft::entry, raft.lastIndex());
          next.restore(
              voters, new Boundary(raft.lastIndex(), raft.term(), Configuration.NONE), era);
          SortedMap<String, byte[]> records = new TreeMap<>();
          long lineage = Lineage.of(state.latest(), group);
          if (lineage != Lineage.UNKNOWN) {
            records.put(Era.LINEAGE, Bytes.ofLong(lineage));
          }
          records.put(TAKEN_OVER, Bytes.ofLong(next.position() + 1));
          next.state.putSystem(next.position() + 1, records);
        });
  }

  /// Whether this state is the result of [#takeOver], with no entry applied since.
  boolean isJustTakenOver() {
    byte[] record = state.system(TAKEN_OVER);
    return record != null && Bytes.getLong(record, 0) == position();
  }

  /// Computes the changes on a fork and then writes them at once, so that a crash cannot leave only
  /// some of them in a durable backend. Writes nothing if the fork fails.
  private @Nullable ReplicaFailure changeAtomically(
      StateMachine used, Consumer<GroupState> change) {
    ByteWrites writes = new ByteWrites();
    ByteWrites.Visitor collect =
        (key, value) -> {
          if (value == null) {
            writes.remove(key);
          } else {
            writes.put(key, value);
          }
        };
    try (OrderedBytes fork = bytes.fork()) {
      GroupState next = new GroupState(fork, used, config, batch -> batch.forEach(collect));
      change.accept(next);
      next.settle();
      if (next.failure != null) {
        return next.failure;
      }
    }
    bytes.write(writes);
    reload();
    return null;
  }

  /// Turns this state, which was loaded from a backup, into the start of a new log. The backup's
  /// quorum policy is kept.
  ///
  /// @param replaced the last entry of the most advanced state that the backup replaces
  void restore(List<NodeId> voters, Boundary replaced, NewEra era) {
    Boundary backup = boundary(voters);
    restore(
        voters,
        era.position(Math.max(backup.index(), replaced.index())),
        Math.max(backup.term(), replaced.term()) + StagedRestore.TERM_LEAD);
  }

  private void restore(List<NodeId> voters, long position, long term) {
    Boundary backup = boundary(voters);
    SortedMap<String, byte[]> records = new TreeMap<>();
    if (staged()) {
      records.put(STAGED, EMPTY);
    }
    records.put(TERM, Bytes.ofLong(term));
    records.put(
        CONFIGURATION, Configuration.of(voters).with(backup.configuration().policy()).encode());
    Lineage.recordFormerVoters(state.latest(), records);
    if (unconfirmed(state.latest()) > 0) {
      records.put(UNCONFIRMED, EMPTY);
    }
    long origin = TokenOrigin.of(state.latest());
    // Even with a slow clock, the era must begin above the tokens that included the origin.
    state.beginEra(Math.max(position, origin + position() + 1), records);
    if (origin != 0) {
      execute(KvMessages.MUTATIONS.encode(TokenOrigin.withdrawal(origin)));
    }
    for (KvMutation write : RestoredSettings.writes(state.reader())) {
      execute(KvMessages.MUTATIONS.encode(write));
    }
    for (byte[] release : RestoredJobs.releases(machine, state)) {
      execute(release);
    }
  }

  /// Applies a command that the restore itself has generated. Such a command does not appear in any
  /// log.
  private void execute(byte[] command) {
    byte[] entry = new ReplicatedEntry(state.nowNanos(), Operation.Execute.once(command)).encode();
    try {
      state.repair(position() + 1, entry);
    } catch (UnknownCommand _) {
      Invariant.check(false, "the state machine rejected a command that the restore generated");
    }
  }

  /// Applies the next log entry.
  ///
  /// @return the result, or null if the entry cannot be applied; [#failure] then says why
  @Nullable Applied apply(Entry entry) {
    long index = entry.index();
    Invariant.check(index == position() + 1, "entries must be applied in order, without gaps");
    switch (entry.kind()) {
      case COMMAND -> {
        try {
          return state.apply(index, entry.data());
        } catch (UnknownCommand e) {
          failure = ReplicaFailure.of(String.valueOf(e.getMessage()));
          return null;
        } catch (MachineFailed e) {
          failure = ReplicaFailure.haltingNode(String.valueOf(e.getMessage()));
          return null;
        }
      }
      case NOOP -> state.putSystem(index, TERM, Bytes.ofLong(entry.term()));
      case CONFIGURATION -> state.putSystem(index, CONFIGURATION, entry.data());
      case SNAPSHOT -> Invariant.check(false, "a snapshot marker must not be applied");
    }
    return new Applied.Ticked(index);
  }

  /// Returns the reason why no further entry can be applied, or null if nothing has failed.
  @Nullable ReplicaFailure failure() {
    return failure;
  }
}
