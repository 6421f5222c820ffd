package dev.dcore.kernel.internal.recipes.configuration;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.recipes.locks.Duty;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.internal.store.KvEra;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.SettingChange;
import dev.dcore.kernel.transport.RecordCodec;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Tracks one configuration key on behalf of one program (a member or a client), and performs that
/// program's steps of the two-phase commit that [ConfigurationDuty] describes.
///
/// A change is first *proposed*. Every program that subscribes to the key is a *judge*: it
/// validates the change and writes its vote, called a *verdict*. Finally, any program can write the
/// *decision*, which commits or aborts the change.
///
/// A change thus takes several writes, and any write that needs more space may be refused if the
/// store or a quota is full. The change is then finished by a single write that frees space. A
/// deletion takes effect and drops the key's history. Any other change is withdrawn without a
/// trace.
final class ConfigurationKey {
  /// Number of changes retained in a key's history: enough to undo recent mistakes, and few enough
  /// to read at startup.
  static final int KEPT = 20;

  /// How long to wait for a judge's verdict. This is longer than the default lease, so that a
  /// crashed judge loses its lease and is removed before the change times out.
  private static final long VERDICT_TIMEOUT_NANOS = 15_000_000_000L;

  /// How long other programs wait for the proposer to write the decision before writing it
  /// themselves.
  private static final long PROPOSER_GRACE_NANOS = 1_000_000_000L;

  /// The maximum number of dead judges that one transaction removes. It is limited because each
  /// removal adds a comparison to the transaction.
  private static final int DEAD_JUDGES_MAX = 100;

  /// The key's name plus one of these suffixes is the *subject* of a write. The subject identifies
  /// the write if it fails, and only one write per subject can be in flight.
  private static final String PROPOSE = "/propose";

  private static final String JUDGE = "/judge";
  private static final String JOIN = "/join";
  private static final String DECIDE = "/decide";
  private static final String SHRINK = "/shrink";

  /// The placeholder change id in a program's initial verdict. It encodes to as many bytes as a
  /// real id, whereas 0 would be shorter. Overwriting the verdict to accept a change therefore
  /// needs no extra space, and works even in a full store.
  private static final long NO_CHANGE = Long.MIN_VALUE;

  /// Limits the length of the author's name in a deletion that is written to a full store. Such a
  /// write must free more space than it uses, but it stores the name twice, and the deleted value
  /// may be empty. The name is therefore truncated to the length of the previous author's name plus
  /// this many bytes.
  private static final int AUTHOR_GROWTH_BYTES_MAX = 48;

  /// The store's *era* is a number that increases each time the store is restored from a backup.
  /// Pass this constant as the era if a write need not check for a restore.
  static final long ANY_ERA = -1;

  /// A selective program takes over a decision only when a live proposer would have made it. The
  /// programs spread out over this further time, so that few of them read all verdicts.
  private static final long TAKEOVER_SPREAD_NANOS = 5_000_000_000L;

  /// The value of [SettingChange#refusedBy] for a holder's change that its proposer did not commit.
  private static final String LOST_GRANT = ErrorCode.LOCK_LOST.name();

  /// The flag that a selective judge appends to its verdicts. It need not be listed in the state.
  private static final RecordCodec<Boolean> UNLISTED =
      RecordCodec.<Boolean>of("verdict").flag(4, flag -> flag).build(in -> in.flag(4));

  private record StoredVerdict(long revision, Verdict verdict, boolean unlisted) {}

  private final String name;
  private final String member;
  private final ConfigurationListener listener;

  /// Whether this program reads only the [NeededKeys].
  private final boolean selective;

  // The key's state as last read from the store. The other fields in this group also mirror the
  // store.
  private KeyState state = KeyState.NONE;
  private long revision;
  private byte[] encodedState = {};
  private final SortedMap<Long, StoredVerdict> verdicts = new TreeMap<>();
  private final SortedMap<Long, SettingChange> past = new TreeMap<>();
  private final SortedMap<Long, KvItem> values = new TreeMap<>();
  private final SortedMap<Long, Integer> valueSizes = new TreeMap<>();

