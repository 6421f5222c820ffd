package dev.dcore.sim.program;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Barrier;
import dev.dcore.io.coordinators.FencedLock;
import dev.dcore.io.coordinators.FencedReadWriteLock;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.io.coordinators.LockLost;
import dev.dcore.io.coordinators.NotGranted;
import dev.dcore.io.coordinators.StoreCalls;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the JDK's `Lock` and `ReadWriteLock` contracts on complete nodes.
@ExtendWith(InSimulator.class)
@SuppressWarnings("LockNotBeforeTry") // The order of the calls is what is tested.
class JavaLocksTest {
  private static final Duration A_WHILE = Duration.ofSeconds(1);

  @Test
  void aLockIsReentrantThroughEveryHandleAndBelongsToItsThread() throws Exception {
    LinearizableStore locks = locks();
    FencedLock lock = locks.lock("l").asJavaLock();
    lock.lock();
    long token = lock.fencingToken();

    assertTrue(locks.readWriteLock("l").writeLock().tryLock());

    assertEquals(2, lock.holdCount());
    assertEquals(token, lock.fencingToken());
    assertFalse(start(lock::isHeldByCurrentThread).get());
    start(() -> assertThrowsExactly(IllegalMonitorStateException.class, lock::unlock)).get();
    lock.unlock();
    assertFalse(isFree(lock));
    lock.unlock();
    assertTrue(isFree(lock));
    assertThrowsExactly(IllegalMonitorStateException.class, lock::unlock);
    assertThrowsExactly(IllegalMonitorStateException.class, lock::fencingToken);
    assertThrows(UnsupportedOperationException.class, lock::newCondition);
  }

  @Test
  void aThreadHoldsOnePermitHoweverOftenItLocks() throws Exception {
    LinearizableStore locks = locks();
    FencedLock permit = locks.semaphore("l", 2).asJavaLock();
    permit.lock();
    permit.lock();

    assertTrue(isFree(permit));
    assertFalse(locks.lock("l").asJavaLock().isHeldByCurrentThread());
    var _ = locks.semaphore("l", 2).acquire(A_WHILE);
    assertFalse(isFree(permit));
  }

  @Test
  void aTimedWaitLastsItsTime() throws Exception {
    FencedLock lock = locks().lock("l").asJavaLock();
    lock.lock();
    long began = Simulated.nanos();

    assertFalse(start(() -> lock.tryLock(5, SECONDS)).get());

    assertEquals(5, Math.round((Simulated.nanos() - began) / 1e9));
    assertFalse(start(() -> lock.tryLock(Long.MIN_VALUE, SECONDS)).get());
    Future<Boolean> patient = start(() -> lock.tryLock(Long.MAX_VALUE, SECONDS));
    assertFalse(Awaited.within(A_WHILE, patient::isDone));
    lock.unlock();
    assertTrue(patient.get());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aTimedWaitEndsSoonAtTheGateOfASemaphore(int holders) throws Exception {
    LinearizableStore locks = locks();
    var _ = locks.store().execute(new KvOp.Put(Bytes.utf8("dcore/gate/s/dead"), new byte[0])).get();
    for (int holder = 1; holder <= holders; holder++) {
      byte[] key = Bytes.utf8("dcore/permits/s/2of1-" + holder);
      var _ = locks.store().execute(new KvOp.Put(key, new byte[0])).get();
    }

    Future<Boolean> timed = start(() -> locks.semaphore("s", 2).asJavaLock().tryLock(1, SECONDS));

    assertFalse(timed.get(6, SECONDS));
  }

  @Test
  void aTimedWaitAtABarrierEndsSoonWithoutAMajority() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    Barrier barrier = cluster.node(1).locks().barrier("b", 2);
    cluster.cutOff(1);

    Future<?> timed = start(() -> assertThrows(KvStoreFailed.class, () -> barrier.await(A_WHILE)));

    assertInstanceOf(NotGranted.class, timed.get(3, SECONDS));
  }

  @Test
  void aTimeoutTellsAHeldLockFromASilentStore() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    var _ = cluster.node(2).locks().lock("l").acquire(Duration.ofMinutes(1));
    var lock = cluster.node(1).locks().lock("l");

