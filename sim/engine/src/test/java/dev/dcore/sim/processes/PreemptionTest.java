package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.assertPassed;
import static dev.dcore.sim.processes.Trials.saidBy;
import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.runtime.Preemption;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks where a process's threads are preempted, and which behaviour preemption must preserve.
@Tag("slow")
final class PreemptionTest {
  private static final int SEEDS = 60;
  private static final FaultChoice CALM = new FaultChoice(List.of(), FaultChoice.Strength.NONE);

  /// Lazily runs the process once per seed.
  private static Stream<Simulated.Outcome> runs(
      Preemption where, Class<?> main, String... arguments) {
    return LongStream.rangeClosed(1, SEEDS)
        .mapToObj(
            seed ->
                Trials.attempt(
                    seed,
                    CALM,
                    _ -> {
                      Simulated.preempt(where);
                      Simulated.machine("one").start(main, arguments).awaitExit();
                    }));
  }

  private static boolean finds(String why, Stream<Simulated.Outcome> runs) {
    return runs.anyMatch(end -> end.why().startsWith(why));
  }

  /// Two threads increment a counter with a separate read and write.
  static class LosesAnUpdate {
    static volatile int ofClass;

    static class Base {
      volatile int inherited;
    }

    static final class Derived extends Base {}

    @SuppressWarnings("serial")
    static final class Atomic extends AtomicInteger {}

    interface Counter {
      int get();

      void set(int next);
    }

    static final class Guarded implements Counter {
      static int shared;
      int value;

      @Override
      public synchronized int get() {
        return value;
      }

      @Override
      public synchronized void set(int next) {
        value = next;
      }

      static synchronized int exchange(int least) {
        shared = Math.max(shared, least);
        return shared;
      }
    }

    @SuppressWarnings("serial") // Its default version depends on the modifier.
    static final class Saved implements Serializable {
      int value;

      synchronized int exchange(int least) {
        value = Math.max(value, least);
        return value;
      }
    }

    private final Saved saved = new Saved();
    private final Derived derived = new Derived();
    private final Atomic atomic = new Atomic();
    private final Counter counter = new Guarded();
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Integer> queue = new ConcurrentLinkedQueue<>();
    private final Map<Integer, Integer> wrapped = Collections.synchronizedMap(new TreeMap<>());
    private final List<Integer> list = new ArrayList<>();
    private final int[] array = new int[1];
    private int plain;

    void main(String[] arguments) throws Exception {
      VarHandle handle = MethodHandles.arrayElementVarHandle(int[].class);
      int[] seen = new int[2];
      Thread other = new Thread(() -> seen[0] = increment(arguments[0], handle));
      other.start();
      Thread.sleep(0, 1);
      seen[1] = increment(arguments[0], handle);
      other.join();
      assert seen[0] != seen[1] : "an update is lost";
    }

    private int increment(String how, VarHandle handle) {
      return switch (how) {
        case "static volatile" -> next(() -> ofClass, n -> ofClass = n);
        case "inherited volatile" -> next(() -> derived.inherited, n -> derived.inherited = n);
        case "subclass of an atomic" -> next(() -> atomic.get(), n -> atomic.set(n));
        case "synchronized method" -> next(counter::get, counter::set);
        case "static synchronized" -> next(() -> Guarded.exchange(0), Guarded::exchange);
        case "serializable" -> next(() -> saved.exchange(0), n -> saved.exchange(n));
        case "lock" -> next(() -> locked(0), this::locked);
        case "queue" -> next(() -> queue.size(), n -> queue.add(n));
        case "wrapper" -> next(() -> wrapped.size(), n -> wrapped.put(n, n));
        case "handle" ->
            next(() -> (int) handle.getVolatile(array, 0), n -> handle.setVolatile(array, 0, n));
        case "field" -> next(() -> plain, n -> plain = n);
        case "array" -> next(() -> array[0], n -> array[0] = n);
        case "list" -> next(() -> list.size(), n -> list.add(n));
        default -> throw new IllegalArgumentException(how);
      };
    }

    private static int next(IntSupplier read, IntConsumer write) {
      int next = read.getAsInt() + 1;
      write.accept(next);
      return next;
    }

