package dev.dcore.kernel.internal.recipes.locks;

import dev.dcore.kernel.base.Effects;
import dev.dcore.kernel.base.Protocol;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.limits.BackoffPolicy;
import dev.dcore.kernel.internal.store.Fence;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.WatchNotice;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state machine of one contender for a lock, leadership or semaphore permit. It implements
/// ZooKeeper's lock recipe on a key-value store.
///
/// The contender creates a unique key that is bound to its session's lease. The keys form a queue,
/// ordered by create revision. The fencing token is that revision plus a stored offset, the
/// [TokenBase]. A contender for a lock watches only its predecessor, so a release causes no herd
/// effect. The code that drives this state machine may learn of the release before the watch does.
/// It can then end the wait early, by answering the watch request with an empty [KvAnswer.Found].
///
/// A contender for a permit has no single predecessor. It watches the whole queue and counts the
/// older keys down ([Rank]), so a release causes a request only by the waiter that it admits.
///
/// Invariant: a contender becomes a holder only when fewer than `permits` competing keys are older
/// than its own, apart from those that their holders have released.
///
/// Unless the transaction that creates its key finds the lock free, a contender must also check
/// that this key still exists. If the key were gone, the next contender could take the lock at the
/// same time. Normally the check is a read. The first waiter in a queue avoids that read: it
/// watches the whole queue instead of just its predecessor, so it would have seen the deletion of
/// its own key. So does a contender for a permit. This shortcut is used only after a short wait
/// ([#WATCH_TRUST_NANOS]).
///
/// Enqueueing is idempotent, so it is retried when its outcome is unknown. But a delayed request
/// could create the key after the contender has given up, and block the queue until the session
/// ends. To prevent this, each session has a *guard* key, and an enqueue request succeeds only if
/// the guard's revision is unchanged. A contender that gives up while the outcome is unknown
/// rewrites the guard, which invalidates its delayed requests. It also invalidates the requests of
/// the session's other contenders, which then retry.
///
/// An operator may delete a holder's key, which admits the next contender at once. To notice this,
/// a holder polls its own key. It does not use a watch, because stores limit the number of watches.
public final class Claim implements Protocol<HolderInput, HolderEffect> {
  private static final BackoffPolicy BACKOFF = new BackoffPolicy(100_000_000L, 400_000_000L);

  /// The initial request timeout. It outlasts a failover, which takes a second or two.
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  /// A waiting contender rereads the queue this often, in case its watch has failed silently.
  private static final long REREAD_NANOS = 30_000_000_000L;

  /// Maximum time after enqueueing during which the watch is trusted to prove that the contender's
  /// key still exists. After a longer wait, the key is read. The reason is that an etcd server
  /// restored from a snapshot may have lost the key, yet resumes the watch without reporting a
  /// deletion. No restore finishes within this time.
  private static final long WATCH_TRUST_NANOS = 1_000_000_000L;

  /// How often a holder polls its key.
  private static final long POLL_NANOS = 2_000_000_000L;

  /// Each time the session has this many more claims, the polling interval grows by [#POLL_NANOS].
  /// This bounds the session's total rate of polls.
  private static final int CLAIMS_PER_POLL_INTERVAL = 100;

  /// Number of queue keys that the enqueue transaction reads. If the queue is no longer than this,
  /// the contender learns its predecessor without another request. A program enqueues only a few
  /// contenders at a time, so this number is enough when two programs compete.
  private static final int SHORT_QUEUE = 10;

  /// The same for a semaphore, as a number of waiters beyond the holders.
  private static final int SHORT_PERMIT_QUEUE = 128;

  /// Number of keys in each later read of a semaphore's queue: as many as the stores return.
  private static final int PAGE_KEYS = 1_000;

  private static final long NEVER = Long.MAX_VALUE;

  /// Describes a contender and the queue that it joins.
  ///
  /// @param key the contender's key, which is never reused
  /// @param guard the session's guard key. All contenders of this session share it, and no others
  ///   use it
  /// @param value the value stored under `key`, which tells operators who the contender is
  /// @param ahead the range of competing keys. The contender waits for those that are older than
  ///   its own
  /// @param permits how many contenders may be holders at the same time
  /// @param peerPrefix for a semaphore, the prefix of the keys whose contenders use the same number
  ///   of permits; otherwise empty
  /// @param gate for a semaphore, the keys that programs of 0.7 create at its gate; otherwise null
  /// @param lease the session's lease
  /// @param looks whether the store can read the queue in the same transaction that creates the key
  public record Place(
      byte[] key,
      byte[] guard,
      byte[] value,
      KeyRange ahead,
      int permits,
      byte[] peerPrefix,
      @Nullable KeyRange gate,
      long lease,
      boolean looks) {
    /// Whether the contender counts the keys ahead of it, instead of waiting for a predecessor.
    public boolean isRanked() {
      return permits > 1 || peerPrefix.length > 0;
    }
  }