  // The number of the last withdrawn change, and a revision at which it was still proposed. A
  // selective program may see the next change with that number before it sees the new value.
  private long withdrawnNumber;
  private long withdrawnRevision;

  // Whether this program subscribes to the key. The fields from here on are local to this program.
  private boolean follows;

  /// Whether the program has become a judge or an observer, so that values may be reported to it.
  private boolean joined;

  /// True if the program lacks permission to write this key. It then receives changes without
  /// judging them.
  private boolean observes;

  /// The revision of the verdict that this program has tried to delete. The deletion may still take
  /// effect, so the program cannot rejoin with that verdict.
  private long resignedRevision;

  private @Nullable SettingChange reported;

  /// This program's pending proposals, each with the era in which it was made.
  private final Map<Proposal, Long> proposals = new LinkedHashMap<>();

  /// The id of the proposal that this program last tried to write. `attempts` counts the tries.
  private long attemptedProposalId;

  private int attempts;

  /// The revision that the last attempt expected the key's state to have.
  private long attemptedRevision;

  /// The id of a deletion that this program could not propose because the store was full. The next
  /// attempt skips the proposal, and deletes the value and its history directly.
  private long directDeletionId;

  /// The id of the last change for which this program tried to write a decision.
  private long decidingChangeId;

  /// The error message if a full store refused the decision on [#decidingChangeId]; otherwise null.
  private @Nullable String storeFullError;

  /// The id of the last change that this program could not commit, because a grant was lost.
  private long lostChangeId;

  /// The id of the last change that the program was asked to judge.
  private long judgingChangeId;

  /// This program's vote on [#judgingChangeId]. It is `Refusal.NONE` if the program accepts the
  /// change, and null until the program has validated it.
  private @Nullable Refusal refusal;

  /// The id of the currently proposed change, or 0 if there is none. This program first saw the
  /// change at `firstSeenNanos`.
  private long pendingChangeId;

  private long firstSeenNanos;

  ConfigurationKey(String name, String member, ConfigurationListener listener, boolean selective) {
    this.selective = selective;
    this.name = name;
    this.member = member;
    this.listener = listener;
  }

  void follow() {
    follows = true;
  }

  void unfollow() {
    follows = false;
    joined = false;
    observes = false;
    reported = null;
    judgingChangeId = 0;
  }

  /// Returns whether neither the store nor this program has anything of the key.
  boolean isUnused() {
    return !follows
        && proposals.isEmpty()
        && revision == 0
        && verdicts.isEmpty()
        && past.isEmpty()
        && valueSizes.isEmpty();
  }

  /// Returns whether this program follows the key, or has yet to resign as its judge.
  boolean isInUse(long lease) {
    return follows || verdicts.containsKey(lease);
  }

  /// Returns whether this program has to count the votes on a change.
  boolean mustDecide(long nowNanos) {
    return !proposals.isEmpty() || (pendingChangeId != 0 && nowNanos >= takeoverNanos());
  }

  private long takeoverNanos() {
    return firstSeenNanos
        + VERDICT_TIMEOUT_NANOS
        + PROPOSER_GRACE_NANOS
        + Math.floorMod(Mix.combine(pendingChangeId, member), TAKEOVER_SPREAD_NANOS);
  }

  void observe() {
    if (follows && !observes) {
      observes = true;
      joined = true;
      listener.observes(name);
    }
  }

  /// Records the result of this program's validation. `why` is the reason for refusing the change,
  /// or empty to accept it.
  void judged(long change, String why) {
    if (change == judgingChangeId) {
      refusal = why.isEmpty() ? Refusal.NONE : new Refusal(ErrorCode.INVALID_ARGUMENT, why);
    }
  }

  void propose(Proposal proposal, long era) {
    proposals.put(proposal, era);
  }

  void forget(long proposalId) {
    proposals.keySet().removeIf(each -> each.id() == proposalId);
  }

  // --------------------------------------------------------------------------- mirroring the store

