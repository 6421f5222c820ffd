package dev.dcore.kernel.internal.recipes.locks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.Guarantees.Watches;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests which store reads the first waiter for a lock, or a waiter for a permit, needs.
final class ClaimTest {
  private static final byte[] HOLDER = Bytes.utf8("q/w/holder");
  private static final byte[] OWN = Bytes.utf8("q/w/own");
  private static final byte[] LATER = Bytes.utf8("q/w/later");

  private final MemoryKeys keys = new MemoryKeys(StoreLimits.DEFAULT, 0);
  private final Deque<HolderEffect> effects = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final long lease =
      ((KvAnswer.Granted) keys.execute(0, new KvMutation.GrantLease(0, 10_000_000_000L))).lease();
  private Claim claim = claim(OWN, Watches.EVERY_CHANGE);
  private int watch;
  private long nowNanos;

  @Test
  void theNoticeOfTheReleaseIsEnough() {
    enqueue();

    write(KvOp.Delete.of(HOLDER));

    assertEquals(List.of("held"), done);
  }

  @Test
  void contendersBehindItChangeNothing() {
    enqueue();

    write(new KvOp.Put(LATER, LATER));
    write(KvOp.Delete.of(LATER));
    assertEquals(List.of(), done);

    write(KvOp.Delete.of(HOLDER));
    assertEquals(List.of("held"), done);
  }

  /// The waiter does not fail earlier, because its session may detect a lost lease in the meantime.
  @Test
  void aWaiterWhoseKeyWasDeletedFailsAtTheRelease() {
    enqueue();

    write(KvOp.Delete.of(OWN));
    assertEquals(List.of(), done);

    write(KvOp.Delete.of(HOLDER));
    assertEquals(List.of("read", "ended"), done);
  }

  @Test
  void aResyncMayHideTheDeletionOfItsKey() {
    enqueue();
    var _ = keys.execute(0, KvOp.Delete.of(OWN));
    keys.endWatch(watch);

    step(new HolderInput.Noticed(watch, List.of(new WatchNotice.Resync(keys.position()))));
    write(KvOp.Delete.of(HOLDER));

    assertEquals(List.of("read", "read", "ended"), done);
  }

  /// The key vanishes without a notice, as it does when etcd is restored from a snapshot.
  @Test
  void aWaitLongEnoughForARestoreEndsWithARead() {
    enqueue();
    var _ = keys.execute(0, KvOp.Delete.of(OWN));
    var _ = keys.take(watch);
    nowNanos = 1_000_000_000L;

    write(KvOp.Delete.of(HOLDER));

    assertEquals(List.of("read", "ended"), done);
  }

  @Test
  void aWatchThatMaySkipChangesProvesNothing() {
    claim = claim(OWN, Watches.LATEST_CHANGE);
    enqueue();

    write(KvOp.Delete.of(HOLDER));

    assertEquals(List.of("read", "held"), done);
  }

  @Test
  void aReaderDoesNotWatchItsKeyAndMustReadIt() {
    claim = claim(Bytes.utf8("q/r/own"), Watches.EVERY_CHANGE);
    enqueue();

    write(KvOp.Delete.of(HOLDER));

    assertEquals(List.of("read", "held"), done);
  }

  @Test
  void aRetriedEnqueueDoesNotTrustThatItsKeyStayed() {
    write(new KvOp.Put(HOLDER, HOLDER));
    var _ = keys.execute(0, timeOutEnqueue());
    var retry = (HolderEffect.Execute) effects.remove();
    KvAnswer exists = keys.execute(0, retry.command());
    write(KvOp.Delete.of(OWN));
    write(KvOp.Delete.of(HOLDER));

    step(new HolderInput.Answered(retry.request(), exists));

    assertEquals(List.of("read", "read", "ended"), done);
  }

  @Test
  void aSeparateFirstReadOfTheQueueDoesNotProveThatItsKeyStayed() {
    KeyRange queue = KeyRange.ofPrefix(Bytes.utf8("q/w/"));
    claim =
        new Claim(
            new Claim.Place(
                OWN, Bytes.utf8("guard"), OWN, queue, 1, new byte[0], null, lease, false),
            0,
            Guarantees.Watches.LATEST_CHANGE);
    claim.step(0, new HolderInput.Begin(), effects::add);
    var enqueue = (HolderEffect.Execute) effects.remove();
    KvAnswer created = keys.execute(0, enqueue.command());
    write(KvOp.Delete.of(OWN));
    step(new HolderInput.Answered(enqueue.request(), created));

    assertEquals(List.of("read", "read", "ended"), done);
  }

  @Test
  void aWaiterWhoseKeyWasDeletedLetsNoLateRequestCreateItAgain() {
    write(new KvOp.Put(HOLDER, HOLDER));
    KvMutation late = timeOutEnqueue();
    serve();
    write(KvOp.Delete.of(OWN));
    write(KvOp.Delete.of(HOLDER));

    assertEquals(List.of("read", "ended"), done);
    assertFalse(((KvAnswer.Decided) keys.execute(0, late)).succeeded());
  }