  private enum State {
    /// Creating its key.
    ENQUEUING,
    /// Reading the keys ahead of it.
    READING,
    /// Watching for the deletion of a key ahead of it.
    WAITING,
    /// Nothing is ahead any more; checking that its own key still exists.
    CONFIRMING,
    HOLDING,
    /// Deleting its key.
    LEAVING,
    ENDED
  }

  private final Place place;
  private final long pollNanos;
  private final Guarantees.Watches watches;

  /// Null if the contender waits for a predecessor instead.
  private final @Nullable Rank rank;

  private State state = State.ENQUEUING;

  /// The id of the latest request. Responses to earlier ones are ignored.
  private int request;

  /// The id of the active watch, or 0 if there is none.
  private int watch;

  /// The create revision of this contender's key, which is its position in the queue; 0 until
  /// known.
  private long createRevision;

  /// The last known revision of the guard, or 0 if it did not exist.
  private long guardRevision;

  /// The stored entry with the fencing token offset, as last read; empty if none was found. An
  /// enqueue request succeeds only if this entry is unchanged.
  private List<KvItem> tokenBase = List.of();

  /// How many requests in a row have failed.
  private int failures;

  /// When to retry or poll next.
  private long dueNanos = NEVER;

  /// The request timeout. It doubles after each timeout, so that a slow store can still answer.
  private long timeoutNanos = TIMEOUT_NANOS;

  /// Whether an enqueue request with an unknown outcome may still be executed.
  private boolean enqueueInDoubt;

  /// Whether the latest request has been answered or has failed.
  private boolean answered = true;

  /// Whether this contender has ever had to wait.
  private boolean waited;

  /// Whether exactly one other contender was ahead at enqueue time. No older key can appear later,
  /// so the queue need not be reread when that predecessor leaves.
  private boolean hasSolePredecessor;

  /// Whether the store cannot search for a predecessor, so that the whole queue must be read.
  private boolean scans;

  /// The key that this contender last waited for, or null.
  private @Nullable KvItem predecessor;

  /// Whether the active watch proves that this contender's key still exists: it has covered the key
  /// since its creation, and has reported no deletion.
  private boolean watchVouches;

  /// Whether the transaction that created this contender's key found no key in [Place#gate].
  private boolean sawEmptyGate;

  /// When the latest enqueue request was sent.
  private long enqueuedNanos;

  /// Why this contender is leaving the queue, or null if the caller asked it to.
  private @Nullable String leaveReason;

  /// @param otherClaims the number of other claims in the session; the more there are, the less
  ///   often each holder polls
  /// @param watches which changes the store's watches deliver
  public Claim(Place place, int otherClaims, Guarantees.Watches watches) {
    this.place = place;
    this.watches = watches;
    this.rank = place.isRanked() ? new Rank(place.permits(), place.peerPrefix()) : null;
    this.pollNanos = POLL_NANOS + otherClaims * (POLL_NANOS / CLAIMS_PER_POLL_INTERVAL);
  }

  /// Copies the guard's revision and the token base from an earlier claim of the same session. An
  /// enqueue request succeeds only if it has the current values of both. Without them, the first
  /// attempt would fail, and would serve only to fetch them.
  public void learnFrom(Claim earlier) {
    guardRevision = earlier.guardRevision;
    tokenBase = earlier.tokenBase;
  }

  public Place place() {
    return place;
  }

  /// Returns what the store must have for this holder's writes to take effect.
  public Fence fence() {
    return new Fence(List.of(new Fence.Key(place.key(), createRevision)));
  }

  /// Whether the other claim is this claim's predecessor. It compares revisions, because a delayed
  /// request can recreate a deleted key at the end of the queue.
  public boolean follows(Claim other) {
    return predecessor != null && predecessor.createRevision() == other.createRevision;
  }