  void onStored(ConfigurationKeys key, KvItem item) {
    boolean deleted = item.version() == 0;
    switch (key.kind()) {
      // The empty kind denotes the entry that holds the key's state.
      case "" -> {
        SettingChange proposed = state.proposed();
        state = read(KeyState.CODEC, item, KeyState.NONE);
        if (selective
            && proposed.number() > state.decided()
            && proposed.id() != state.proposed().id()) {
          withdrawnNumber = proposed.number();
          withdrawnRevision = revision;
        }
        encodedState = item.value();
        revision = deleted ? 0 : item.revision();
        values.keySet().removeIf(number -> !isNeeded(number));
      }
      case ConfigurationKeys.JUDGE -> {
        Verdict verdict = read(Verdict.CODEC, item, new Verdict("", 0, ""));
        put(
            verdicts,
            key,
            deleted
                ? null
                : new StoredVerdict(item.revision(), verdict, read(UNLISTED, item, false)));
      }
      case ConfigurationKeys.PAST ->
          put(past, key, deleted ? null : read(SettingChange.CODEC, item, SettingChange.NONE));
      case ConfigurationKeys.VALUE -> {
        put(values, key, deleted || !isNeeded(key.number()) ? null : item);
        put(valueSizes, key, deleted ? null : item.value().length);
      }
      default -> {}
    }
  }

  /// Returns the total size of the key's current and past values.
  long bytes() {
    return valueSizes.values().stream().mapToLong(each -> each).sum();
  }

  private static <T> void put(SortedMap<Long, T> map, ConfigurationKeys key, @Nullable T value) {
    if (value == null) {
      map.remove(key.number());
    } else {
      map.put(key.number(), value);
    }
  }

  /// Returns whether to keep a change's value in memory. Besides the current value, those of all
  /// undecided changes are kept, because a value may arrive before the state that refers to it.
  private boolean isNeeded(long number) {
    return number > state.decided() || number == state.current().number();
  }

  private byte @Nullable [] valueOf(SettingChange change) {
    KvItem item = values.get(change.number());
    return item == null
            || (change.number() == withdrawnNumber && item.revision() <= withdrawnRevision)
        ? null
        : item.value();
  }

  /// Decodes a stored value. Returns `fallback` if the key is missing or the value is malformed.
  private static <T> T read(RecordCodec<T> codec, KvItem item, T fallback) {
    try {
      return item.version() == 0 ? fallback : codec.decode(item.value());
    } catch (MalformedFrame _) {
      return fallback;
    }
  }

  // ---------------------------------------------------------------------------- joining and voting

  void review(long nowNanos, Duty.Writes writes) {
    if (selective && !NeededKeys.of(name, writes.lease()).stream().allMatch(writes::sees)) {
      return;
    }
    StoredVerdict ownVerdict = verdicts.get(writes.lease());
    if (observes) {
      reportValue();
    } else if (ownVerdict != null && (!follows || ownVerdict.revision == resignedRevision)) {
      resign(writes, ownVerdict.revision);
    } else if (follows) {
      join(writes);
      judge(writes);
      reportValue();
    }
    new LinkedHashMap<>(proposals).forEach((each, era) -> propose(each, era, writes));
    if (state.proposed().number() != 0 && !observes) {
      decide(nowNanos, writes);
    } else {
      // Reset the tracking, because a withdrawn change may be proposed again with the same id.
      pendingChangeId = 0;
      storeFullError = null;
    }
  }

  /// Registers the program as a judge. The program first writes a placeholder verdict that is
  /// attached to its lease, to show that it is alive. It then adds itself to the list of judges in
  /// the key's state. From then on, no change takes effect without its vote. Each write of the
  /// state adds all waiting judges, so that many can join at once.
  private void join(Duty.Writes writes) {
    long lease = writes.lease();
    // After a resignation, the state lists this program until someone removes it.
    boolean resigned = resignedRevision != 0 && !verdicts.containsKey(lease);
    if (selective) {
      joinUnlisted(writes);
    } else if (state.judges().contains(new KeyState.Judge(lease)) && !resigned) {
      joined = true;
    } else if (verdicts.containsKey(lease)) {
      StateUpdate update = new StateUpdate(Fence.NONE);
      update.submit(writes, name + JOIN, state.judgedBy(update.liveJudges));
    } else if (lease != 0) {
      writeVerdict(writes, 0, new Verdict(member, NO_CHANGE, ""));
    }
  }

