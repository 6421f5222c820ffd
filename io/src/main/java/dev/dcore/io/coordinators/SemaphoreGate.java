package dev.dcore.io.coordinators;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.ReadLevel;
import java.time.Duration;

/// Lets a semaphore's callers run beside programs of 0.7.
///
/// Such a program checks the number of permits, and waits for a permit, while it holds the
/// semaphore's *gate*, an exclusive lock. It would miss a key that is created after its check. It
/// also takes the permit only if nobody else is waiting in the semaphore's queue, so a busy queue
/// would starve it. A caller that finds such a program at the gate, or has to wait behind one,
/// therefore queues at the gate too.
final class SemaphoreGate {
  /// The minimum wait at a full semaphore's gate. Callers with a zero timeout would otherwise
  /// return to the semaphore's queue at once, and keep it busy.
  private static final long WAIT_NANOS_MIN = 1_000_000_000L;

  private static final Duration RETRY_FIRST = Duration.ofMillis(40);
  private static final Duration RETRY_MAX = Duration.ofSeconds(1);

  private final SessionLoop loop;
  private final StoreLock lock;
  private final LockQueue permits;
  private final KeyRange keys;

  /// @param permits the semaphore's queue
  SemaphoreGate(SessionLoop loop, String name, String holder, LockQueue permits) {
    LockQueue queue = LockQueue.ofGate(Names.prefix("gate", name));
    this.loop = loop;
    this.lock = new StoreLock(loop, name, holder, queue, null);
    this.permits = permits;
    this.keys = queue.keysWithBareIds();
  }

  /// The keys that programs of 0.7 create at the gate.
  KeyRange keys() {
    return keys;
  }

  /// Whether an enqueued claim waits behind a program of 0.7, or one is at the gate.
  boolean isInUse(ProtocolRunner claim, long deadline) throws KvStoreFailed, InterruptedException {
    byte[] blocker = claim.blockerKey;
    if (blocker != null && !Names.text(blocker).startsWith(permits.ownPrefix())) {
      return true;
    }
    return !claim.hasOnlyPeers && readWithRetries(claim, deadline);
  }

  /// Retries a failed read, because going to the gate would cost the caller its place.
  private boolean readWithRetries(ProtocolRunner claim, long deadline)
      throws KvStoreFailed, InterruptedException {
    Backoff backoff = new Backoff(RETRY_FIRST, RETRY_MAX);
    while (!claim.hasOnlyPeers && !claim.ended.isDone()) {
      try {
        return read();
      } catch (KvStoreFailed e) {
        if (e.code().isDenial()) {
          throw e;
        }
        if (System.nanoTime() >= deadline) {
          throw lock.storeUnavailable(String.valueOf(e.getMessage()));
        }
        boolean _ = loop.awaitDone(claim.ended, System.nanoTime() + backoff.next().toNanos());
      }
    }
    return false;
  }

  /// Withdraws the claim, and acquires the gate.
  SessionGrant enterInsteadOf(
      ProtocolRunner claim, SessionLoop.ClientSession session, LocalQueues.Turn turn, long deadline)
      throws KvStoreFailed, InterruptedException {
    // As in the local queue, a caller waits past its timeout for a permit that is free.
    long waitNanos = claim.held.isDone() ? StoreLock.STALL_NANOS : WAIT_NANOS_MIN;
    loop.leave(claim);
    return lock.enter(session, turn, Math.max(deadline, System.nanoTime() + waitNanos), false);
  }

  /// Returns whether a program of 0.7 is at the gate. One that has left it since the caller
  /// enqueued may have missed the caller's key, so this also checks the permits in 0.7's keys.
  private boolean read() throws KvStoreFailed, InterruptedException {
    long deadline = System.nanoTime() + StoreLock.STALL_NANOS;
    KvQuery scan = new KvQuery.Scan(keys, 1, false, 0);
    var atGate = StoreCalls.awaitDone(loop.store().ask(scan, ReadLevel.LINEARIZABLE), deadline);
    if (!StoreCalls.await(atGate, KvAnswer.Found.class).items().isEmpty()) {
      return true;
    }
    for (KvItem each : StoreCalls.list(loop.store(), Bytes.utf8(permits.rootPrefix()), deadline)) {
      if (permits.lacksSemaphoreMarker(each.key())) {
        permits.requireSamePermits(lock.name(), each.key());
      }
    }
    return false;
  }
}