    assertTrue(assertThrows(NotGranted.class, () -> lock.acquire(A_WHILE)).taken());
    cluster.cutOff(1);
    assertFalse(assertThrows(NotGranted.class, () -> lock.acquire(A_WHILE)).taken());
  }

  @Test
  void lockIgnoresAnInterruptAndKeepsTheStatus() throws Exception {
    FencedLock lock = locks().lock("l").asJavaLock();
    Thread.currentThread().interrupt();
    assertTrue(lock.tryLock());
    assertTrue(Thread.interrupted());
    FutureTask<Boolean> waiter =
        new FutureTask<>(
            () -> {
              lock.lock();
              lock.unlock();
              return Thread.interrupted();
            });
    Thread thread = Thread.startVirtualThread(waiter);
    Thread.sleep(A_WHILE);

    thread.interrupt();

    assertFalse(Awaited.within(A_WHILE, waiter::isDone));
    lock.unlock();
    assertTrue(waiter.get());
  }

  @Test
  void anInterruptedWaiterLeavesTheQueue() throws Exception {
    LinearizableStore locks = locks();
    FencedLock lock = locks.lock("l").asJavaLock();
    lock.lock();
    FutureTask<?> waiter =
        new FutureTask<>(() -> assertThrows(InterruptedException.class, lock::lockInterruptibly));
    Thread thread = Thread.startVirtualThread(waiter);
    Thread.sleep(A_WHILE);

    thread.interrupt();

    waiter.get();
    assertEquals(1, locks.lock("l").contenders().size());
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, lock::lockInterruptibly);
    Thread.currentThread().interrupt();
    assertThrows(InterruptedException.class, () -> lock.tryLock(1, SECONDS));
    assertEquals(1, lock.holdCount());
  }

  @Test
  void aReaderLocksAgainWhileAWriterWaitsButCannotUpgrade() throws Exception {
    FencedReadWriteLock lock = locks().readWriteLock("l");
    lock.readLock().lock();
    assertTrue(isFree(lock.readLock()));
    Future<Long> writer = waiting(lock.writeLock());

    lock.readLock().lock();

    assertFalse(isFree(lock.readLock()));
    assertFalse(lock.writeLock().tryLock(1, SECONDS));
    assertThrowsExactly(IllegalMonitorStateException.class, lock.writeLock()::lock);
    assertThrowsExactly(IllegalMonitorStateException.class, lock.writeLock()::unlock);
    lock.readLock().unlock();
    assertFalse(Awaited.within(A_WHILE, writer::isDone));
    lock.readLock().unlock();
    writer.get();
  }

  @Test
  void aDowngradeAdmitsReadersAndKeepsTheGrant() throws Exception {
    LinearizableStore locks = locks();
    FencedReadWriteLock lock = locks.readWriteLock("l");
    lock.writeLock().lock();
    CompletableFuture<Boolean> lost = new CompletableFuture<>();
    lock.writeLock().grant().onLoss(() -> lost.complete(true));
    Future<Long> reader = waiting(lock.readLock());

    lock.readLock().lock();
    lock.writeLock().unlock();

    reader.get();
    assertFalse(isFree(lock.writeLock()));
    assertTrue(lock.readLock().isHeldByCurrentThread());
    assertFalse(lost.isDone());
    deleteFirstKey(locks);
    assertTrue(lost.get());
  }

  @Test
  void aDowngradeAdmitsNoWaitingWriter() throws Exception {
    FencedReadWriteLock lock = locks().readWriteLock("l");
    lock.writeLock().lock();
    Future<Long> writer = waiting(lock.writeLock());

    lock.readLock().lock();
    lock.writeLock().unlock();

    assertFalse(Awaited.within(A_WHILE, writer::isDone));
    lock.readLock().unlock();
    writer.get();
    assertTrue(isFree(lock.writeLock()));
  }

  @Test
  void aDowngradeDoesNotHideThatTheKeyWasDeleted() throws Exception {
    LinearizableStore locks = locks();
    FencedReadWriteLock lock = locks.readWriteLock("l");
    lock.writeLock().lock();
    lock.readLock().lock();
    deleteFirstKey(locks);
    var _ = locks.lock("l").acquire(A_WHILE);

    lock.writeLock().unlock();

    assertTrue(Awaited.within(LinearizableStore.LEASE, () -> lock.readLock().holdCount() == 0));
  }

  @Test
  void aPartitionedHolderIsNotifiedAndThenWaitsThroughTheOutage() throws Exception {
    LocalCluster cluster = LocalCluster.start(3);
    FencedLock lock = cluster.node(1).locks().lock("l").asJavaLock();
    lock.lock();
    lock.lock();
    long first = lock.fencingToken();
    cluster.cutOff(1);
    long second = token(cluster.node(2).locks().lock("l").asJavaLock());

    assertThrows(LockLost.class, lock::lock);
    assertThrows(LockLost.class, lock::fencingToken);
    assertFalse(lock.isHeldByCurrentThread());
    assertThrows(LockLost.class, lock::unlock);
    assertThrows(LockLost.class, lock::unlock);
    assertThrowsExactly(IllegalMonitorStateException.class, lock::unlock);

    assertFalse(lock.tryLock());
    Future<Long> third = start(() -> token(lock));
    assertFalse(Awaited.within(Duration.ofSeconds(40), third::isDone));
    cluster.heal();
    assertTrue(first < second && second < third.get());
  }

  /// This happens when a pooled thread runs `if (lock.isHeldByCurrentThread()) lock.unlock()`.
  @Test
  void aThreadThatHasSeenItsLossCanLockAgainWithoutUnlocking() throws Exception {
    LinearizableStore locks = locks();
    FencedLock lock = locks.lock("l").asJavaLock();
    lock.lock();
    long first = lock.fencingToken();
    deleteFirstKey(locks);
    assertTrue(Awaited.within(LinearizableStore.LEASE, () -> !lock.isHeldByCurrentThread()));

    lock.lock();

    assertEquals(1, lock.holdCount());
    assertTrue(lock.fencingToken() > first);
  }

  @Test
  void aWaiterWhoseKeyIsDeletedQueuesAgain() throws Exception {
    LinearizableStore locks = locks();
    FencedReadWriteLock lock = locks.readWriteLock("l");
    lock.writeLock().lock();
    Future<Long> reader = waiting(lock.readLock());

    deleteFirstKey(locks);
    lock.writeLock().unlock();

    assertTrue(reader.get() > 0);
  }

  @Test
  void theLockOfAThreadThatHasEndedIsReleased() throws Exception {
    FencedLock lock = locks().lock("l").asJavaLock();
    Thread.startVirtualThread(lock::lock).join();

    assertTrue(lock.tryLock(3, SECONDS));

    Thread.sleep(Duration.ofSeconds(3));
    assertTrue(lock.isHeldByCurrentThread());
  }

  @Test
  void closingTheNodeEndsHoldersAndWaiters() throws Exception {
    Node node = LocalCluster.start(1).node(1);
    FencedLock lock = node.locks().lock("l").asJavaLock();
    lock.lock();
    Future<Long> waiter = waiting(lock);

    node.close();

    assertInstanceOf(
        IllegalStateException.class,
        assertThrows(ExecutionException.class, waiter::get).getCause());
    assertEquals(
        "the lock l was lost: the coordination client is closed",
        assertThrows(LockLost.class, lock::unlock).getMessage());
    assertThrows(IllegalStateException.class, lock::lock);
    assertThrows(IllegalStateException.class, lock::tryLock);
  }

  private static LinearizableStore locks() throws Exception {
    return LocalCluster.start(1).node(1).locks();
  }

  /// Readers' keys sort before writers' keys.
  private static void deleteFirstKey(LinearizableStore locks) throws Exception {
    byte[] key = StoreCalls.list(locks.store(), Bytes.utf8("dcore/lock/l/")).getFirst().key();
    var _ = locks.store().execute(KvOp.Delete.of(key)).get();
  }

  /// Returns whether another thread can acquire the lock without waiting.
  private static boolean isFree(FencedLock lock) throws Exception {
    return start(
            () -> {
              boolean free = lock.tryLock();
              if (free) {
                lock.unlock();
              }
              return free;
            })
        .get();
  }

  private static Future<Long> waiting(FencedLock lock) throws Exception {
    Future<Long> token = start(() -> token(lock));
    assertFalse(Awaited.within(A_WHILE, token::isDone));
    return token;
  }

  private static long token(FencedLock lock) {
    lock.lock();
    try {
      return lock.fencingToken();
    } finally {
      lock.unlock();
    }
  }

  private static <T> Future<T> start(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread _ = Thread.startVirtualThread(task);
    return task;
  }
}