  @Test
  void aWaiterForAPermitSendsNothingUntilItsRankAdmitsIt() {
    enqueueBehind(5);

    write(new KvOp.Put(LATER, LATER));
    write(KvOp.Delete.of(LATER));
    IntStream.of(4, 0, 2).forEach(peer -> write(KvOp.Delete.of(peer(peer))));
    assertEquals(List.of(), done);

    write(KvOp.Delete.of(peer(3)));
    assertEquals(List.of("held"), done);
  }

  @Test
  void aLocalReleaseAndTheDeletionOfItsKeyCountOnce() {
    enqueueBehind(3);

    step(new HolderInput.Released(peer(0)));
    write(KvOp.Delete.of(peer(0)));
    assertEquals(List.of(), done);

    step(new HolderInput.Released(peer(1)));
    assertEquals(List.of("read", "held"), done);
  }

  @Test
  void aWaiterForAPermitWhoseKeyWasDeletedFails() {
    enqueueBehind(2);
    write(KvOp.Delete.of(OWN));

    step(new HolderInput.Released(peer(0)));

    assertEquals(List.of("read", "ended"), done);
  }

  @Test
  void aLongWaitForAPermitEndsWithARead() {
    enqueueBehind(2);
    nowNanos = 1_000_000_000L;

    step(new HolderInput.Released(peer(0)));

    assertEquals(List.of("read", "held"), done);
  }

  @Test
  void aWaiterForAPermitCountsTheKeysBeyondTheFirstPage() {
    enqueueBehind(1_500);
    for (int i = 0; i < 1_200; i++) {
      write(new KvOp.Put(Bytes.utf8("q/w/a" + i), LATER));
    }

    write(new KvOp.Delete(new KeyRange(peer(0), peer(1_498))));
    assertEquals(List.of("read", "read"), done);

    write(KvOp.Delete.of(peer(1_499)));
    assertEquals(List.of("read", "read", "read", "held"), done);
  }

  @Test
  void theOldestKeyDecidesTheNumberOfPermitsAndNobodyHoldsBesideAnotherNumber() {
    byte[] stranger = Bytes.utf8("q/stranger");
    write(new KvOp.Put(peer(0), HOLDER));
    write(new KvOp.Put(stranger, HOLDER));
    enqueueBehind(0);
    assertArrayEquals(peer(0), claim.blockerKey());

    write(KvOp.Delete.of(peer(0)));
    assertEquals(List.of(), done);

    write(KvOp.Delete.of(stranger));
    assertEquals(List.of("held"), done);
  }

  /// Enqueues a contender for one of two permits behind this many others.
  private void enqueueBehind(int peers) {
    for (int i = 0; i < peers; i++) {
      write(new KvOp.Put(peer(i), HOLDER));
    }
    KeyRange queue = KeyRange.ofPrefix(Bytes.utf8("q/"));
    var place =
        new Claim.Place(
            OWN, Bytes.utf8("guard"), OWN, queue, 2, Bytes.utf8("q/w/"), null, lease, true);
    claim = new Claim(place, 0, Watches.EVERY_CHANGE);
    step(new HolderInput.Begin());
  }

  private static byte[] peer(int number) {
    return Bytes.utf8("q/w/b" + (10_000 + number));
  }

  /// Lets the enqueue request time out and returns it, leaving the retry in `effects`.
  private KvMutation timeOutEnqueue() {
    claim.step(0, new HolderInput.Begin(), effects::add);
    KvMutation first = ((HolderEffect.Execute) effects.remove()).command();
    long timeout = ((HolderEffect.WakeAt) effects.remove()).nanos();
    claim.step(timeout, new HolderInput.Woken(), effects::add);
    return first;
  }

  private Claim claim(byte[] key, Watches watches) {
    KeyRange writers = KeyRange.ofPrefix(Bytes.utf8("q/w/"));
    var place =
        new Claim.Place(
            key, Bytes.utf8("guard"), new byte[0], writers, 1, new byte[0], null, lease, true);
    return new Claim(place, 0, watches);
  }

  private void enqueue() {
    write(new KvOp.Put(HOLDER, HOLDER));
    step(new HolderInput.Begin());
  }

  private void write(KvMutation command) {
    var _ = keys.execute(0, command);
    for (long ready : keys.ready()) {
      step(new HolderInput.Noticed((int) ready, keys.take(ready)));
    }
  }

  private void step(HolderInput input) {
    claim.step(nowNanos, input, effects::add);
    serve();
  }

  private void serve() {
    while (!effects.isEmpty()) {
      switch (effects.remove()) {
        case HolderEffect.Execute(int request, var command, var _) ->
            step(new HolderInput.Answered(request, keys.execute(0, command)));
        case HolderEffect.Ask(int request, var query) -> {
          done.add("read");
          step(new HolderInput.Answered(request, keys.ask(query)));
        }
        case HolderEffect.Watch(int request, var wanted) -> {
          watch = request;
          assertEquals("", keys.watch(request, wanted));
        }
        case HolderEffect.EndWatch(int request) -> keys.endWatch(request);
        case HolderEffect.Held _ -> done.add("held");
        case HolderEffect.Ended _ -> done.add("ended");
        case HolderEffect _ -> {}
      }
    }
  }
}
