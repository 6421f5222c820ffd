package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.passes;
import static dev.dcore.sim.processes.Trials.saidBy;
import static dev.dcore.sim.processes.Trials.say;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.MTD_void;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import dev.dcore.sim.runtime.Preemption;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.math.BigInteger;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What an object's identity gives a process: its monitor, its waits and its hash.
@Tag("slow")
@SuppressWarnings({"WaitNotInLoop", "ImmutableEnumChecker", "UndefinedEquals"})
final class MonitorsTest {
  private static final FaultChoice CALM = new FaultChoice(List.of(), FaultChoice.Strength.NONE);

  enum Constant {
    STRING("lock"),
    BOX(7),
    JDK_CLASS(Locale.class),
    OWN_CLASS(Holds.class),
    JDK_ENUM(TimeUnit.DAYS),
    NUMBER(BigInteger.ONE),
    LOCALE(Locale.ROOT),
    EMPTY_LIST(List.of()),
    LAMBDA(Function.identity()),
    RUNTIME(Runtime.getRuntime()),
    OUTPUT(System.out);

    final Object object;

    Constant(Object object) {
      this.object = object;
    }
  }

  private static Stream<Simulated.Outcome> runs(int seeds, Class<?> main, String... arguments) {
    Trials.Test test =
        _ -> {
          Simulated.heal();
          Simulated.machine("one").start(main, arguments).awaitExit();
        };
    return LongStream.rangeClosed(1, seeds).mapToObj(seed -> Trials.attempt(seed, CALM, test));
  }

  private static Simulated.Outcome firstFailure(Class<?> main, String... arguments) {
    return runs(200, main, arguments).filter(end -> !end.why().isEmpty()).findFirst().orElseThrow();
  }

  /// Two threads want the monitor, and the first keeps it.
  static final class Holds {
    void main(String[] arguments) {
      Object lock =
          arguments.length > 0
              ? Constant.valueOf(arguments[0]).object
              : Simulated.shared("locks", List.class).getFirst();
      new Thread(() -> hold(lock)).start();
      hold(lock);
    }