  /// Becomes a judge with one write that conflicts with no other newcomer's. Whoever sees a later
  /// proposal has also seen this verdict. If a change is already proposed, the write stores the
  /// same state again, so that a decision fails unless it has seen the verdict.
  private void joinUnlisted(Duty.Writes writes) {
    if (verdicts.containsKey(writes.lease())) {
      joined = true;
    } else if (writes.lease() != 0) {
      byte[] stateKey = ConfigurationKeys.state(name);
      KvOp.Put put = putVerdict(writes, new Verdict(member, NO_CHANGE, ""));
      boolean pending = state.proposed().number() != 0;
      KvCompare unchanged =
          pending
              ? KvCompare.valueIs(stateKey, encodedState)
              : KvCompare.revisionIs(stateKey, revision);
      List<KvOp> steps =
          pending ? List.of(put, new KvOp.Put(stateKey, encodedState)) : List.of(put);
      writes.write(
          name + JUDGE,
          new KvMutation.Txn(List.of(KvCompare.absent(put.key()), unchanged), steps, List.of()));
    }
  }

  private KvOp.Put putVerdict(Duty.Writes writes, Verdict verdict) {
    byte[] value = Verdict.CODEC.encode(verdict);
    return new KvOp.Put(
        ConfigurationKeys.judge(name, writes.lease()),
        selective ? Bytes.joined(value, UNLISTED.encode(true)) : value,
        writes.lease());
  }

  /// Deletes this program's verdict. The others then treat it like a judge that has died.
  private void resign(Duty.Writes writes, long verdictRevision) {
    resignedRevision = verdictRevision;
    byte[] key = ConfigurationKeys.judge(name, writes.lease());
    List<KvCompare> unchanged = List.of(KvCompare.revisionIs(key, verdictRevision));
    writes.write(
        name + JUDGE, new KvMutation.Txn(unchanged, List.of(KvOp.Delete.of(key)), List.of()));
  }

  /// Writes this program's verdict with a compare-and-set.
  ///
  /// @param previousRevision the revision of this program's previous verdict, or 0 if it has none
  private void writeVerdict(Duty.Writes writes, long previousRevision, Verdict verdict) {
    KvOp.Put put = putVerdict(writes, verdict);
    writes.write(
        name + JUDGE,
        new KvMutation.Txn(
            List.of(KvCompare.revisionIs(put.key(), previousRevision)), List.of(put), List.of()));
  }

  private void judge(Duty.Writes writes) {
    SettingChange proposedChange = state.proposed();
    StoredVerdict ownVerdict = verdicts.get(writes.lease());
    if (proposedChange.number() == 0 || ownVerdict == null) {
      return;
    }
    byte[] value = valueOf(proposedChange);
    if (judgingChangeId != proposedChange.id() && proposedChange.deletes()) {
      judgingChangeId = proposedChange.id();
      refusal = Refusal.NONE;
    } else if (judgingChangeId != proposedChange.id() && value != null) {
      judgingChangeId = proposedChange.id();
      refusal = null;
      listener.judge(name, judgingChangeId, value);
    }
    Refusal why = refusal;
    if (why != null
        && judgingChangeId == proposedChange.id()
        && ownVerdict.verdict.change() != judgingChangeId) {
      writeVerdict(
          writes, ownVerdict.revision, new Verdict(member, judgingChangeId, why.sentence()));
    }
  }

  private void reportValue() {
    SettingChange current = state.current();
    byte[] value = current.hasValue() ? valueOf(current) : new byte[0];
    if (joined && !current.equals(reported) && value != null) {
      reported = current;
      listener.changed(name, current, value);
    }
  }

  // ------------------------------------------------------------------------------------- proposals

