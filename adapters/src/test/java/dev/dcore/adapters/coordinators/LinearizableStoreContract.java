package dev.dcore.adapters.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import dev.dcore.io.coordinators.Contender;
import dev.dcore.io.coordinators.FencedReadWriteLock;
import dev.dcore.io.coordinators.FencedResource;
import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.testing.Soak;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;

/// Tests locks, elections and similar primitives, in addition to the basic store contract. Each
/// client has its own connection and session. Tests that run concurrently use unique names.
@Tag("soak")
public abstract class LinearizableStoreContract extends KvStoreContract {
  /// The number of etcd or ZooKeeper servers to start.
  public static final int SERVERS = Soak.size("dcore.servers", 1, 3);

  private static final Duration NONE = Duration.ZERO;

  private final ExecutorService programs = Executors.newVirtualThreadPerTaskExecutor();
  private KvStore ownOfOne;
  private KvStore ownOfTwo;
  private LinearizableStore one;
  private LinearizableStore two;

  /// How often each of two contenders takes the lock: enough for a few seconds, or more in a soak.
  protected int rounds() {
    return Soak.size("dcore.lock.rounds", 50, 5_000);
  }

  @BeforeEach
  void begin() throws Exception {
    ownOfOne = store().store();
    ownOfTwo = other().store();
    one = new LinearizableStore(ownOfOne, "one");
    two = new LinearizableStore(ownOfTwo, "two");
  }

  @AfterEach
  void end() {
    one.close();
    two.close();
    programs.shutdownNow();
  }

  @Test
  void oneHoldsALockAndTheNextGetsAGreaterToken() throws Exception {
    Grant first = one.lock("a/b").acquire(PATIENCE);
    assertTrue(first.held());
    assertThrows(NotGranted.class, () -> two.lock("a/b").acquire(NONE));
    assertEquals(List.of("one"), names(two.lock("a/b").contenders()));

    first.close();
    assertFalse(first.held());
    try (Grant second = two.lock("a/b").acquire(NONE)) {
      assertTrue(second.fencingToken() > first.fencingToken());
    }
    assertEquals(List.of(), one.lock("a/b").contenders());
  }