  /// Returns the key of this contender's predecessor, or null if it has none, as with a semaphore.
  public byte @Nullable [] predecessorKey() {
    return predecessor == null ? null : predecessor.key();
  }

  /// Returns the keys that a contender for a permit still waits for, as far as it has read them.
  public Collection<byte[]> peersAhead() {
    return rank == null ? List.of() : rank.peers();
  }

  /// Returns a key that a contender for a permit waits for, or null. If the semaphore is held with
  /// another number of permits, the key shows that. Otherwise it is the key that sorts first.
  public byte @Nullable [] blockerKey() {
    return rank == null ? null : rank.blocker();
  }

  /// Whether a contender for a permit knows that nobody was at the gate when it enqueued, and that
  /// all who are ahead use its number of permits.
  public boolean hasOnlyPeers() {
    return sawEmptyGate && rank != null && !rank.hasStrangers();
  }

  @Override
  public void step(long nowNanos, HolderInput input, Effects<HolderEffect> effects) {
    if (state == State.ENDED) {
      return;
    }
    switch (input) {
      case HolderInput.Begin _ -> enqueue(nowNanos, effects);
      case HolderInput.Answered(int number, KvAnswer answer) -> {
        if (number == request) {
          answered = true;
          timeoutNanos = TIMEOUT_NANOS;
          dueNanos = NEVER;
          onAnswer(nowNanos, answer, effects);
        }
      }
      case HolderInput.Failed failed when isEnqueueDenied(failed) -> end(failed.reason(), effects);
      case HolderInput.Failed failed when lacksPredecessorQuery(failed) -> {
        scans = true;
        readQueue(nowNanos, effects);
      }
      case HolderInput.Failed(int number, ErrorCode code, String reason) -> {
        if (number == request || number == watch) {
          enqueueInDoubt |= code.indeterminate() && state == State.ENQUEUING;
          answered = true;
          onFailure(nowNanos, reason, effects);
        }
      }
      case HolderInput.Noticed(int number, List<WatchNotice> notices) -> {
        if (number == watch && state == State.WAITING) {
          onNotices(nowNanos, notices, effects);
        }
      }
      case HolderInput.Released(byte[] key) -> onReleased(nowNanos, key, effects);
      case HolderInput.Woken _ -> {
        if (nowNanos >= dueNanos) {
          retry(nowNanos, effects);
        } else if (dueNanos != NEVER) {
          wakeAt(dueNanos, effects);
        }
      }
      case HolderInput.End _ -> {
        if (state != State.LEAVING) {
          enqueueInDoubt |= state == State.ENQUEUING && !answered;
          leave(nowNanos, effects);
        }
      }
      case HolderInput.Lost(String reason) -> end(reason, effects);
      case HolderInput.Joined _ -> {}
    }
  }

  /// Returns whether the claim can end at once because the store denied permission to enqueue. This
  /// is false if an earlier attempt may have created the key, which would then have to be deleted.
  private boolean isEnqueueDenied(HolderInput.Failed failed) {
    return failed.request() == request
        && failed.code().isDenial()
        && state == State.ENQUEUING
        && !enqueueInDoubt;
  }

  private boolean lacksPredecessorQuery(HolderInput.Failed failed) {
    return failed.request() == request
        && failed.code() == ErrorCode.UNSUPPORTED
        && state == State.READING
        && rank == null
        && !scans;
  }

  private void onNotices(long nowNanos, List<WatchNotice> notices, Effects<HolderEffect> effects) {
    List<byte[]> deleted = new ArrayList<>();
    for (WatchNotice notice : notices) {
      switch (notice) {
        case WatchNotice.Resync _ -> {
          readQueue(nowNanos, effects);
          return;
        }
        case WatchNotice.Events(long _, List<KvEvent> events) ->
            events.stream().filter(KvEvent::deleted).forEach(it -> deleted.add(it.item().key()));
      }
    }
    watchVouches &= deleted.stream().noneMatch(key -> Arrays.equals(key, place.key()));
    watchVouches &= nowNanos - enqueuedNanos < WATCH_TRUST_NANOS;
    if (rank != null) {
      deleted.forEach(rank::remove);
      onRankChanged(nowNanos, rank, effects);
    } else if (deleted.stream().anyMatch(this::isPredecessor)) {
      onUnblocked(nowNanos, effects);
    }
  }

