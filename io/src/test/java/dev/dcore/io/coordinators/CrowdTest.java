package dev.dcore.io.coordinators;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.coordinators.MemoryStore;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.recipes.locks.TokenBase;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.WatchNotice;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks many concurrent callers of one lock or counter within a program, and the load that they
/// put on the store.
@Tag("real-time")
class CrowdTest {
  private static final int CROWD = 200;
  private static final Duration LONG_LEASE = Duration.ofMinutes(2);

  private final MemoryStore memory = new MemoryStore();
  private final Counted counted = new Counted();
  private final LinearizableStore crowded = new LinearizableStore(counted, "crowded", LONG_LEASE);
  private final LinearizableStore other = new LinearizableStore(memory, "other", LONG_LEASE);

  @AfterEach
  void close() {
    crowded.close();
    other.close();
    memory.close();
  }

  @Test
  void localCallersAcquireInOrderAndAnotherProgramWaitsForOnlyAFew() throws Exception {
    Grant first = other.lock("l").acquire(PATIENCE);
    List<Future<Long>> tokens = crowd(() -> token(crowded.lock("l")));
    awaitContenders(other.lock("l"), 1 + LocalQueues.ADMITTED_MAX);
    Future<Long> latecomer = start(() -> token(other.lock("l")));
    awaitContenders(other.lock("l"), 2 + LocalQueues.ADMITTED_MAX);

    first.close();

    List<Long> inOrder = all(tokens);
    assertEquals(inOrder.stream().sorted().distinct().toList(), inOrder);
    assertTrue(latecomer.get() < inOrder.get(LocalQueues.ADMITTED_MAX));
  }

  @Test
  void aSuccessorInTheSameProgramDoesNotWaitForTheDeletion() throws Exception {
    Grant first = crowded.lock("l").acquire(PATIENCE);
    Future<Grant> successor = start(() -> crowded.lock("l").acquire(PATIENCE));
    awaitContenders(other.lock("l"), 2);
    counted.open = new CompletableFuture<>();

    Future<?> _ = start(Executors.callable(first::close));

    assertTrue(successor.get().held());
    assertFalse(first.held());
    assertEquals(2, other.lock("l").contenders().size());
    counted.open.complete(true);
  }

  @Test
  void aKeyThatALateRequestCreatesAgainHandsNothingOver() throws Exception {
    SessionGrant first = (SessionGrant) crowded.lock("l").acquire(PATIENCE);
    memory.execute(KvOp.Delete.of(first.key())).get();
    Grant holder = other.lock("l").acquire(PATIENCE);
    long lease = first.session().runner.held.get();
    memory.execute(new KvOp.Put(first.key(), new byte[0], lease)).get();
    Future<Boolean> overlaps =
        start(() -> crowded.lock("l").acquire(PATIENCE).held() && holder.held());
    counted.awaitWatches(1);

    first.close();
    counted.awaitWatches(2, overlaps);
    holder.close();

    assertFalse(overlaps.get());
  }

  @Test
  void theOnlyWaiterOfAnotherProgramAsksOnlyForItsOwnKey() throws Exception {
    Grant first = other.lock("l").acquire(PATIENCE);
    assertThrows(NotGranted.class, () -> crowded.lock("l").acquire(Duration.ZERO));
    assertEquals(0, counted.watches.get());
    Future<Grant> waiter = start(() -> crowded.lock("l").acquire(PATIENCE));
    counted.awaitWatches(1);
    assertEquals(0, counted.queries.get());

    first.close();

    assertTrue(waiter.get().held());
    assertEquals(0, counted.searches.get());
  }

  @Test
  void aSessionLearnsOfTheTokenBaseOnlyOnce() throws Exception {
    memory.execute(new KvOp.Put(TokenBase.key(), Bytes.utf8("1000000"))).get();
    var _ = token(crowded.lock("l"));
    int before = counted.commands.get();

    assertTrue(token(crowded.lock("l")) > 1_000_000);

    assertEquals(before + 2, counted.commands.get());
  }