    private int locked(int least) {
      lock.lock();
      try {
        plain = Math.max(plain, least);
        return plain;
      } finally {
        lock.unlock();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "static volatile",
        "inherited volatile",
        "subclass of an atomic",
        "synchronized method",
        "static synchronized",
        "serializable",
        "lock",
        "queue",
        "wrapper",
        "handle"
      })
  void eachKindOfSynchronizationIsAPoint(String how) {
    assertTrue(
        finds("an update is lost", runs(Preemption.SYNCHRONIZATION, LosesAnUpdate.class, how)));
  }

  @ParameterizedTest
  @CsvSource({
    "field, FIELDS, true",
    "array, FIELDS, true",
    "list, FIELDS, true",
    "list, SYNCHRONIZATION, true",
    "lock, NONE, false"
  })
  void theOptionSelectsThePoints(String how, Preemption where, boolean found) {
    assertEquals(found, finds("an update is lost", runs(where, LosesAnUpdate.class, how)));
  }

  /// Threads that wake tens of milliseconds apart each claim one seat.
  static final class SleepsFirst {
    final AtomicInteger sold = new AtomicInteger();

    void main() {
      for (int millis : new int[] {20, 45, 70}) {
        new Thread(() -> buy(millis)).start();
      }
    }

    private void buy(int millis) {
      LockSupport.parkNanos(millis * 1_000_000L);
      assert sold.get() > 0 || sold.incrementAndGet() == 1 : "the threads overlap";
    }
  }

  /// Only the first of many equal threads leaves the state inconsistent, for one instruction.
  static final class OpensOnce {
    final AtomicInteger users = new AtomicInteger();
    volatile boolean isOpen;

    void main() throws InterruptedException {
      for (int i = 0; i < 16; i++) {
        new Thread(this::use).start();
      }
      Thread.sleep(20);
      assert users.get() == 0 || isOpen : "the threads overlap";
    }

    private synchronized void use() {
      if (users.incrementAndGet() == 1) {
        isOpen = true;
      }
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {SleepsFirst.class, OpensOnce.class})
  void evenSeedsOverlapThreadsThatWakeAtDifferentTimes(Class<?> main) {
    List<Simulated.Outcome> runs = runs(Preemption.SYNCHRONIZATION, main).toList();
    long found =
        IntStream.range(0, SEEDS)
            .filter(i -> i % 2 == 1 && runs.get(i).why().startsWith("the threads overlap"))
            .count();
    assertTrue(found >= 2, found + " even seeds fail");
  }

  static final class ChecksAMarker {
    void main() throws Exception {
      FutureTask<Boolean> other = new FutureTask<>(ChecksAMarker::claim);
      new Thread(other).start();
      Thread.sleep(0, 1);
      boolean claimed = claim();
      assert claimed != other.get() : "both have claimed the file";
    }

    private static boolean claim() throws IOException {
      Path marker = Path.of("/marker");
      if (Files.exists(marker)) {
        return false;
      }
      Files.write(marker, new byte[1]);
      return true;
    }
  }

  @Test
  void aThreadCanOvertakeAnotherBetweenTwoFileOperations() {
    assertTrue(finds("both have claimed", runs(Preemption.SYNCHRONIZATION, ChecksAMarker.class)));
  }

  static final class RewritesAFile {
    void main() throws Exception {
      Path file = Files.writeString(Path.of("/settings"), "old");
      var read = new FutureTask<>(() -> Files.readString(file));
      new Thread(read).start();
      Files.writeString(file, "new");
      assert !read.get().isEmpty() : "the file is empty";
    }
  }

  @Test
  void aThreadCanReadAFileThatAnotherHasOnlyTruncated() {
    assertTrue(finds("the file is empty", runs(Preemption.SYNCHRONIZATION, RewritesAFile.class)));
  }

  /// Takes no time by itself, so only preemptions can make it miss its deadline.
  static final class HasADeadline {
    void main() throws InterruptedException {
      CountDownLatch done = new CountDownLatch(8);
      for (int i = 0; i < 2; i++) {
        new Thread(
                () -> {
                  done.countDown();
                  done.countDown();
                  done.countDown();
                  done.countDown();
                })
            .start();
      }
      assert done.await(3, TimeUnit.SECONDS) : "the timer came first";
    }
  }