  private void propose(Proposal proposal, long era, Duty.Writes writes) {
    long number = proposal.after() + 1;
    SettingChange change = past.getOrDefault(number, state.proposed());
    if (change.number() == number && change.refusedBy().equals(SettingChange.RESTORE)) {
      // A restore aborted the change. It may have been committed and used after the backup was
      // taken, so report the outcome as unknown.
      forget(proposal.id());
      listener.failed(proposal, ErrorCode.INDETERMINATE, "the store was restored");
    } else if (change.id() == proposal.id() && change.refusedBy().equals(LOST_GRANT)) {
      forget(proposal.id());
      listener.failed(proposal, Fence.LOST.code(), Fence.LOST.sentence());
    } else if (change.number() == number
        && (past.containsKey(number) || change.id() != proposal.id())) {
      forget(proposal.id());
      listener.decided(proposal, change);
    } else if (state.decided() >= number + KEPT) {
      forget(proposal.id());
      listener.failed(
          proposal,
          ErrorCode.INDETERMINATE,
          "there were too many other changes, or the store was restored");
    } else if (state.inEra(era).decided() == proposal.after() && state.proposed().number() == 0) {
      if (storeFullError != null && decidingChangeId == proposal.id()) {
        fail(proposal, ErrorCode.STORE_FULL, storeFullError);
      } else if (writes.free(name + PROPOSE)) {
        attempt(proposal, era, writes);
      }
    }
  }

  private void attempt(Proposal proposal, long era, Duty.Writes writes) {
    // Count the attempts that may still take effect. An attempt is a compare-and-set on the state,
    // so the count restarts if the state has changed since the last attempt.
    boolean outdated = attemptedRevision != 0 && revision > attemptedRevision;
    attempts = attemptedProposalId == proposal.id() && !outdated ? attempts + 1 : 1;
    attemptedProposalId = proposal.id();
    attemptedRevision = revision;
    StateUpdate update = new StateUpdate(proposal.fence());
    SettingChange change = proposal.change();
    if (!proposal.deletes()) {
      update.steps.add(
          new KvOp.Put(ConfigurationKeys.value(name, change.number()), proposal.value()));
    }
    KeyState next =
        directDeletionId == proposal.id()
            ? deleteWithHistory(change, update.steps)
            : state.inEra(era).propose(change, update.liveJudges, !proposal.fence().isEmpty());
    update.submit(writes, name + PROPOSE, next, era);
  }

  /// Handles a failed write. If the write's outcome is unknown, nothing needs to be done, because
  /// the stored state will show whether it took effect. If the store refuses a retry of a proposal,
  /// the proposal fails as indeterminate, because an earlier attempt may still succeed.
  void onFailure(String subject, ErrorCode code, String reason) {
    if (code == ErrorCode.PERMISSION_DENIED && subject.equals(name + JUDGE)) {
      observe();
    }
    if (code == ErrorCode.STORE_FULL) {
      onStoreFull(subject, reason);
    }
    if (code == ErrorCode.LOCK_LOST
        && (subject.equals(name + DECIDE) || subject.equals(name + SHRINK))) {
      lostChangeId = decidingChangeId;
    }
    if (!code.indeterminate() && subject.equals(name + PROPOSE)) {
      for (Proposal each : List.copyOf(proposals.keySet())) {
        if (each.id() == attemptedProposalId) {
          onRefused(each, code, reason);
        }
      }
    }
  }

  private void onStoreFull(String subject, String reason) {
    if (subject.equals(name + DECIDE)) {
      storeFullError = reason;
    } else if (subject.equals(name + SHRINK)) {
      storeFullError = null; // The disk is full, so shrinking does not help.
    } else if (!joined && (subject.equals(name + JUDGE) || subject.equals(name + JOIN))) {
      // The store is too full to register this program as a judge. Report the stored value anyway;
      // registration is retried.
      joined = true;
      listener.observes(name);
    }
  }

  private void onRefused(Proposal proposal, ErrorCode code, String reason) {
    if (code == ErrorCode.STORE_FULL
        && isDeletion(proposal.change())
        && directDeletionId != proposal.id()) {
      directDeletionId = proposal.id();
      attempts--;
    } else {
      fail(proposal, code, reason);
    }
  }

  private void fail(Proposal each, ErrorCode code, String reason) {
    forget(each.id());
    listener.failed(each, attempts > 1 ? ErrorCode.INDETERMINATE : code, reason);
  }

