package dev.dcore.io.coordinators;

import dev.dcore.io.internal.retry.Backoff;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// A [Barrier] built on a store's keys, like ZooKeeper's recipe. Each party creates a key that is
/// bound to its session's lease, and then counts the keys. If all parties are present, it opens the
/// barrier.
///
/// ```text
/// PREFIX open          the state key: absent at first, empty while open, "reset" after a reset
/// PREFIX at/ROUND/ID   a waiting party; the value is the expected party count and a call id
/// ```
///
/// A *round* is one use of the barrier. The round's id is the revision of the state key while the
/// barrier is closed, so any write to that key ends the round. Keys left over from one round
/// therefore do not count in the next.
///
/// Deleting the state key returns to round 0. A party could then miss that its round has ended, so
/// the deletion waits until there are no parties. One that arrives meanwhile moves to round 0.
final class StoreBarrier extends Barrier {
  private static final byte[] OPEN = {};
  private static final byte[] RESET = Bytes.utf8("reset");
  private static final Duration BACKOFF_FIRST = Duration.ofMillis(50);
  private static final Duration BACKOFF_MAX = Duration.ofMillis(300);

  /// If an attempt fails within this time, it counts as rejected rather than timed out.
  private static final long FAST_FAILURE_NANOS = Duration.ofMillis(200).toNanos();

  /// Maximum number of consecutive rejections to retry. With the backoff, the retries outlast a
  /// leader failover.
  private static final int REJECTIONS_MAX = 100;

  /// How long a deletion waits for the parties of earlier rounds. It outlasts the default session
  /// of a party that has died.
  private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(30);

  private final SessionLoop loop;
  private final String prefix;
  private final byte[] state;
  private final int parties;

  StoreBarrier(SessionLoop loop, String prefix, int parties) {
    this.loop = loop;
    this.prefix = prefix;
    this.state = Bytes.utf8(prefix + "open");
    this.parties = parties;
  }

  @Override
  public void await(Duration timeout) throws KvStoreFailed, InterruptedException {
    long deadline = SessionLoop.after(timeout);
    // Give this call a unique id, and count parties by id. After a lost session, a party's old key
    // may briefly coexist with its new key, and the party must not be counted twice.
    String callId = parties + " " + UUID.randomUUID();
    // The round is -1 until the barrier's state has been read.
    long round = -1;
    int rejections = 0;
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    while (true) {
      long startNanos = System.nanoTime();
      try {
        Optional<KvItem> found = readState(deadline);
        boolean open = found.filter(item -> item.value().length == 0).isPresent();
        if (open || (round >= 0 && found.isPresent() && round != round(found))) {
          return;
        }
        round = round(found);
        if (joinRound(callId, round, deadline)) {
          return;
        }
      } catch (KvStoreFailed e) {
        long now = System.nanoTime();
        rejections = now - startNanos < FAST_FAILURE_NANOS ? rejections + 1 : 0;
        if (e instanceof NotGranted
            || e.code().isDenial()
            || now >= deadline
            || rejections > REJECTIONS_MAX) {
          throw e;
        }
        Thread.sleep(backoff.next());
      }
    }
  }

  private Optional<KvItem> readState(long deadline) throws KvStoreFailed, InterruptedException {
    if (loop.isClosed()) {
      throw SessionLoop.closed();
    }
    var answer = loop.store().ask(new KvQuery.Get(state, 0), ReadLevel.LINEARIZABLE);
    return StoreCalls.await(StoreCalls.awaitDone(answer, deadline), KvAnswer.Found.class)
        .items()
        .stream()
        .findFirst();
  }

  private static long round(Optional<KvItem> state) {
    return state.map(KvItem::revision).orElse(0L);
  }

  private String roundPrefix(long round) {
    return prefix + "at/" + round + "/";
  }