  @Test
  void aDeadlineThatAllowsForTheDelaysOfOddSeedsHoldsInAll() {
    runs(Preemption.SYNCHRONIZATION, HasADeadline.class).forEach(Trials::assertPassed);
  }

  static final class AwaitsBriefly {
    void main() throws InterruptedException {
      CountDownLatch done = new CountDownLatch(1);
      new Thread(() -> done.countDown()).start();
      assert done.await(50, TimeUnit.MILLISECONDS) : "the timer came first";
    }
  }

  @Test
  void aTimerOvertakesAPreemptedThreadUntilTheFaultsAreHealed() {
    assertTrue(
        finds("the timer came first", runs(Preemption.SYNCHRONIZATION, AwaitsBriefly.class)));
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertPassed(
          Trials.attempt(
              seed,
              CALM,
              _ -> {
                Simulated.heal();
                Simulated.machine("one").start(AwaitsBriefly.class).awaitExit();
              }));
    }
  }

  static final class Spins {
    static volatile boolean ready;

    void main() {
      new Thread(() -> ready = true).start();
      long spins = 0;
      while (!ready) {
        assert ++spins < 100_000 : "the other thread never runs";
      }
    }
  }

  @Test
  void aThreadThatSpinsLetsTheOthersRun() {
    runs(Preemption.SYNCHRONIZATION, Spins.class).forEach(Trials::assertPassed);
  }

  /// Has every kind of member that the default `serialVersionUID` includes or omits.
  @SuppressWarnings({"serial", "unused", "ProtectedMembersInFinalClass"})
  protected static class Stored implements Serializable, Cloneable {
    static final List<String> NAMES = List.of();
    private static int count;
    private transient int cached;
    private volatile String[] values;

    Stored() {}

    private Stored(int cached) {}

    synchronized void change(String... to) {}

    synchronized void change() {}

    private synchronized void hidden() {}
  }

  static final class Unchanged {
    synchronized long fails(long first, double second) {
      for (int i = 0; i < first; i++) {
        second++;
      }
      throw new IllegalStateException(Thread.holdsLock(this) + " " + second);
    }

    void main() {
      say(assertThrows(IllegalStateException.class, () -> fails(2, 1)).getMessage());
      assertFalse(Thread.holdsLock(this));
      say(ObjectStreamClass.lookup(Stored.class).getSerialVersionUID());
    }
  }

  @Test
  void synchronizedMethodsKeepTheirMeaningAndTheirSerialVersion() {
    long version = ObjectStreamClass.lookup(Stored.class).getSerialVersionUID();

    assertEquals(List.of("true 3.0", String.valueOf(version)), saidBy(Unchanged.class));
  }

  static final class Caches {
    void main() {
      WeakReference<String> cached = new WeakReference<>("kept".repeat(2));
      System.gc();
      say(cached.get());
    }
  }

  @Test
  void theCollectorDoesNotDecideWhichPointsAProgramPasses() {
    assertEquals(List.of("keptkept"), saidBy(Caches.class));
  }

  static final class Reflects {
    Reflects(String name) {}

    Reflects(int number) {}

    Reflects() {}

    void toString(int unusedWidth) {}

    void zeal() {}

    void add() {}

    void main() {
      for (var each : Reflects.class.getDeclaredMethods()) {
        say(each.getName());
      }
      for (var each : Reflects.class.getDeclaredConstructors()) {
        say(List.of(each.getParameterTypes()));
      }
    }
  }

  /// The order of reflected members determines the order in which a framework reaches preemption
  /// points.
  @Test
  void reflectionHasTheSameOrderInEveryRun() {
    assertEquals(
        List.of("add", "main", "toString", "zeal", "[]", "[int]", "[class java.lang.String]"),
        saidBy(Reflects.class));
  }

  static final class HashesALambda {
    void main() {
      Runnable lambda = () -> {};
      say(lambda.getClass().hashCode());
    }
  }

  @Test
  void theClassOfALambdaHasTheSameHashInEveryRun() {
    assertEquals(saidBy(HashesALambda.class), saidBy(HashesALambda.class));
  }

  @SuppressWarnings("JdkObsolete")
  static final class InitializesBesideALock {
    static final ReentrantLock LOCK = new ReentrantLock();
    static final AtomicInteger IDS = new AtomicInteger();
    static final IntSupplier SERIALIZABLE = new Sequence();
    static final Map<String, Integer> WRAPPED = Collections.synchronizedMap(new TreeMap<>());
    static final Hashtable<String, Integer> TABLE = new Hashtable<>();
    static final Map<String, Integer> CONCURRENT = new ConcurrentHashMap<>();
    static String kind = "";

