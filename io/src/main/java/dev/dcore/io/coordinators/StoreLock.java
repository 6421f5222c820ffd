package dev.dcore.io.coordinators;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.locks.Claim;
import dev.dcore.kernel.internal.recipes.locks.TokenBase;
import dev.dcore.kernel.internal.store.TokenOrigin;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A blocking lock or semaphore, implemented as a queue of keys in the store with one key per
/// contender. A [Claim] is one contender's place in that queue, and implements ZooKeeper's lock
/// recipe. This class adds timeouts, and retries in a new session (lease) if the old one is lost.
///
/// The callers within one program first wait in a local queue ([LocalQueues]), which admits a few
/// of them at a time to the store's queue. A *turn* is a caller's place in the local queue.
///
/// Invariant: an acquisition either returns a grant that was held at that moment, or withdraws its
/// claim from the queue.
final class StoreLock extends Lock {
  private static final Logger LOG = LoggerFactory.getLogger(Lock.class);

  /// Interval between warnings while a caller waits for a session to open. Without the warnings, a
  /// caller that has no timeout would hang silently.
  private static final long WARN_NANOS = 30_000_000_000L;

  /// A semaphore's caller with less time left than this polls for a free permit instead of queuing.
  private static final long BRIEF_WAIT_NANOS = 100_000_000;

  private static final long BRIEF_POLL_NANOS = 10_000_000;

  private static final Duration WAIT_MAX = Duration.ofSeconds(4);

  /// A caller keeps waiting past its timeout while the lock looks free. It gives up once the local
  /// queue has made no progress for this long. The value is longer than a leader failover.
  static final long STALL_NANOS = 5_000_000_000L;

  /// The upper limit for such an extended wait. It applies even if the local queue keeps making
  /// progress, for example because many readers are ahead.
  private static final long OVERRUN_NANOS_MAX = 20_000_000_000L;

  /// Initial interval at which a caller that is past its timeout rechecks that the lock is free.
  private static final Duration RECHECK_FIRST = Duration.ofMillis(40);

  private final SessionLoop loop;
  private final String name;
  private final String holder;
  private final LockQueue queue;

  /// A semaphore's gate; null for a lock.
  private final @Nullable SemaphoreGate gate;

  StoreLock(
      SessionLoop loop, String name, String holder, LockQueue queue, @Nullable SemaphoreGate gate) {
    this.loop = loop;
    this.name = name;
    this.holder = holder;
    this.queue = queue;
    this.gate = gate;
  }

  @Override
  public SessionGrant acquire(Duration timeout) throws KvStoreFailed, InterruptedException {
    return acquireBy(SessionLoop.after(timeout));
  }

  @Override
  public FencedLock asJavaLock() {
    return new ThreadLock(this, loop.holds());
  }

  String name() {
    return name;
  }

  /// An id that is the same for all handles of one lock, and for its read lock and write lock.
  String id() {
    return queue.rootPrefix() + queue.permits();
  }

  /// Whether this is the read lock.
  boolean isShared() {
    return !queue.isExclusive();
  }

  /// Whether at most one caller may hold it. The simulator reports a second holder of such a lock.
  boolean isExclusive() {
    return queue.isExclusive() && queue.permits() == 1;
  }

  @Override
  public String toString() {
    String kind = queue.permits() > 1 ? "semaphore" : isShared() ? "read lock" : "lock";
    boolean isElection = queue.rootPrefix().equals(Names.prefix("election", name));
    return "the " + (isElection ? "election" : kind) + " \"" + name + '"';
  }

  SessionGrant acquireBy(long deadline) throws KvStoreFailed, InterruptedException {
    try (LocalQueues.Turn turn = loop.callers().join(id(), isExclusive())) {
      awaitAdmission(turn, deadline);
      if (gate != null && deadline - BRIEF_WAIT_NANOS < System.nanoTime()) {
        awaitFreePermit(turn, deadline);
      }
      SessionGrant grant = acquire(turn, deadline);
      turn.granted();
      loop.holders().acquired(grant.holding());
      return grant;
    }
  }

  /// Waits outside the store's queue. A caller that gives up leaves its key there for another round
  /// trip, and a stream of such keys would make a semaphore look full while nobody holds it.
  private void awaitFreePermit(LocalQueues.Turn turn, long deadline)
      throws KvStoreFailed, InterruptedException {
    turn.entered();
    while (true) {
      List<KvItem> keys = someKeys(turn);
      // Only the queue can tell whose number of permits is wrong.
      if (keys.size() < queue.permits()
          || keys.stream()
              .anyMatch(each -> !Names.text(each.key()).startsWith(queue.peerPrefix()))) {
        return;
      }
      long leftNanos = deadline - System.nanoTime();
      if (leftNanos <= 0) {
        throw heldByOthers();
      }
      Thread.sleep(Duration.ofNanos(Math.min(leftNanos, BRIEF_POLL_NANOS)));
    }
  }