  @Test
  @SuppressWarnings("LockNotBeforeTry") // The order of the calls is what is tested.
  void aJavaLockIsReentrantAndCanBeDowngraded() throws Exception {
    FencedReadWriteLock mine = one.readWriteLock("l");
    FencedReadWriteLock theirs = two.readWriteLock("l");
    mine.writeLock().lock();
    assertTrue(one.lock("l").asJavaLock().tryLock());
    long token = mine.writeLock().fencingToken();
    mine.readLock().lock();
    mine.writeLock().unlock();
    assertFalse(theirs.readLock().tryLock());

    mine.writeLock().unlock();

    assertFalse(theirs.writeLock().tryLock());
    assertTrue(theirs.readLock().tryLock(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    theirs.readLock().unlock();
    mine.readLock().unlock();
    theirs.writeLock().lock();
    assertTrue(theirs.writeLock().fencingToken() > token);
    theirs.writeLock().unlock();
  }

  @Test
  void aVacancyIsSharedAndExcludesLeaders() throws Exception {
    try (Grant _ = one.election("v").lead(PATIENCE)) {
      assertThrows(NotGranted.class, () -> two.vacancy("v").acquire(Duration.ZERO));
    }
    try (Grant _ = one.vacancy("v").acquire(PATIENCE);
        Grant _ = two.vacancy("v").acquire(PATIENCE)) {
      assertThrows(NotGranted.class, () -> two.election("v").lead(Duration.ZERO));
    }
    two.election("v").lead(PATIENCE).close();
  }

  /// With a plain prefix scan, lock `a` would see the contenders for `a/b`.
  @Test
  void nestedNamesAreIndependent() throws Exception {
    try (Grant _ = one.lock("a/b").acquire(PATIENCE)) {
      two.lock("a").acquire(NONE).close();
      two.lock("a%2Fb").acquire(NONE).close();
    }
  }

  @Test
  void contendersAcquireInArrivalOrder() throws Exception {
    Grant first = one.lock("l").acquire(PATIENCE);
    List<Future<Long>> tokens = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      tokens.add(
          programs.submit(
              () -> {
                try (Grant grant = two.lock("l").acquire(PATIENCE)) {
                  return grant.fencingToken();
                }
              }));
      awaitContenders("l", i + 2);
    }
    first.close();
    long last = first.fencingToken();
    for (Future<Long> token : tokens) {
      assertTrue(token.get() > last);
      last = token.get();
    }
  }

  @Test
  void aContenderThatGivesUpReleasesNoOther() throws Exception {
    Grant held = one.lock("l").acquire(PATIENCE);
    for (int i = 0; i < 20; i++) {
      Duration atMost = Duration.ofMillis(i % 3);
      assertThrows(NotGranted.class, () -> two.lock("l").acquire(atMost));
      assertTrue(held.held());
    }
    awaitContenders("l", 1);
    held.close();
    two.lock("l").acquire(NONE).close();
  }

  /// An operator may delete a contender's key. The next contender then stops waiting for it.
  @Test
  void aContenderWhoseKeyWasDeletedDoesNotAcquire() throws Exception {
    Grant held = one.lock("d").acquire(PATIENCE);
    Future<Grant> waits = programs.submit(() -> two.lock("d").acquire(PATIENCE));
    KvItem own = key("dcore/lock/d/", "two");
    KvAnswer _ = ownOfOne.execute(KvOp.Delete.of(own.key())).get();
    Future<Grant> next = programs.submit(() -> one.lock("d").acquire(PATIENCE));
    awaitContenders("d", 2);
    held.close();
    next.get().close();
    assertInstanceOf(
        KvStoreFailed.class, assertThrows(ExecutionException.class, waits::get).getCause());
  }

  @Test
  @Execution(CONCURRENT)
  void aHolderWhoseKeyWasDeletedIsNotified() throws Exception {
    Grant held = one.lock("h").acquire(PATIENCE);
    CountDownLatch lost = new CountDownLatch(1);
    held.onLoss(lost::countDown);

    KvAnswer _ = ownOfTwo.execute(KvOp.Delete.of(key("dcore/lock/h/", "one").key())).get();

    assertTrue(lost.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
    assertFalse(held.held());
  }

  @Test
  void aHolderIsNotifiedWhenItsStoreIsClosed() throws Exception {
    CountDownLatch lost = new CountDownLatch(1);
    one.lock("s").acquire(PATIENCE).onLoss(lost::countDown);

    one.close();

    assertTrue(lost.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  @Execution(CONCURRENT)
  void closingEndsAGrantEvenIfTheStoreDoesNotRespond() throws Exception {
    SilentStore silent = new SilentStore(ownOfOne);
    LinearizableStore cut = new LinearizableStore(silent, "cut");
    Grant grant = cut.lock("silent").acquire(PATIENCE);
    silent.silence();

    grant.close();

    assertFalse(grant.held());
    assertEquals(Duration.ZERO, grant.remaining());
    cut.abandon();
  }

  @Test
  void freePermitsAreTakenWithoutWaitingByAllAtOnce() throws Exception {
    List<Future<Grant>> all = new ArrayList<>();
    try (Grant _ = two.semaphore("free", 20).acquire(ChronoUnit.FOREVER.getDuration())) {
      for (int i = 1; i < 20; i++) {
        all.add(programs.submit(() -> two.semaphore("free", 20).acquire(NONE)));
      }
      for (Future<Grant> each : all) {
        assertTrue(each.get().held());
      }
    }
  }

  @Test
  @Execution(CONCURRENT)
  void aContenderKeepsWaitingAfterLosingItsSession() throws Exception {
    Grant first = one.semaphore("p", 1).acquire(PATIENCE);
    Future<Grant> waits = programs.submit(() -> two.semaphore("p", 1).acquire(PATIENCE));
    KvItem own = key("dcore/permits/p/", "two");
    KvAnswer _ = ownOfTwo.execute(new KvMutation.RevokeLease(own.lease())).get();
    var _ =
        Recovery.await(
            "it has another session",
            () -> key("dcore/permits/p/", "two").lease(),
            lease -> lease != own.lease());
    first.close();
    waits.get().close();
  }

  @Test
  void aContenderWhoseLeaseIsGoneRetriesInANewSession() throws Exception {
    Grant first = one.lock("gone").acquire(PATIENCE);
    KvItem own = key("dcore/lock/gone/", "one");
    KvAnswer _ = ownOfOne.execute(new KvMutation.RevokeLease(own.lease())).get();

    try (Grant next = one.lock("next").acquire(PATIENCE)) {
      assertTrue(next.held());
      assertFalse(first.held());
    }
  }

  private KvItem key(String prefix, String program) throws Exception {
    byte[] start = prefix.getBytes(StandardCharsets.UTF_8);
    KvQuery all = new KvQuery.Scan(KeyRange.ofPrefix(start), 100, false, 0);
    return Recovery.await(
            "a key of " + program + " appears",
            () ->
                Connection.found(store().ask(all)).items().stream()
                    .filter(each -> Connection.text(each.value()).startsWith(program))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private void awaitContenders(String lock, int count) throws Exception {
    var _ =
        Recovery.await(count + " contend", one.lock(lock)::contenders, all -> all.size() == count);
  }

  @Test
  void closingEndsPendingAcquisitions() throws Exception {
    Grant held = one.lock("c").acquire(PATIENCE);
    Future<Grant> waits = programs.submit(() -> two.lock("c").acquire(PATIENCE));
    KvItem _ = key("dcore/lock/c/", "two");
    two.close();
    assertInstanceOf(
        IllegalStateException.class, assertThrows(ExecutionException.class, waits::get).getCause());
    held.close();
  }

  @Test
  void aLockNeverHasTwoHolders() throws Exception {
    AtomicInteger holders = new AtomicInteger();
    AtomicInteger most = new AtomicInteger();
    List<Future<?>> all = new ArrayList<>();
    for (LinearizableStore each : List.of(one, two)) {
      all.add(
          programs.submit(
              () -> {
                for (int i = 0; i < rounds(); i++) {
                  try (Grant _ = each.lock("l").acquire(PATIENCE)) {
                    most.accumulateAndGet(holders.incrementAndGet(), Math::max);
                    holders.decrementAndGet();
                  }
                }
                return null;
              }));
    }
    for (Future<?> each : all) {
      each.get();
    }
    assertEquals(1, most.get());
  }

  @Test
  void readersShareAndAWriterIsAlone() throws Exception {
    Grant reader = one.readLock("r").acquire(PATIENCE);
    Grant other = two.readLock("r").acquire(NONE);
    assertThrows(NotGranted.class, () -> two.lock("r").acquire(NONE));
    reader.close();
    other.close();
    try (Grant _ = one.lock("r").acquire(NONE)) {
      assertThrows(NotGranted.class, () -> two.readLock("r").acquire(NONE));
      assertThrows(NotGranted.class, () -> two.lock("r").acquire(NONE));
    }
  }

  @Test
  void aSemaphoreLimitsItsHolders() throws Exception {
    Grant first = one.semaphore("s", 2).acquire(PATIENCE);
    Grant second = two.semaphore("s", 2).acquire(NONE);
    assertThrows(NotGranted.class, () -> two.semaphore("s", 2).acquire(NONE));
    Future<Grant> third = programs.submit(() -> one.semaphore("s", 2).acquire(PATIENCE));
    second.close();
    assertTrue(third.get().held());
    first.close();
    third.get().close();
  }

  @Test
  void aCrowdAtASemaphoreIsServedWithinItsLimit() throws Exception {
    AtomicInteger holders = new AtomicInteger();
    List<Future<Integer>> callers = new ArrayList<>();
    for (int i = 0; i < 24; i++) {
      LinearizableStore program = i % 2 == 0 ? one : two;
      callers.add(
          programs.submit(
              () -> {
                try (Grant _ = program.semaphore("crowd", 3).acquire(PATIENCE)) {
                  holders.incrementAndGet();
                  var _ = program.semaphore("crowd", 3).contenders();
                  return holders.getAndDecrement();
                }
              }));
    }
    for (Future<Integer> each : callers) {
      assertTrue(each.get() <= 3);
    }
  }

  @Test
  void allKnowTheLeader() throws Exception {
    try (Grant grant = one.election("e").lead(PATIENCE)) {
      assertEquals(
          new Contender("one", grant.fencingToken()), two.election("e").leader().orElseThrow());
    }
    assertTrue(two.election("e").leader().isEmpty());
  }

  @Test
  void aBarrierOpensForAllAtOnce() throws Exception {
    Future<?> waits =
        programs.submit(
            () -> {
              one.barrier("b", 2).await(PATIENCE);
              return null;
            });
    two.barrier("b", 2).await(PATIENCE);
    waits.get();
    one.barrier("b", 2).await(NONE);
    one.barrier("b", 2).reset();
    assertThrows(NotGranted.class, () -> one.barrier("b", 2).await(Duration.ofMillis(20)));
  }

  @Test
  void aBarrierThatIsClosedAtOnceLetsInThoseThatWaited() throws Exception {
    Future<?> waits =
        programs.submit(
            () -> {
              one.barrier("r", 2).await(PATIENCE);
              return null;
            });
    KvItem _ = key("dcore/barrier/r/at/", "2");
    assertThrows(IllegalArgumentException.class, () -> two.barrier("r", 1).await(PATIENCE));
    two.barrier("r", 2).await(PATIENCE);
    two.barrier("r", 2).reset();
    waits.get();
  }

  @Test
  void aBarrierPartyKeepsWaitingThroughAStoreOutage() throws Exception {
    SilentStore failing = new SilentStore(ownOfOne);
    try (LinearizableStore shaky = new LinearizableStore(failing, "shaky")) {
      Future<?> waits =
          programs.submit(
              () -> {
                shaky.barrier("f", 2).await(PATIENCE);
                return null;
              });
      KvItem _ = key("dcore/barrier/f/at/", "2");
      failing.refuse(3);
      two.barrier("f", 2).await(PATIENCE);
      waits.get();
    }
  }

  /// This happens when a party is slow to leave, or its request to leave is lost.
  @Test
  void aPartyOfAnEarlierRoundOfABarrierDoesNotCount() throws Exception {
    SilentStore silent = new SilentStore(ownOfOne);
    LinearizableStore slow = new LinearizableStore(silent, "slow");
    var _ =
        programs.submit(
            () -> {
              slow.barrier("e", 2).await(PATIENCE);
              return null;
            });
    KvItem _ = key("dcore/barrier/e/at/", "2");
    silent.silence();
    two.barrier("e", 2).await(PATIENCE);
    two.barrier("e", 2).reset();

    assertThrows(NotGranted.class, () -> two.barrier("e", 2).await(NONE));
    slow.abandon();
  }

  @Test
  void aDeletedBarrierOrCounterStartsOver() throws Exception {
    one.barrier("gone", 1).await(PATIENCE);
    one.barrier("gone", 1).delete();
    two.barrier("gone", 1).delete();
    assertThrows(NotGranted.class, () -> one.barrier("gone", 2).await(NONE));

    assertEquals(2, one.counter("gone").add(2));
    two.counter("gone").delete();
    assertTrue(one.counter("gone").compareAndSet(0, 0));
    assertEquals(1, one.counter("gone").add(1));
    assertEquals(0, one.counter("gone").add(-1));
    assertEquals(0, two.counter("gone").get());
  }

  @Test
  void aCounterLosesNothing() throws Exception {
    List<Future<?>> all = new ArrayList<>();
    for (LinearizableStore each : List.of(one, two)) {
      all.add(
          programs.submit(
              () -> {
                for (int i = 0; i < 30; i++) {
                  each.counter("c").add(3);
                }
                return null;
              }));
    }
    for (Future<?> each : all) {
      each.get();
    }
    assertEquals(180, one.counter("c").get());
  }

  @Test
  @Execution(CONCURRENT)
  void aCounterIsSetOnlyFromTheExpectedValue() throws Exception {
    assertFalse(one.counter("set").compareAndSet(1, 2));
    assertTrue(one.counter("set").compareAndSet(0, 5));
    assertFalse(two.counter("set").compareAndSet(0, 6));
    assertEquals(6, two.counter("set").add(1));
    assertTrue(one.counter("set").compareAndSet(6, -1));
    assertEquals(-1, two.counter("set").get());
  }

  @Test
  @Execution(CONCURRENT)
  void aGroupKeepsAParticipantsLatestDataAcrossSessions() throws Exception {
    one.group("g").announce(Map.of("version", "1"));
    one.group("g").announce(Map.of("version", "2"));
    var expected = List.of(new Registry.Participant("one", Map.of("version", "2")));
    assertEquals(expected, two.group("g").participants());
    assertEquals(List.of(), two.group("other").participants());

    KvItem own = key("dcore/group/g/", "version=2\n");
    KvAnswer _ = ownOfOne.execute(new KvMutation.RevokeLease(own.lease())).get();
    var _ = Recovery.await("it is back", two.group("g")::participants, list -> !list.isEmpty());
    one.lock("g").acquire(PATIENCE).close();

    assertEquals(expected, two.group("g").participants());
    assertEquals(1, key("dcore/group/g/", "version=2\n").version(), "it is put once");
    one.close();
    var _ = Recovery.await("it is gone", two.group("g")::participants, List::isEmpty);
  }

  /// The store stops responding, so the holder must stop before its lease can expire.
  @Test
  @Execution(CONCURRENT)
  void aDisconnectedHolderIsNotifiedBeforeAnotherAcquires() throws Exception {
    SilentStore silent = new SilentStore(ownOfOne);
    CountDownLatch lost = new CountDownLatch(1);
    try (LinearizableStore cut = new LinearizableStore(silent, "cut", Duration.ofSeconds(5))) {
      Grant grant = cut.lock("cut").acquire(PATIENCE);
      grant.onLoss(lost::countDown);
      silent.silence();
      Grant next = two.lock("cut").acquire(PATIENCE);
      assertFalse(grant.held());
      assertEquals(Duration.ZERO, grant.remaining());
      assertTrue(lost.await(0, TimeUnit.SECONDS), "it was told before");
      assertTrue(next.fencingToken() > grant.fencingToken());
    }
  }

  @Test
  void aHolderWritesOnlyWhileTheStoreHasItsLock() throws Exception {
    Connection plain = store();
    Connection holder = new Connection(one.store(), plain.prefix());
    KvCompare absent = KvCompare.absent(plain.key("a"));
    KvMutation either =
        new KvMutation.Txn(
            List.of(absent), List.of(plain.putting("a", "1")), List.of(plain.putting("b", "2")));
    List<KvMutation> writes =
        List.of(
            plain.putting("c", "3"),
            KvOp.Delete.of(plain.key("c")),
            KvMutation.Txn.create(plain.key("d"), plain.key("d")),
            new KvMutation.PutForTime(plain.key("e/1"), plain.key("e"), PATIENCE.toNanos()),
            new KvMutation.DeletePart(plain.range("e/"), 2),
            either);
    plain.putAll("e/2", "e/3");
    try (Grant _ = one.lock("fenced").acquire(PATIENCE)) {
      for (KvMutation write : writes) {
        holder.execute(write);
      }
      assertFalse(holder.execute(KvAnswer.Decided.class, either).succeeded());
      var taken = holder.execute(KvAnswer.Decided.class, writes.get(2));
      assertEquals(List.of("d"), plain.names((KvAnswer.Found) taken.answers().getFirst()));
      assertEquals(1, one.counter("fenced").add(1));

      plain.execute(new KvOp.Delete(KeyRange.ofPrefix(Connection.bytes("dcore/lock/fenced/"))));
      for (KvMutation write : writes) {
        var failure = assertThrows(ExecutionException.class, () -> holder.execute(write));
        assertEquals(ErrorCode.LOCK_LOST, ErrorCode.of(failure), write::toString);
      }
      var failure = assertThrows(KvStoreFailed.class, () -> one.counter("fenced").add(1));
      assertEquals(ErrorCode.LOCK_LOST, failure.code());
    }
    assertEquals(List.of("a", "b", "d", "e/3"), plain.names(plain.range("")));
    one.counter("fenced").delete();
  }

  @Test
  void aStaleHolderIsFencedOff() {
    FencedResource resource = new FencedResource();
    assertEquals("a", resource.run(5, () -> "a"));
    assertEquals("b", resource.run(7, () -> "b"));
    assertThrows(IllegalStateException.class, () -> resource.run(5, () -> "c"));
  }

  private static List<String> names(List<Contender> contenders) {
    return contenders.stream().map(Contender::name).toList();
  }
}