    static final class Holder {
      static final int ID = nextId();
    }

    @SuppressWarnings("serial") // Its default version depends on the modifier.
    static final class Sequence implements Serializable, IntSupplier {
      @Override
      public synchronized int getAsInt() {
        return IDS.incrementAndGet();
      }
    }

    static synchronized int inMonitor() {
      return IDS.incrementAndGet();
    }

    static int inLock() {
      LOCK.lock();
      try {
        return IDS.incrementAndGet();
      } finally {
        LOCK.unlock();
      }
    }

    static int nextId() {
      BiFunction<String, Integer, Integer> next = (_, _) -> IDS.incrementAndGet();
      return switch (kind) {
        case "monitor" -> inMonitor();
        case "lock" -> inLock();
        case "serializable" -> SERIALIZABLE.getAsInt();
        case "wrapper" -> WRAPPED.compute("id", next);
        case "hashtable" -> TABLE.compute("id", next);
        case "bucket" -> CONCURRENT.compute("id", next);
        default -> throw new IllegalArgumentException(kind);
      };
    }

    void main(String[] arguments) {
      kind = arguments[0];
      new Thread(() -> say(nextId() + Holder.ID)).start();
      new Thread(() -> say(Holder.ID)).start();
      new Thread(() -> say(Holder.ID)).start();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"monitor", "lock", "serializable", "wrapper", "hashtable", "bucket"})
  void aStaticInitializerGetsTheLockOfAPreemptedThread(String kind) {
    runs(Preemption.SYNCHRONIZATION, InitializesBesideALock.class, kind)
        .forEach(Trials::assertPassed);
  }

  /// In a `ConcurrentHashMap` bucket with many collisions, a writer waits for readers in real time.
  static final class ReadsACrowdedBucket {
    static final AtomicInteger COMPARISONS = new AtomicInteger();

    record Key(int number) {
      @Override
      public boolean equals(Object other) {
        if (number < 0) {
          COMPARISONS.incrementAndGet();
        }
        return other instanceof Key key && key.number == number;
      }

      @Override
      public int hashCode() {
        return 1;
      }
    }

    void main() {
      Map<Key, Integer> table = new ConcurrentHashMap<>(128);
      for (int number = 0; number < 16; number++) {
        table.put(new Key(number), number);
      }
      new Thread(() -> say(table.get(new Key(-1)))).start();
      new Thread(() -> say(table.remove(new Key(0)))).start();
    }
  }

  @Test
  void aWriterNeverWaitsForAPreemptedReaderOfItsBucket() {
    runs(Preemption.SYNCHRONIZATION, ReadsACrowdedBucket.class).forEach(Trials::assertPassed);
  }

  public static final class Checker {
    public synchronized void check(Runnable claim) {
      claim.run();
    }
  }

  static final class HoldsWhatOutlivesIt {
    static final AtomicInteger COUNT = new AtomicInteger();

    void main() {
      Simulated.shared("checker", Checker.class).check(() -> COUNT.incrementAndGet());
      synchronized (Simulated.shared("list", List.class)) {
        COUNT.incrementAndGet();
      }
      synchronized (String.valueOf(COUNT).intern()) {
        COUNT.incrementAndGet();
      }
    }
  }

  @Test
  void aCrashLeavesNothingLockedThatOutlivesTheProcess() {
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertPassed(
          Trials.attempt(
              seed,
              CALM,
              _ -> {
                Simulated.share("checker", new Checker());
                Simulated.share("list", new ArrayList<>());
                SimulatedMachine one = Simulated.machine("one").start(HoldsWhatOutlivesIt.class);
                Thread.sleep(1);
                one.kill();
                one.start(HoldsWhatOutlivesIt.class).awaitExit();
              }));
    }
  }

  @Test
  void onlyAClassWithAMainIsLaunched() {
    String why = Trials.calmly(_ -> Simulated.launch("Missing")).why();

    assertTrue(
        why.endsWith("Missing cannot be launched: there is no such class with a main method"), why);
  }
}