  /// Downgrades a write lock to a read lock: enqueues a reader's key, and then deletes the writer's
  /// key. The grant stays exclusive if another writer is already waiting, because that writer would
  /// be ahead of the new reader and would acquire the lock. It also stays exclusive if the store
  /// does not respond, or the holder's writes in flight do not end.
  void downgrade(SessionGrant grant) throws InterruptedException {
    long deadline = System.nanoTime() + SessionLoop.ANSWER_NANOS;
    Claim.Place place =
        place(LockQueue.ofReaders(queue.rootPrefix(), 1), grant.session().runner.held.join());
    ProtocolRunner reader = loop.claim(grant.session(), place, false);
    boolean moved = false;
    try {
      if (SessionLoop.isDoneBy(reader.grantedAtOnce, deadline)
          && reader.grantedAtOnce.join()
          && SessionLoop.isDoneBy(grant.holding().writesEnded(), deadline)
          && isStillQueued(grant, deadline)) {
        moved = true;
        grant.moveTo(reader);
      }
    } finally {
      if (!moved) {
        boolean _ = loop.beginToLeave(reader);
      }
    }
  }

  /// Whether the grant's key still exists. A downgrade assumes that the only writer ahead of the
  /// new reader is this grant, which is false if an operator has deleted the key.
  private boolean isStillQueued(SessionGrant grant, long deadline) throws InterruptedException {
    var answer = loop.store().ask(new KvQuery.Get(grant.key(), 0), ReadLevel.LINEARIZABLE);
    return SessionLoop.isDoneBy(answer, deadline)
        && !answer.isCompletedExceptionally()
        && answer.join() instanceof KvAnswer.Found found
        && !found.items().isEmpty();
  }

  /// Waits until the local queue admits the caller to the store's queue.
  ///
  /// After its timeout, the caller keeps waiting as long as the lock looks free, so that `tryLock`
  /// does not fail spuriously. But a lock also looks free when the store rejects all writes, so the
  /// caller gives up if the callers ahead make no progress.
  ///
  /// This wait need not watch for the session loop closing. In that case the admitted callers fail
  /// and free their slots, so every waiting caller is soon admitted and fails too.
  private void awaitAdmission(LocalQueues.Turn turn, long deadline)
      throws KvStoreFailed, InterruptedException {
    long startNanos = System.nanoTime();
    long until = deadline;
    Backoff backoff = new Backoff(RECHECK_FIRST, WAIT_MAX);
    while (true) {
      if (SessionLoop.isDoneBy(turn.admission(), until)) {
        return;
      }
      if (!isFree(turn)) {
        throw heldByOthers();
      }
      long giveUpNanos =
          Math.min(
              Math.max(startNanos, turn.grantedNanos()) + STALL_NANOS,
              startNanos + OVERRUN_NANOS_MAX);
      if (System.nanoTime() >= giveUpNanos) {
        throw storeUnavailable("earlier callers in this program are still waiting for the store");
      }
      until = Math.min(System.nanoTime() + backoff.next().toNanos(), giveUpNanos);
    }
  }

  private boolean isFree(LocalQueues.Turn turn) throws KvStoreFailed, InterruptedException {
    long awaited = someKeys(turn).stream().filter(it -> queue.awaited().contains(it.key())).count();
    return awaited + (queue.isExclusive() ? turn.ahead(queue.permits()) : 0) < queue.permits();
  }

  /// Reads as many of the queue's keys as there are permits.
  private List<KvItem> someKeys(LocalQueues.Turn turn) throws KvStoreFailed, InterruptedException {
    // Scan in descending order to find writers first: their keys sort after the readers' keys.
    KvQuery scan =
        new KvQuery.Scan(
            KeyRange.ofPrefix(Bytes.utf8(queue.rootPrefix())), queue.permits(), true, 0);
    var answer = turn.query(() -> loop.store().ask(scan, ReadLevel.LINEARIZABLE));
    if (!loop.awaitDone(answer, System.nanoTime() + SessionLoop.ANSWER_NANOS)) {
      throw storeUnavailable(null);
    }
    try {
      return StoreCalls.await(answer, KvAnswer.Found.class).items();
    } catch (KvStoreFailed e) {
      throw e.code().isDenial() ? e : storeUnavailable(String.valueOf(e.getMessage()));
    }
  }

  private SessionGrant acquire(LocalQueues.Turn turn, long deadline)
      throws KvStoreFailed, InterruptedException {
    while (true) {
      SessionLoop.ClientSession session = loop.awaitOpen();
      try {
        return enter(session, turn, deadline, false);
      } catch (NotGranted e) {
        throw e;
      } catch (KvStoreFailed e) {
        if (loop.isClosed()) {
          throw SessionLoop.closed();
        }
        if (e.code().isDenial()
            || !session.runner.ended.isDone()
            || System.nanoTime() >= deadline) {
          throw e;
        }
        // The session was lost: queue again in a new one.
      }
    }
  }