    private static void hold(Object lock) {
      synchronized (lock) {
        say("holds");
        while (true) {
          LockSupport.park();
        }
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void eachProcessHasItsOwnMonitorWhichEndsWithIt(Constant lock) {
    for (Preemption where : List.of(Preemption.NONE, Preemption.SYNCHRONIZATION)) {
      passes(
          said -> {
            Simulated.preempt(where);
            SimulatedMachine one = Simulated.machine("one").start(Holds.class, lock.name());
            Simulated.machine("two").start(Holds.class, lock.name());
            Thread.sleep(10_000);
            assertEquals(2, said.size());
            one.kill();
            one.start(Holds.class, lock.name());
            Thread.sleep(10_000);
            assertEquals(3, said.size());
          });
    }
  }

  @Test
  void whatTheTestSharesHasOneMonitor() {
    for (Object lock : List.of(new Object(), new BitSet(), new ArrayList<>())) {
      passes(
          said -> {
            Simulated.share("locks", List.of(lock));
            Simulated.machine("one").start(Holds.class);
            Simulated.machine("two").start(Holds.class);
            Thread.sleep(10_000);
            assertEquals(1, said.size());
          });
    }
  }

  static final class Notifies extends Thread {
    private final CharSequence lock = "lock";
    private Runnable notification = () -> {};
    private boolean done;

    void main() throws InterruptedException {
      await(() -> lock.notify());
      await(() -> ((String) lock).notifyAll());
      await(lock::notifyAll);
      await(this::notifyByReflection);
      assert !Thread.holdsLock(lock);
      synchronized (this) {
        super.notifyAll();
      }
    }

    private void await(Runnable how) throws InterruptedException {
      synchronized (lock) {
        assert Thread.holdsLock(lock) && holdsLock(lock);
        notification = how;
        done = false;
        new Thread(this::finish).start();
        TimeUnit.MILLISECONDS.timedWait(lock, 1);
        while (!done) {
          lock.wait();
        }
      }
    }

    private void notifyByReflection() {
      try {
        Object.class.getMethod("notify").invoke(lock);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError(e.toString(), e);
      }
    }

    private void finish() {
      LockSupport.parkNanos(10_000_000);
      synchronized (lock) {
        notification.run();
        done = true;
      }
    }
  }

  @Test
  void waitingAndNotifyingUseTheMonitorOfTheProcess() {
    runs(8, Notifies.class).forEach(Trials::assertPassed);
  }

  static final class LocksAWrapper {
    void main() throws InterruptedException {
      List<Integer> list = Collections.synchronizedList(new ArrayList<>());
      synchronized (list) {
        new Thread(() -> list.add(1)).start();
        Thread.sleep(10_000);
        say(list);
      }
    }
  }

  @Test
  void aProcessStillExcludesTheCodeOfTheJdk() {
    assertEquals(List.of("[]"), saidBy(LocksAWrapper.class));
  }

  static final class LocksInBothOrders {
    void main() {
      new Thread(() -> lock("lock", Locale.class)).start();
      lock(Locale.class, "lock");
    }

    private static void lock(Object first, Object second) {
      synchronized (first) {
        synchronized (second) {
          say("has both");
        }
      }
    }
  }

  @Test
  void preemptionFindsADeadlockOfConstantsAndNamesThem() {
    String details = firstFailure(LocksInBothOrders.class).details();

    assertTrue(details.contains("the monitor of a java.lang.String that"), details);
    assertTrue(details.contains("the monitor of class java.util.Locale that"), details);
  }

  /// Takes the kind of wait, and `if` or `while`.
  static final class Waits {
    private final Object monitor = new Object();
    private volatile boolean ready;

    interface Wait {
      void run() throws InterruptedException;
    }

    void main(String[] arguments) throws InterruptedException {
      String kind = arguments[0];
      Lock lock =
          kind.equals("write lock")
              ? new ReentrantReadWriteLock().writeLock()
              : new ReentrantLock();
      Condition changed = lock.newCondition();
      Wait wait =
          switch (kind) {
            case "wait" -> () -> monitor.wait();
            case "timed wait" -> () -> TimeUnit.DAYS.timedWait(monitor, 1);
            case "park" -> () -> LockSupport.park();
            case "timed await" -> () -> changed.awaitNanos(Long.MAX_VALUE);
            default -> () -> changed.await();
          };
      boolean atMonitor = List.of("wait", "timed wait").contains(kind);
      Object outer = atMonitor ? monitor : new Object();
      Lock inner = atMonitor || kind.equals("park") ? new ReentrantLock() : lock;
      // As in a library, the wait has a caller in another class.
      Thread waiter =
          new Thread() {
            @Override
            public void run() {
              await(outer, inner, wait, arguments[1].equals("while"));
            }
          };
      waiter.start();
      Thread.sleep(2_000);
      ready = true;
      synchronized (monitor) {
        monitor.notify();
      }
      lock.lock();
      try {
        changed.signal();
      } finally {
        lock.unlock();
      }
      LockSupport.unpark(waiter);
    }

    private void await(Object outer, Lock inner, Wait wait, boolean loops) {
      synchronized (outer) {
        inner.lock();
        try {
          do {
            wait.run();
          } while (loops && !ready);
          assert ready : "woke too early";
        } catch (InterruptedException e) {
          throw new AssertionError(e);
        } finally {
          inner.unlock();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"wait", "timed wait", "park", "await", "timed await", "write lock"})
  void aSpuriousWakeUpBreaksOnlyAWaitWithoutALoop(String kind) {
    Simulated.Outcome end = firstFailure(Waits.class, kind, "if");

    assertTrue(end.why().startsWith("woke too early"), end.why());
    assertTrue(end.lately().toString().contains("\" spuriously at MonitorsTest.java:"), "" + end);
    runs(30, Waits.class, kind, "while").forEach(Trials::assertPassed);
  }

  /// Unlike javac's, this code keeps no monitor in a variable, and names any class for a hash.
  static final class OfAnotherCompiler {
    void main() throws ReflectiveOperationException {
      ClassDesc counter = ClassDesc.of(AtomicLong.class.getName());
      byte[] file =
          ClassFile.of()
              .build(
                  ClassDesc.of(getClass().getName() + "Code"),
                  type ->
                      type.withMethodBody(
                          "hash",
                          MethodTypeDesc.of(CD_int, counter),
                          ClassFile.ACC_STATIC,
                          code ->
                              code.ldc("lock")
                                  .dup()
                                  .monitorenter()
                                  .dup()
                                  .invokevirtual(CD_String, "notify", MTD_void)
                                  .monitorexit()
                                  .aload(0)
                                  .invokevirtual(counter, "hashCode", MethodTypeDesc.of(CD_int))
                                  .ireturn()));
      Class<?> type = MethodHandles.lookup().defineClass(file);
      say(type.getDeclaredMethod("hash", AtomicLong.class).invoke(null, new AtomicLong()));
    }
  }

  @Test
  void theCodeOfOtherCompilersLocksAndHashesToo() {
    assertEquals(
        saidBy(OfAnotherCompiler.class).getFirst(), saidBy(OfAnotherCompiler.class).getFirst());
  }

  static final class Hashes {
    record Peer(AtomicLong sent) {}

    void main() {
      Queue<String> queue = new ArrayDeque<>();
      Lock lock = new ReentrantLock();
      say(new Peer(new AtomicLong()).hashCode());
      say(Objects.hashCode(new LongAdder()));
      say(queue.hashCode());
      say(lock.hashCode());
    }
  }

  @Test
  void anIdentityHashRepeatsWhateverTheSupertypes() {
    assertEquals(saidBy(Hashes.class), saidBy(Hashes.class));
  }

  static final class UsesProvider {
    void main(String[] arguments) {
      Provider singleton = Security.getProvider("SunSASL");
      if (arguments.length > 0) {
        Holds.hold(singleton);
      }
      say(singleton.entrySet().size());
    }
  }

  @Test
  void aMonitorThatTheJdkNeedsAfterACrashIsReported() {
    assertWarnsOf(
        "com.sun.security.sasl.Provider",
        () -> {
          SimulatedMachine one = Simulated.machine("one").start(UsesProvider.class, "holds");
          Thread.sleep(10_000);
          one.kill();
          one.start(UsesProvider.class);
        });
  }

  @Test
  void aMonitorThatALargeCheckerMayShareIsReported() {
    assertWarnsOf(
        "java.math.BigInteger",
        () -> {
          Simulated.share("large", Stream.generate(Object::new).limit(3_000).toList());
          Simulated.machine("one").start(Holds.class, "NUMBER");
          Simulated.machine("two").start(Holds.class, "NUMBER");
        });
  }

  private static void assertWarnsOf(String type, Simulated.Program test) {
    List<World> worlds = new ArrayList<>();
    passes(
        _ -> {
          worlds.add(World.current());
          test.run();
          Thread.sleep(10_000);
        });
    assertLinesMatch(
        List.of("a process has blocked another at a monitor of " + type + ", .*"),
        worlds.getFirst().warnings());
  }
}