  private boolean isPredecessor(byte[] key) {
    return predecessor != null && Arrays.equals(key, predecessor.key());
  }

  private void onReleased(long nowNanos, byte[] key, Effects<HolderEffect> effects) {
    if (rank != null && state == State.WAITING) {
      rank.remove(key);
      // This news can overtake the watch's report that the contender's own key was deleted.
      watchVouches = false;
      onRankChanged(nowNanos, rank, effects);
    } else if (rank != null && (state == State.ENQUEUING || state == State.READING)) {
      rank.exclude(key);
    }
  }

  private void onRankChanged(long nowNanos, Rank ahead, Effects<HolderEffect> effects) {
    if (ahead.blocks()) {
      return;
    }
    if (!ahead.isComplete()) {
      readQueue(nowNanos, effects);
    } else if (watchVouches && nowNanos - enqueuedNanos < WATCH_TRUST_NANOS) {
      endWatch(effects);
      hold(nowNanos, effects);
    } else {
      confirm(nowNanos, effects);
    }
  }

  private void onUnblocked(long nowNanos, Effects<HolderEffect> effects) {
    if (watchVouches) {
      endWatch(effects);
      hold(nowNanos, effects);
    } else if (hasSolePredecessor) {
      confirm(nowNanos, effects);
    } else {
      readQueue(nowNanos, effects);
    }
  }

  private void enqueue(long nowNanos, Effects<HolderEffect> effects) {
    enqueuedNanos = nowNanos;
    if (rank != null) {
      rank.clear();
    }
    List<KvOp> steps = new ArrayList<>();
    steps.add(new KvOp.Put(place.key(), place.value(), place.lease()));
    if (place.looks()) {
      if (place.gate() != null) {
        steps.add(new KvOp.Scan(place.gate(), 1, false));
      }
      int limit = rank == null ? SHORT_QUEUE : place.permits() + SHORT_PERMIT_QUEUE;
      steps.add(new KvOp.Scan(place.ahead(), limit, false));
    }
    KvCompare keyAbsent = KvCompare.absent(place.key());
    KvCompare sameGuard = KvCompare.revisionIs(place.guard(), guardRevision);
    KvCompare sameBase =
        KvCompare.revisionIs(
            TokenBase.key(), tokenBase.isEmpty() ? 0 : tokenBase.getFirst().revision());
    List<KvOp> reads =
        List.of(
            new KvOp.Get(place.key()), new KvOp.Get(TokenBase.key()), new KvOp.Get(place.guard()));
    execute(
        nowNanos,
        new KvMutation.Txn(List.of(keyAbsent, sameGuard, sameBase), steps, reads),
        effects);
  }

  private void readQueue(long nowNanos, Effects<HolderEffect> effects) {
    endWatch(effects);
    if (rank != null) {
      rank.clear();
      read(nowNanos, new KvQuery.Scan(place.ahead(), PAGE_KEYS, false, 0), effects);
    } else if (scans) {
      read(
          nowNanos,
          new KvQuery.Scan(place.ahead(), KvQuery.Predecessor.KEYS_MAX, false, 0),
          effects);
    } else {
      read(nowNanos, new KvQuery.Predecessor(place.ahead(), createRevision), effects);
    }
  }

  private void read(long nowNanos, KvQuery query, Effects<HolderEffect> effects) {
    state = State.READING;
    effects.add(new HolderEffect.Ask(++request, query));
    awaitAnswer(nowNanos, effects);
  }

  private void leave(long nowNanos, Effects<HolderEffect> effects) {
    endWatch(effects);
    state = State.LEAVING;
    KvOp.Delete delete = KvOp.Delete.of(place.key());
    // Rewriting the guard invalidates any enqueue request that is still in flight.
    KvOp.Put fence = new KvOp.Put(place.guard(), new byte[0], place.lease());
    execute(
        nowNanos,
        enqueueInDoubt ? new KvMutation.Txn(List.of(), List.of(fence, delete), List.of()) : delete,
        effects);
  }

  private void execute(long nowNanos, KvMutation command, Effects<HolderEffect> effects) {
    effects.add(new HolderEffect.Execute(++request, command));
    awaitAnswer(nowNanos, effects);
  }

  private void awaitAnswer(long nowNanos, Effects<HolderEffect> effects) {
    answered = false;
    wakeAt(nowNanos + timeoutNanos, effects);
  }