  @Test
  void neitherAReaderNorAContenderThatGivesUpHandsTheLockOver() throws Exception {
    Grant holder = other.readLock("l").acquire(PATIENCE);
    Grant reader = crowded.readLock("l").acquire(PATIENCE);
    Future<Grant> quitter = start(() -> crowded.lock("l").acquire(PATIENCE));
    awaitContenders(other.lock("l"), 3);
    Future<Boolean> overlaps =
        start(() -> crowded.lock("l").acquire(PATIENCE).held() && holder.held());
    counted.awaitWatches(2);

    quitter.cancel(true);
    counted.awaitWatches(3, overlaps);
    reader.close();
    counted.awaitWatches(4, overlaps);
    holder.close();

    assertFalse(overlaps.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void callersThatGiveUpInTheProgramWriteNothing(boolean read) throws Exception {
    Lock lock = read ? crowded.readLock("l") : crowded.lock("l");
    Grant first = other.lock("l").acquire(PATIENCE);
    List<Future<Long>> patient = crowd(() -> token(lock));
    awaitContenders(lock, 1 + (read ? LocalQueues.SHARING_ADMITTED_MAX : LocalQueues.ADMITTED_MAX));
    int before = counted.commands.get();

    for (int i = 0; i < 20; i++) {
      assertThrows(NotGranted.class, () -> lock.acquire(Duration.ZERO));
    }

    assertEquals(before, counted.commands.get());
    first.close();
    assertEquals(CROWD, all(patient).stream().distinct().count());
  }

  @Test
  void callersWithoutAWaitAcquireExactlyWhatIsFree() throws Exception {
    assertEquals(CROWD, granted(crowd(() -> crowded.readLock("r").acquire(Duration.ZERO))));
    assertEquals(20, granted(crowd(() -> crowded.semaphore("s", 20).acquire(Duration.ZERO))));
    assertEquals(1, granted(crowd(() -> crowded.lock("l").acquire(Duration.ZERO))));
  }

  @Test
  void aCallerGivesUpInTimeWhenThoseAheadWillTakeWhatIsFree() throws Exception {
    Lock semaphore = crowded.semaphore("s", 3);
    semaphore.acquire(PATIENCE).close();
    counted.open = new CompletableFuture<>();
    List<Future<Long>> patient = crowd(() -> token(semaphore));
    int before = counted.queries.get();

    assertThrows(NotGranted.class, () -> semaphore.acquire(Duration.ZERO));

    assertEquals(before + 1, counted.queries.get());
    counted.open.complete(true);
    assertEquals(CROWD, all(patient).size());
  }

  @Test
  void aPermitCostsTwoWritesAndItsWaitersShareAWatch() throws Exception {
    Lock semaphore = crowded.semaphore("s", 2);
    var _ = token(semaphore);
    List<Grant> held = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      held.add(other.semaphore("s", 2).acquire(PATIENCE));
    }
    int before = counted.commands.get();
    List<Future<Long>> tokens = crowd(() -> token(semaphore));
    awaitContenders(semaphore, 2 + LocalQueues.SHARING_ADMITTED_MAX);
    counted.awaitWatches(1);
    assertTrue(counted.watches.get() < SharedWatches.DEDICATED_MAX, counted.watches + " watches");

    held.forEach(Grant::close);

    assertEquals(CROWD, all(tokens).stream().distinct().count());
    assertEquals(before + 2 * CROWD, counted.commands.get());
  }

  /// A contender that missed its notification would not check again for 30 seconds.
  @Test
  void contendersForManyLocksShareAWatch() throws Exception {
    List<Grant> held = new ArrayList<>();
    List<Future<Long>> tokens = new ArrayList<>();
    for (int i = 0; i < CROWD; i++) {
      String name = "l" + i;
      held.add(other.lock(name).acquire(PATIENCE));
      tokens.add(start(() -> token(crowded.lock(name))));
      awaitContenders(other.lock(name), 2);
    }

    held.forEach(Grant::close);

    assertEquals(CROWD, assertTimeout(Duration.ofSeconds(25), () -> all(tokens)).size());
    assertTrue(
        counted.watches.get() < 2 * SharedWatches.DEDICATED_MAX, counted.watches + " watches");
  }

  @Test
  void aSharedWatchReplaysEarlierChangesToANewWatcher() throws Exception {
    SharedWatches watches = new SharedWatches(memory);
    byte[] key = Bytes.utf8("dcore/lock/l/w/1");
    KeyRange only = KvOp.only(key);
    long before = memory.execute(new KvOp.Put(key, key)).get().revision();
    for (int i = 0; i < SharedWatches.DEDICATED_MAX; i++) {
      var _ = watches.watch(new KvWatch(only, 0)).get();
    }
    KvStore.Notices first = watches.watch(new KvWatch(only, before + 1)).get();
    var _ = memory.execute(new KvOp.Put(Bytes.utf8("dcore/lock/m/w/1"), key)).get();
    long deleted = memory.execute(KvOp.Delete.of(key)).get().revision();
    List<WatchNotice> told = first.next().get();
    assertEquals(List.of(deleted), told.stream().map(WatchNotice::revision).toList());

    assertEquals(told, watches.watch(new KvWatch(only, deleted)).get().next().get());
    assertEquals(
        new WatchNotice.Resync(before),
        watches.watch(new KvWatch(only, before)).get().next().get().getFirst());
  }

  @Test
  void closingFailsAllLocallyQueuedCallers() throws Exception {
    try (Grant _ = other.lock("l").acquire(PATIENCE)) {
      List<Future<Long>> waiting = crowd(() -> token(crowded.lock("l")));

      crowded.close();

      for (Future<Long> each : waiting) {
        assertInstanceOf(IllegalStateException.class, failure(each));
      }
    }
  }

  @Test
  void additionsShareACommandAndEachGetsItsOwnSum() throws Exception {
    counted.open = new CompletableFuture<>();
    List<Future<Long>> sums = crowd(() -> crowded.counter("c").add(1));

    counted.open.complete(true);

    assertEquals(LongStream.rangeClosed(1, CROWD).boxed().toList(), all(sums));
    assertTrue(counted.commands.get() <= 2, counted.commands + " commands");
  }

  @Test
  void anAdditionThatOverflowsFailsAlone() throws Exception {
    Counter counter = crowded.counter("c");
    counted.open = new CompletableFuture<>();
    List<Future<Long>> sums = new ArrayList<>();
    for (long amount : new long[] {Long.MAX_VALUE - 5, 6, 2, -10}) {
      sums.add(start(() -> counter.add(amount)));
    }

    counted.open.complete(true);

    assertInstanceOf(ArithmeticException.class, failure(sums.remove(1)));
    assertEquals(3, all(sums).size());
    assertEquals(Long.MAX_VALUE - 13, counter.get());
  }

  private static long token(Lock lock) throws Exception {
    try (Grant grant = lock.acquire(PATIENCE)) {
      return grant.fencingToken();
    }
  }

  private static void awaitContenders(Lock lock, int count) throws Exception {
    List<Contender> contenders;
    do {
      contenders = lock.contenders();
    } while (contenders.size() < count);
    assertEquals(count, contenders.size());
  }

  /// Starts `CROWD` concurrent callers, one after another.
  private static <T> List<Future<T>> crowd(Callable<T> call) {
    List<Future<T>> calls = new ArrayList<>();
    for (int i = 0; i < CROWD; i++) {
      calls.add(start(call));
    }
    return calls;
  }

  /// Starts the call on a new thread, and returns once it blocks or completes.
  private static <T> Future<T> start(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread thread = Thread.startVirtualThread(task);
    while (thread.getState() == Thread.State.RUNNABLE
        || thread.getState() == Thread.State.BLOCKED) {
      LockSupport.parkNanos(50_000);
    }
    return task;
  }

  private static <T> List<T> all(List<Future<T>> calls) throws Exception {
    List<T> results = new ArrayList<>();
    for (Future<T> each : calls) {
      results.add(each.get());
    }
    return results;
  }

  private static int granted(List<Future<Grant>> calls) throws InterruptedException {
    int granted = 0;
    for (Future<Grant> each : calls) {
      try {
        granted += each.get().held() ? 1 : 0;
      } catch (ExecutionException e) {
        assertInstanceOf(NotGranted.class, e.getCause());
      }
    }
    return granted;
  }

  private static Throwable failure(Future<?> call) {
    return assertThrows(ExecutionException.class, call::get).getCause();
  }

  /// Counts calls to the store, and delays commands until `open` completes.
  private final class Counted implements KvStore {
    private final AtomicInteger commands = new AtomicInteger();
    private final AtomicInteger watches = new AtomicInteger();
    private final AtomicInteger queries = new AtomicInteger();
    private final AtomicInteger searches = new AtomicInteger();
    private volatile CompletableFuture<Boolean> open = CompletableFuture.completedFuture(true);

    /// Waits until `count` watches have been opened or any of `calls` has completed.
    void awaitWatches(int count, Future<?>... calls) {
      while (watches.get() < count && Stream.of(calls).noneMatch(Future::isDone)) {
        LockSupport.parkNanos(50_000);
      }
    }

    @Override
    public Guarantees guarantees() {
      return memory.guarantees();
    }

    @Override
    public CompletableFuture<KvAnswer> execute(KvMutation command) {
      commands.incrementAndGet();
      return open.thenCompose(_ -> memory.execute(command));
    }

    @Override
    public CompletableFuture<KvAnswer> ask(KvQuery query, ReadLevel level) {
      queries.incrementAndGet();
      searches.addAndGet(query instanceof KvQuery.Get ? 0 : 1);
      return memory.ask(query, level);
    }

    @Override
    public CompletableFuture<KvAnswer> keepAlive(long lease) {
      return memory.keepAlive(lease);
    }

    @Override
    public CompletableFuture<Notices> watch(KvWatch watch) {
      watches.incrementAndGet();
      return memory.watch(watch);
    }

    @Override
    public void close() {}
  }
}