  @Override
  public List<Contender> contenders() throws KvStoreFailed, InterruptedException {
    List<KvItem> items =
        new ArrayList<>(StoreCalls.list(loop.store(), Bytes.utf8(queue.rootPrefix())));
    items.sort(Comparator.comparingLong(KvItem::createRevision));
    List<KvItem> base = StoreCalls.get(loop.store(), TokenBase.key()).stream().toList();
    byte[] originKey = Bytes.utf8(TokenOrigin.FIRST_KEY);
    long origin = TokenBase.of(StoreCalls.get(loop.store(), originKey).stream().toList());
    return items.stream().map(item -> contender(item, base, origin)).toList();
  }

  /// A fencing token is the key's create revision plus the [TokenBase]. If that was stored later or
  /// not at all, the offset was the [TokenOrigin]. A restore ends it, and lifts revisions above it.
  private static Contender contender(KvItem item, List<KvItem> base, long origin) {
    long revision = item.createRevision();
    boolean hasBase = !base.isEmpty() && base.getFirst().createRevision() < revision;
    long offset = hasBase ? TokenBase.of(base) : revision < origin ? origin : 0;
    return new Contender(Names.text(item.value()), offset + revision);
  }

  /// Joins the store's queue, and waits for the grant.
  SessionGrant enter(
      SessionLoop.ClientSession session, LocalQueues.Turn turn, long deadline, boolean holdsGate)
      throws KvStoreFailed, InterruptedException {
    long responseDeadline = SessionLoop.answerBy(deadline);
    Claim.Place place = place(queue, awaitLease(session, responseDeadline));
    ProtocolRunner claim = loop.claim(session, place, System.nanoTime() < deadline);
    turn.entered();
    boolean granted = false;
    try {
      if (gate != null) {
        if (!loop.awaitDone(claim.grantedAtOnce, responseDeadline)) {
          throw storeUnavailable(claim.lastError);
        }
        byte[] blocker = claim.blockerKey;
        if (blocker != null) {
          queue.requireSamePermits(name, blocker);
        }
        if (!holdsGate && gate.isInUse(claim, responseDeadline)) {
          try (SessionGrant _ = gate.enterInsteadOf(claim, session, turn, deadline)) {
            return enter(session, turn, deadline, true);
          }
        }
      }
      // Wait for the grant. After a timeout, still wait to learn whether the lock was free.
      if (!loop.awaitDone(claim.held, deadline)
          && !loop.awaitDone(claim.grantedAtOnce, responseDeadline)) {
        throw storeUnavailable(claim.lastError);
      }
      if (!claim.held.isDone()) {
        // While the store fails, nobody knows whether the others are still there.
        throw claim.isFailing ? storeUnavailable(claim.lastError) : heldByOthers();
      }
      SessionGrant grant =
          new SessionGrant(loop, session, claim, place.key(), StoreCalls.await(claim.held), this);
      granted = grant.held();
      if (!granted) {
        throw new KvStoreFailed(ErrorCode.UNAVAILABLE, "the session has ended");
      }
      return grant;
    } finally {
      if (!granted) {
        loop.leave(claim);
      }
    }
  }

  private long awaitLease(SessionLoop.ClientSession session, long deadline)
      throws KvStoreFailed, InterruptedException {
    while (!loop.awaitDone(
        session.runner.held, Math.min(deadline, System.nanoTime() + WARN_NANOS))) {
      if (System.nanoTime() >= deadline) {
        throw storeUnavailable(session.runner.lastError);
      }
      LOG.warn(
          "{} is still waiting for a session: {}", name, errorOrDefault(session.runner.lastError));
    }
    return StoreCalls.await(session.runner.held);
  }

  private Claim.Place place(LockQueue target, long lease) {
    return new Claim.Place(
        Bytes.utf8(target.ownPrefix() + loop.contenderId(lease)),
        Bytes.utf8(Names.GUARD + Long.toHexString(lease)),
        Bytes.utf8(holder),
        target.awaited(),
        target.permits(),
        Bytes.utf8(queue.peerPrefix()),
        gate == null ? null : gate.keys(),
        lease,
        loop.store().guarantees().readsInWrites());
  }

  private NotGranted heldByOthers() {
    return new NotGranted(name + " was not granted in time: others hold it", true);
  }

  NotGranted storeUnavailable(@Nullable String detail) {
    return new NotGranted(name + " was not granted in time: " + errorOrDefault(detail), false);
  }

  private static String errorOrDefault(@Nullable String lastError) {
    return lastError == null ? "the store does not answer" : lastError;
  }
}