  private void wakeAt(long nanos, Effects<HolderEffect> effects) {
    dueNanos = nanos;
    effects.add(new HolderEffect.WakeAt(nanos));
  }

  /// Retries the current state's request, or polls.
  private void retry(long nowNanos, Effects<HolderEffect> effects) {
    if (!answered) {
      timeoutNanos *= 2;
    }
    switch (state) {
      case ENQUEUING -> {
        enqueueInDoubt |= !answered;
        enqueue(nowNanos, effects);
      }
      case READING, WAITING, CONFIRMING -> readQueue(nowNanos, effects);
      case LEAVING -> leave(nowNanos, effects);
      case HOLDING -> readOwnKey(nowNanos, effects);
      case ENDED -> {}
    }
  }

  private void onFailure(long nowNanos, String reason, Effects<HolderEffect> effects) {
    effects.add(new HolderEffect.Troubled(reason));
    wakeAt(
        nowNanos + (state == State.HOLDING ? pollNanos : BACKOFF.pauseNanos(failures++, nowNanos)),
        effects);
  }

  private void onAnswer(long nowNanos, KvAnswer answer, Effects<HolderEffect> effects) {
    if (answer instanceof KvAnswer.Failed failed) {
      if (failed.failure() == KvFailure.LEASE_FULL && state == State.LEAVING) {
        enqueueInDoubt = false; // The lease has no room for the guard; delete the key anyway.
        leave(nowNanos, effects);
      } else if (failed.failure() == KvFailure.NO_SUCH_LEASE
          || failed.failure() == KvFailure.LEASE_FULL) {
        end(failed.message(), effects);
      } else if (failed.failure() == KvFailure.TOO_MANY_WAIT) {
        leaveReason = failed.message();
        leave(nowNanos, effects);
      } else {
        onFailure(nowNanos, failed.message(), effects);
      }
      return;
    }
    failures = 0;
    switch (state) {
      case ENQUEUING -> onEnqueued(nowNanos, (KvAnswer.Decided) answer, effects);
      case READING -> onQueueRead(nowNanos, (KvAnswer.Found) answer, effects);
      case CONFIRMING, HOLDING -> onOwnKeyRead(nowNanos, (KvAnswer.Found) answer, effects);
      // An empty reason means that the claim ended at the caller's request.
      case LEAVING -> end(leaveReason == null ? "" : leaveReason, effects);
      case WAITING -> confirm(nowNanos, effects);
      case ENDED -> {}
    }
  }

  private void onEnqueued(long nowNanos, KvAnswer.Decided decided, Effects<HolderEffect> effects) {
    if (decided.succeeded()) {
      createRevision = decided.revision();
      if (place.looks()) {
        sawEmptyGate =
            place.gate() != null && ((KvAnswer.Found) decided.answers().get(1)).items().isEmpty();
        onQueueRead(nowNanos, (KvAnswer.Found) decided.answers().getLast(), effects);
        if (state != State.ENQUEUING) {
          return;
        }
      }
    } else {
      List<KvItem> ownKey = ((KvAnswer.Found) decided.answers().getFirst()).items();
      if (ownKey.isEmpty()) {
        List<KvItem> guard = ((KvAnswer.Found) decided.answers().getLast()).items();
        guardRevision = guard.isEmpty() ? 0 : guard.getFirst().revision();
        tokenBase = ((KvAnswer.Found) decided.answers().get(1)).items();
        enqueue(nowNanos, effects);
        return;
      }
      // An earlier attempt has created the key.
      createRevision = ownKey.getFirst().createRevision();
    }
    readQueue(nowNanos, effects);
  }

  /// Acquires if few enough keys are ahead; otherwise watches them.
  private void onQueueRead(long nowNanos, KvAnswer.Found found, Effects<HolderEffect> effects) {
    List<KvItem> ahead =
        found.items().stream().filter(item -> item.createRevision() < createRevision).toList();
    if (rank != null) {
      rank.addPage(
          ahead, state == State.ENQUEUING ? createRevision : found.revision(), !found.more());
      onPageRead(nowNanos, rank, found, effects);
      return;
    }
    if (state == State.READING && scans && found.more()) {
      // The predecessor may be among the missing keys.
      int keys = found.items().size();
      onAnswer(
          nowNanos, new KvAnswer.Failed(found.revision(), KvFailure.TOO_MANY_WAIT, keys), effects);
      return;
    }
    if (ahead.isEmpty() && !found.more()) {
      onAdmitted(nowNanos, effects);
      return;
    }
    reportWait(effects);
    if (state == State.READING || !found.more()) {
      boolean firstWaiter = state == State.ENQUEUING && ahead.size() == 1;
      hasSolePredecessor |= firstWaiter;
      watchVouches = firstWaiter && canWatchOwnKey();
      predecessor = Collections.max(ahead, Comparator.comparingLong(KvItem::createRevision));
      KeyRange range = watchVouches ? place.ahead() : KvOp.only(predecessor.key());
      long seenRevision = state == State.ENQUEUING ? createRevision : found.revision();
      await(nowNanos, new KvWatch(range, seenRevision + 1), effects);
    }
  }