  private void decide(long nowNanos, Duty.Writes writes) {
    SettingChange proposed = state.proposed();
    if (pendingChangeId != proposed.id()) {
      pendingChangeId = proposed.id();
      firstSeenNanos = nowNanos;
    }
    if (selective && !writes.sees(ConfigurationKeys.ALL)) {
      if (nowNanos < takeoverNanos()) {
        writes.wakeAt(takeoverNanos());
      }
      return;
    }
    Proposal own =
        proposals.keySet().stream().filter(it -> it.id() == pendingChangeId).findAny().orElse(null);
    long fromNanos = state.fenced() ? takeoverNanos() : firstSeenNanos + PROPOSER_GRACE_NANOS;
    if (own == null && nowNanos < fromNanos) {
      writes.wakeAt(fromNanos);
      return;
    }
    boolean aborts = own == null ? state.fenced() : lostChangeId == own.id();
    StateUpdate update = new StateUpdate(own == null || aborts ? Fence.NONE : own.fence());
    if (storeFullError != null && decidingChangeId == proposed.id()) {
      shrink(proposed, isDeletion(proposed) && !aborts, update, writes);
      return;
    }
    if (writes.free(name + DECIDE)) {
      decidingChangeId = proposed.id();
      storeFullError = null;
    }
    SettingChange decided =
        aborts
            ? proposed.refused(LOST_GRANT, "the holder that proposed it did not complete it")
            : tallyVerdicts(
                proposed, update.liveJudges, nowNanos >= firstSeenNanos + VERDICT_TIMEOUT_NANOS);
    if (decided != null) {
      update.steps.add(
          new KvOp.Put(
              ConfigurationKeys.past(name, decided.number()), SettingChange.CODEC.encode(decided)));
      KeyState next = state.decide(decided, update.liveJudges);
      trimHistory(next, update.steps);
      update.submit(writes, name + DECIDE, next);
    } else if (update.isFull()) {
      update.submit(writes, name + DECIDE, state.judgedBy(update.liveJudges));
    } else {
      writes.wakeAt(firstSeenNanos + VERDICT_TIMEOUT_NANOS);
    }
  }

  /// Combines the judges' verdicts into a decision.
  ///
  /// @param timedOut whether the judges' time to answer has expired
  /// @return the accepted or refused change, or null if a verdict is still missing
  private @Nullable SettingChange tallyVerdicts(
      SettingChange proposed, List<KeyState.Judge> liveJudges, boolean timedOut) {
    SettingChange decided = proposed;
    for (KeyState.Judge judge : liveJudges) {
      StoredVerdict stored = verdicts.get(judge.lease());
      if (stored == null) {
        decided = null; // The judge is dead, but a later write has to remove it.
      } else if (stored.verdict.change() != proposed.id()) {
        if (timedOut) {
          return proposed.refused(stored.verdict.member(), "it did not answer in time");
        }
        decided = null;
      } else if (!stored.verdict.refusal().isEmpty()) {
        return proposed.refused(stored.verdict.member(), stored.verdict.refusal());
      }
    }
    return decided;
  }

  /// Deletes old changes from the history. It keeps the change that is in effect, and the newest
  /// `KEPT` changes including the one being decided. It counts entries instead of comparing change
  /// numbers, because a restore leaves a gap in those numbers.
  private void trimHistory(KeyState next, List<KvOp> steps) {
    past.reversed().keySet().stream()
        .filter(number -> number < next.decided())
        .skip(KEPT - 1)
        .filter(number -> number != next.current().number())
        .limit(KEPT)
        .forEach(number -> erase(number, steps));
  }

  private void erase(long number, List<KvOp> steps) {
    steps.add(KvOp.Delete.of(ConfigurationKeys.past(name, number)));
    steps.add(KvOp.Delete.of(ConfigurationKeys.value(name, number)));
  }

  // ------------------------------------------------------------------------------------ full store

  /// Whether the change is an explicit deletion, which may drop the history to free space. A
  /// rollback to an earlier deletion is excluded, because a user who rolls back still needs the
  /// history.
  private static boolean isDeletion(SettingChange change) {
    return change.deletes() && change.restores() == 0;
  }