  /// Joins a round and waits for its end.
  ///
  /// @return true if the barrier has opened; false if the caller must read its state again
  private boolean joinRound(String callId, long round, long deadline)
      throws KvStoreFailed, InterruptedException {
    String roundPrefix = roundPrefix(round);
    // Reuse the lock implementation to create this party's key. The lock waits only for keys under
    // "none/", and there never are any, so it is granted immediately.
    LockQueue queue = new LockQueue(roundPrefix, prefix + "none/", roundPrefix, 1);
    StoreLock arrivals = new StoreLock(loop, "the barrier", callId, queue, null);
    try (SessionGrant arrival = arrivals.acquire(Duration.ofNanos(deadline - System.nanoTime()))) {
      if (count(StoreCalls.list(loop.store(), Bytes.utf8(roundPrefix), deadline)) < parties) {
        return awaitRoundEnd(round, arrival, deadline);
      }
      var opened = change(KvCompare.revisionIs(state, round), OPEN);
      if (!SessionLoop.isDoneBy(opened, SessionLoop.answerBy(deadline))) {
        throw new KvStoreFailed(
            ErrorCode.INDETERMINATE, "the store did not answer in time; the barrier may be open");
      }
      return StoreCalls.await(opened, KvAnswer.Decided.class).succeeded();
    }
  }

  /// Counts the distinct parties. The first arrival determines how many are expected.
  private long count(List<KvItem> arrived) {
    List<String> calls =
        arrived.stream()
            .sorted(Comparator.comparingLong(KvItem::createRevision))
            .map(item -> Names.text(item.value()))
            .distinct()
            .toList();
    String partyCountPrefix = parties + " ";
    if (!calls.isEmpty() && !calls.getFirst().startsWith(partyCountPrefix)) {
      throw new IllegalArgumentException(
          "the barrier is in use with %s parties, not %d; use the same number everywhere"
              .formatted(calls.getFirst().split(" ", -1)[0], parties));
    }
    return calls.stream().filter(each -> each.startsWith(partyCountPrefix)).count();
  }

  private boolean awaitRoundEnd(long round, SessionGrant arrival, long deadline)
      throws KvStoreFailed, InterruptedException {
    var watch = loop.watches().watch(new KvWatch(KvOp.only(state), 0));
    try {
      KvStore.Notices notices = StoreCalls.await(StoreCalls.awaitDone(watch, deadline));
      Optional<KvItem> found = readState(deadline);
      while (round(found) == round) {
        var next = notices.next();
        if (!loop.awaitDone(CompletableFuture.anyOf(next, arrival.ended()), deadline)) {
          throw new NotGranted(
              "fewer than " + parties + " programs reached the barrier in time", false);
        }
        if (arrival.ended().isDone()) {
          return false;
        }
        var _ = StoreCalls.await(next);
        found = readState(deadline);
      }
      return found.isPresent();
    } finally {
      var _ = watch.thenAccept(KvStore.Notices::end);
    }
  }

  @Override
  public void reset() throws KvStoreFailed, InterruptedException {
    KvAnswer _ =
        StoreCalls.await(change(KvCompare.valueIs(state, OPEN), RESET), KvAnswer.Decided.class);
  }

  @Override
  public void delete() throws KvStoreFailed, InterruptedException {
    long deadline = SessionLoop.after(DELETE_TIMEOUT);
    Backoff backoff = new Backoff(BACKOFF_FIRST, BACKOFF_MAX);
    while (true) {
      long round = round(readState(deadline));
      List<KvItem> present = StoreCalls.list(loop.store(), Bytes.utf8(prefix + "at/"), deadline);
      if (present.isEmpty() && deleteState(round)) {
        return;
      }
      if (System.nanoTime() >= deadline
          || present.stream().anyMatch(it -> Names.text(it.key()).startsWith(roundPrefix(round)))) {
        throw new KvStoreFailed(
            ErrorCode.FAILED_PRECONDITION,
            "the barrier cannot be deleted while programs wait at it");
      }
      Thread.sleep(backoff.next());
    }
  }

  private boolean deleteState(long round) throws KvStoreFailed, InterruptedException {
    List<KvCompare> unchanged = List.of(KvCompare.revisionIs(state, round));
    KvMutation delete = new KvMutation.Txn(unchanged, List.of(KvOp.Delete.of(state)), List.of());
    return StoreCalls.await(loop.store().execute(delete), KvAnswer.Decided.class).succeeded();
  }

  private CompletableFuture<KvAnswer> change(KvCompare condition, byte[] newState) {
    KvMutation change =
        new KvMutation.Txn(List.of(condition), List.of(new KvOp.Put(state, newState)), List.of());
    return loop.store().execute(change);
  }
}