  /// Reads a semaphore's queue only until the contender knows that it must wait, which bounds its
  /// memory however long the queue is.
  private void onPageRead(
      long nowNanos, Rank ahead, KvAnswer.Found page, Effects<HolderEffect> effects) {
    if (ahead.blocks()) {
      reportWait(effects);
      watchVouches = state == State.ENQUEUING && canWatchOwnKey();
      await(nowNanos, new KvWatch(place.ahead(), ahead.revision() + 1), effects);
    } else if (page.more()) {
      KeyRange rest = place.ahead().after(page.items().getLast().key());
      read(nowNanos, new KvQuery.Scan(rest, PAGE_KEYS, false, 0), effects);
    } else {
      onAdmitted(nowNanos, effects);
    }
  }

  private void onAdmitted(long nowNanos, Effects<HolderEffect> effects) {
    // Only the transaction that created the key proves that it has not been deleted.
    boolean mayBeDeleted = state == State.READING;
    if (mayBeDeleted) {
      confirm(nowNanos, effects);
    } else {
      hold(nowNanos, effects);
    }
  }

  private void reportWait(Effects<HolderEffect> effects) {
    if (!waited) {
      waited = true;
      effects.add(new HolderEffect.Waits());
    }
  }

  /// Returns whether a watch on the range of competing keys would also report the deletion of this
  /// contender's key. This is false for a read lock, whose range contains only the writers' keys.
  private boolean canWatchOwnKey() {
    return watches == Guarantees.Watches.EVERY_CHANGE && place.ahead().contains(place.key());
  }

  private void await(long nowNanos, KvWatch change, Effects<HolderEffect> effects) {
    state = State.WAITING;
    watch = ++request;
    effects.add(new HolderEffect.Watch(watch, change));
    wakeAt(nowNanos + REREAD_NANOS, effects);
  }

  /// Checks that this contender's key still exists.
  private void confirm(long nowNanos, Effects<HolderEffect> effects) {
    endWatch(effects);
    state = State.CONFIRMING;
    readOwnKey(nowNanos, effects);
  }

  private void readOwnKey(long nowNanos, Effects<HolderEffect> effects) {
    effects.add(new HolderEffect.Ask(++request, new KvQuery.Get(place.key(), 0)));
    awaitAnswer(nowNanos, effects);
  }

  private void onOwnKeyRead(long nowNanos, KvAnswer.Found found, Effects<HolderEffect> effects) {
    if (found.items().stream().anyMatch(ownKey -> ownKey.createRevision() == createRevision)) {
      hold(nowNanos, effects);
      return;
    }
    String reason = "its key " + new String(place.key(), StandardCharsets.UTF_8) + " was deleted";
    if (state == State.CONFIRMING && enqueueInDoubt) {
      leaveReason = reason; // A delayed request could create the key again.
      leave(nowNanos, effects);
    } else {
      end(reason, effects);
    }
  }

  private void hold(long nowNanos, Effects<HolderEffect> effects) {
    request++; // Ignores a duplicate response.
    wakeAt(nowNanos + pollNanos, effects);
    if (state != State.HOLDING) {
      state = State.HOLDING;
      effects.add(new HolderEffect.Held(TokenBase.of(tokenBase) + createRevision));
    }
  }

  private void endWatch(Effects<HolderEffect> effects) {
    if (watch != 0) {
      effects.add(new HolderEffect.EndWatch(watch));
      watch = 0;
    }
  }

  private void end(String reason, Effects<HolderEffect> effects) {
    endWatch(effects);
    state = State.ENDED;
    effects.add(new HolderEffect.Ended(reason));
  }
}