  /// Finishes a proposed change when the store is too full to record the decision.
  ///
  /// @param deletes whether to commit a deletion, which drops the history. Otherwise the change is
  ///   withdrawn
  private void shrink(
      SettingChange proposed, boolean deletes, StateUpdate update, Duty.Writes writes) {
    if (deletes) {
      update.submit(writes, name + SHRINK, deleteWithHistory(proposed, update.steps));
      return;
    }
    erase(proposed.number(), update.steps);
    if (past.isEmpty() && state.current().number() == 0 && state.judges().isEmpty()) {
      update.steps.add(KvOp.Delete.of(ConfigurationKeys.state(name)));
      writes.write(name + SHRINK, new KvMutation.Txn(update.compares, update.steps, List.of()));
    } else {
      update.submit(
          writes, name + SHRINK, state.propose(SettingChange.NONE, state.judges(), false));
    }
  }

  /// Commits a deletion and erases the key's history. No votes are needed, because judges always
  /// accept deletions.
  private KeyState deleteWithHistory(SettingChange proposal, List<KvOp> steps) {
    String by = proposal.by();
    ByteBuffer nameBuffer =
        ByteBuffer.allocate(Bytes.utf8(state.current().by()).length + AUTHOR_GROWTH_BYTES_MAX);
    CharBuffer nameChars = CharBuffer.wrap(by);
    // Encoding stops when the buffer is full, which shows how many characters of the name fit.
    var _ = StandardCharsets.UTF_8.newEncoder().encode(nameChars, nameBuffer, true);
    SettingChange deletion =
        new SettingChange(
            proposal.number(),
            proposal.id(),
            by.substring(0, nameChars.position()),
            proposal.atMillis(),
            true,
            0,
            "",
            "");
    past.headMap(deletion.number()).keySet().stream()
        .limit(2 * KEPT)
        .forEach(number -> erase(number, steps));
    steps.add(
        new KvOp.Put(
            ConfigurationKeys.past(name, deletion.number()), SettingChange.CODEC.encode(deletion)));
    return state.decide(deletion, state.judges());
  }

  /// A write of the key's state that succeeds only if the state is unchanged. It also adds new
  /// judges and removes dead ones.
  private final class StateUpdate {
    private final List<KvCompare> compares = new ArrayList<>();
    private final List<KvOp> steps = new ArrayList<>();
    private final List<KeyState.Judge> liveJudges = new ArrayList<>();
    private final Fence fence;

    private StateUpdate(Fence fence) {
      this.fence = fence;
      compares.add(KvCompare.revisionIs(ConfigurationKeys.state(name), revision));
      verdicts.keySet().forEach(lease -> liveJudges.add(new KeyState.Judge(lease)));
      for (KeyState.Judge judge : state.judges()) {
        if (verdicts.containsKey(judge.lease())) {
          continue;
        }
        if (isFull()) {
          liveJudges.add(judge);
        } else {
          compares.add(KvCompare.absent(ConfigurationKeys.judge(name, judge.lease())));
        }
      }
    }

    private boolean isListed(KeyState.Judge judge) {
      StoredVerdict stored = verdicts.get(judge.lease());
      return stored == null || !stored.unlisted;
    }

    /// Whether this update already removes the maximum number of dead judges.
    private boolean isFull() {
      return compares.size() > DEAD_JUDGES_MAX;
    }

    private void submit(Duty.Writes writes, String subject, KeyState next) {
      submit(writes, subject, next, ANY_ERA);
    }

    /// Submits the transaction, with `next` as the key's new state.
    ///
    /// @param era the era that the store must still be in, so that the write fails after a restore.
    ///   This matters only for a key without stored state. For any other key, a restore changes the
    ///   state's revision, which already makes the write fail
    private void submit(Duty.Writes writes, String subject, KeyState next, long era) {
      KeyState stored = next.judgedBy(next.judges().stream().filter(this::isListed).toList());
      steps.add(new KvOp.Put(ConfigurationKeys.state(name), KeyState.CODEC.encode(stored)));
      writes.write(
          subject,
          era == ANY_ERA
              ? new KvMutation.Txn(compares, steps, List.of())
              : KvEra.fenced(era, compares, steps),
          fence);
    }
  }
}
