package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.Lock;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks a semaphore's rate in simulated time, its order, and its use beside a program of 0.7.
@Tag("slow")
@ExtendWith(InSimulator.class)
class SemaphoreTest {
  private static final int CALLERS = 32;
  private static final int ROUNDS = 12;

  private final AtomicInteger holders = new AtomicInteger();
  private final AtomicInteger holdersMax = new AtomicInteger();

  @ParameterizedTest
  @CsvSource({"100, 1", "100, 3", "16, 1", "2, 1", "16, 3"})
  void itIsNearlyAsFastAsALockForEachCaller(int permits, int programs) throws Exception {
    LocalCluster cluster = LocalCluster.start(3).awaitHealthy();
    IntFunction<Lock> own = i -> cluster.node(1 + i % programs).locks().lock("own" + i);
    IntFunction<Lock> shared = i -> cluster.node(1 + i % programs).locks().semaphore("s", permits);
    long _ = nanosOfRounds(own, 1); // Opens the sessions.

    double ratio = (double) nanosOfRounds(own, ROUNDS) / nanosOfRounds(shared, ROUNDS);

    assertTrue(ratio >= 0.7, "the ratio is " + ratio);
  }

  /// Two permits that are held for 10 ms can be granted 100 times in half a second.
  @ParameterizedTest
  @ValueSource(ints = {0, 2, 120})
  void callersThatGiveUpDoNotKeepThePermitsIdle(int waitMillis) throws Exception {
    LocalCluster cluster = LocalCluster.start(3).awaitHealthy();
    long _ = nanosOfRounds(i -> cluster.node(1 + i % 3).locks().lock("own" + i), 1);
    long end = Simulated.nanos() + 700_000_000;
    AtomicInteger grants = new AtomicInteger();
    List<Future<?>> callers = new ArrayList<>();
    for (int i = 0; i < 90; i++) {
      Lock semaphore = cluster.node(1 + i % 3).locks().semaphore("s", 2);
      callers.add(
          start(
              () -> {
                while (Simulated.nanos() < end) {
                  try (Grant _ = semaphore.acquire(Duration.ofMillis(waitMillis))) {
                    grants.addAndGet(Simulated.nanos() > end - 500_000_000 ? 1 : 0);
                    hold();
                  } catch (NotGranted _) {
                    Thread.sleep(1);
                  }
                }
                return true;
              }));
      Thread.sleep(Duration.ofNanos(100_000));
    }
    for (Future<?> caller : callers) {
      caller.get();
    }

    assertTrue(grants.get() >= 20, grants + " grants");
    assertEquals(2, holdersMax.get());
  }

  @Test
  void waitersOfAllProgramsAreServedInArrivalOrder() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Grant _ = cluster.node(1).locks().semaphore("s", 2).acquire(PATIENCE);
    Grant held = cluster.node(1).locks().semaphore("s", 2).acquire(PATIENCE);
    List<Future<Grant>> waiters = new ArrayList<>();
    for (int i = 0; i < 9; i++) {
      Lock semaphore = cluster.node(1 + i % 3).locks().semaphore("s", 2);
      waiters.add(start(() -> semaphore.acquire(PATIENCE)));
      Thread.sleep(200);
    }

    for (int served = 0; served < waiters.size(); served++) {
      assertEquals(served, waiters.stream().filter(Future::isDone).count());
      held.close();
      Grant next = waiters.get(served).get();
      assertTrue(next.fencingToken() > held.fencingToken());
      held = next;
      Thread.sleep(200);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 30})
  void anotherNumberOfPermitsIsRefusedAndFailsNobodyElse(int wrong) throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Lock right = cluster.node(1).locks().semaphore("s", 3);
    Lock other = cluster.node(2).locks().semaphore("s", wrong);
    Grant _ = right.acquire(PATIENCE);
    Future<Long> busy = start(() -> nanosOfRounds(_ -> right, 3));

    do {
      assertEquals(
          "others hold s with 3 permits, not " + wrong + ": use the same number everywhere",
          assertThrows(IllegalArgumentException.class, () -> other.acquire(PATIENCE)).getMessage());
    } while (!busy.isDone());

    long _ = busy.get();
    assertEquals(1, right.contenders().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void aProgramOfTheLastReleaseGetsItsTurnAtABusySemaphore(int waitSeconds) throws Exception {
    LocalCluster cluster = LocalCluster.start(1);
    Lock semaphore = cluster.node(1).locks().semaphore("s", 2);
    AtomicBoolean stop = new AtomicBoolean();
    List<Future<?>> callers = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      callers.add(start(() -> holdUntil(stop, semaphore, Duration.ofSeconds(waitSeconds))));
    }
    Thread.sleep(50);

    for (int turn = 0; turn < 3; turn++) {
      holdAsTheLastRelease(cluster.node(1).locks().store(), turn);
    }

    stop.set(true);
    for (Future<?> caller : callers) {
      caller.get();
    }
    assertEquals(2, holdersMax.get());
  }

  /// The program of 0.7 has found the semaphore idle, and enqueues at any moment of the caller's
  /// attempt. It takes its permit without another check.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aProgramOfTheLastReleaseThatIsAtTheGateDecidesThePermits(boolean readsInWrites)
      throws Exception {
    for (int delayMillis = 5; delayMillis < 150; delayMillis += 10) {
      MemoryStore memory = new MemoryStore();
      Lock semaphore =
          new LinearizableStore(new Distant(memory, readsInWrites), "new").semaphore("s", 2);
      byte[] gate = Bytes.utf8("dcore/gate/s/7-1");
      var _ = memory.execute(new KvOp.Put(gate, new byte[0])).get();
      Future<Grant> caller = start(() -> semaphore.acquire(PATIENCE));

      Thread.sleep(delayMillis);
      var _ = memory.execute(new KvOp.Put(Bytes.utf8("dcore/permits/s/5of7-2"), gate)).get();
      var _ = memory.execute(KvOp.Delete.of(gate)).get();

      assertEquals(
          "others hold s with 5 permits, not 2: use the same number everywhere",
          assertThrows(ExecutionException.class, caller::get).getCause().getMessage());
    }
  }

  /// The program of 0.7 has passed the gate, so nothing will refuse it any more.
  @Test
  void aProgramOfTheLastReleaseWithOtherPermitsIsNoticedBehindAPeer() throws Exception {
    MemoryStore memory = new MemoryStore();
    Lock semaphore = new LinearizableStore(new Distant(memory, true), "new").semaphore("s", 2);
    Grant _ = semaphore.acquire(PATIENCE);
    var _ = memory.execute(new KvOp.Put(Bytes.utf8("dcore/permits/s/5of7-2"), new byte[0])).get();

    assertEquals(
        "others hold s with 5 permits, not 2: use the same number everywhere",
        assertThrows(IllegalArgumentException.class, () -> semaphore.acquire(PATIENCE))
            .getMessage());
  }

  @Test
  void aProgramOfTheLastReleaseThatPausesAtTheGateFailsNoTryLock() throws Exception {
    MemoryStore memory = new MemoryStore();
    Lock semaphore = new LinearizableStore(memory, "new").semaphore("s", 2);
    byte[] gate = Bytes.utf8("dcore/gate/s/7-1");
    var _ = memory.execute(new KvOp.Put(gate, new byte[0])).get();
    Future<Grant> caller = start(() -> semaphore.acquire(Duration.ZERO));

    Thread.sleep(2_000);
    var _ = memory.execute(KvOp.Delete.of(gate)).get();

    assertTrue(caller.get().held());
  }

  @Test
  void aLaterWaiterDoesNotShareAWatchThatHasLongBeenSilent() throws Exception {
    MemoryStore memory = new MemoryStore();
    Lock holder = new LinearizableStore(memory, "holder").semaphore("s", 2);
    Lock waiter = new LinearizableStore(new FirstWatchIsSilent(memory), "waiter").semaphore("s", 2);
    List<Grant> held = List.of(holder.acquire(PATIENCE), holder.acquire(PATIENCE));
    Future<Grant> early = start(() -> waiter.acquire(PATIENCE));
    Thread.sleep(11_000);
    Future<Grant> late = start(() -> waiter.acquire(PATIENCE));
    Thread.sleep(1_000);

    held.forEach(Grant::close);

    assertTrue(Awaited.within(Duration.ofSeconds(1), late::isDone));
    assertTrue(late.get().held());
    assertFalse(early.isDone());
  }

  private static final class FirstWatchIsSilent extends Forwarding {
    private final AtomicBoolean isFirst = new AtomicBoolean(true);

    FirstWatchIsSilent(KvStore store) {
      super(store);
    }

    @Override
    public CompletableFuture<Notices> watch(KvWatch watch) {
      return super.watch(
          isFirst.getAndSet(false) ? new KvWatch(KvOp.only(Bytes.utf8("none")), 0) : watch);
    }
  }

  /// A store that a command or query reaches after 10 ms.
  private static final class Distant extends Forwarding {
    private final Executor later = CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS);
    private final boolean readsInWrites;

    Distant(KvStore store, boolean readsInWrites) {
      super(store);
      this.readsInWrites = readsInWrites;
    }

    @Override
    public Guarantees guarantees() {
      Guarantees it = super.guarantees();
      return new Guarantees(
          it.reads(),
          it.transactionStepsMax(),
          readsInWrites,
          it.watches(),
          it.leases(),
          it.durability());
    }

    @Override
    public CompletableFuture<KvAnswer> execute(KvMutation command) {
      return CompletableFuture.completedFuture(command).thenComposeAsync(super::execute, later);
    }

    @Override
    public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
      return CompletableFuture.completedFuture(query)
          .thenComposeAsync(it -> super.ask(it, level), later);
    }
  }

  private static class Forwarding implements KvStore {
    private final KvStore store;

    Forwarding(KvStore store) {
      this.store = store;
    }

    @Override
    public Guarantees guarantees() {
      return store.guarantees();
    }

    @Override
    public CompletableFuture<KvAnswer> execute(KvMutation command) {
      return store.execute(command);
    }

    @Override
    public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
      return store.ask(query, level);
    }

    @Override
    public CompletableFuture<KvAnswer> keepAlive(long lease) {
      return store.keepAlive(lease);
    }

    @Override
    public CompletableFuture<Notices> watch(KvWatch watch) {
      return store.watch(watch);
    }

    @Override
    public void close() {}
  }

  /// Uses the keys and the rule of 0.7: acquire the gate, enqueue, and take one of the two permits
  /// once it is free and at most three keys are in the queue.
  private void holdAsTheLastRelease(KvStore store, int turn) throws Exception {
    byte[] gate = Bytes.utf8("dcore/gate/s/7-" + turn);
    byte[] permit = Bytes.utf8("dcore/permits/s/2of7-" + turn);
    enqueue(store, gate, "dcore/gate/s/", 1, Integer.MAX_VALUE);
    enqueue(store, permit, "dcore/permits/s/", 2, 3);
    var _ = store.execute(KvOp.Delete.of(gate)).get();
    hold();
    var _ = store.execute(KvOp.Delete.of(permit)).get();
  }

  private static void enqueue(KvStore store, byte[] key, String prefix, int permits, int keysMax)
      throws Exception {
    long revision = store.execute(new KvOp.Put(key, new byte[0])).get().revision();
    Simulated.await(
        "the program of 0.7 starves in " + prefix,
        Duration.ofSeconds(3),
        () -> {
          List<KvItem> keys = StoreCalls.list(store, Bytes.utf8(prefix));
          return keys.size() <= keysMax
              && keys.stream().filter(each -> each.createRevision() < revision).count() < permits;
        });
  }

  private boolean holdUntil(AtomicBoolean stop, Lock semaphore, Duration wait) throws Exception {
    while (!stop.get()) {
      try (Grant _ = semaphore.acquire(wait)) {
        hold();
      } catch (NotGranted e) {
        assertTrue(wait.isZero(), e::toString);
      }
    }
    return true;
  }

  private void hold() throws InterruptedException {
    holdersMax.accumulateAndGet(holders.incrementAndGet(), Math::max);
    Thread.sleep(10);
    holders.decrementAndGet();
  }

  /// Returns how long all callers take to acquire and release their locks this many times.
  private static long nanosOfRounds(IntFunction<Lock> locks, int rounds) throws Exception {
    long began = Simulated.nanos();
    List<Future<Boolean>> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      Lock lock = locks.apply(i);
      callers.add(
          start(
              () -> {
                for (int round = 0; round < rounds; round++) {
                  lock.acquire(PATIENCE).close();
                }
                return true;
              }));
    }
    for (Future<Boolean> caller : callers) {
      assertTrue(caller.get());
    }
    return Simulated.nanos() - began;
  }

  private static <T> Future<T> start(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread _ = Thread.startVirtualThread(task);
    return task;
  }
}
