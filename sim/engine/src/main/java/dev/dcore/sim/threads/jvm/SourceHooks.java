package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Internals;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.classes.InitializationHooks;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/// Replaces the JDK's sources of nondeterminism, such as clocks and random numbers, with
/// deterministic ones during a simulation run.
///
/// A method marked with [Patch] is a *hook*. It runs at the start of the named JDK method, and
/// either returns that method's result, or returns null to let the method continue. The *carrier*
/// is the real thread that executes the run, and a *home* is the simulated process to which a
/// thread belongs.
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
final class SourceHooks {
  /// The run fails after this many clock reads without blocking. Virtual time stands still while a
  /// thread runs, so a busy wait on the clock would never end.
  private static final int CLOCK_READS_MAX = 20_000_000;

  /// A thread of a simulated process yields after this many clock reads, so that virtual time
  /// advances while it polls the clock.
  private static final int CLOCK_READS_PER_YIELD = 20_000;

  /// The most virtual time that passes in one such yield. It amounts to 5 µs per clock read.
  private static final long POLL_NANOS_MAX = 100_000_000;

  /// An offset of 36 years, which exceeds the real `nanoTime` of any machine.
  private static final long LATE_NANOS = 1L << 60;

  private static final Comparator<Executable> BY_SIGNATURE =
      Comparator.comparing(Executable::getName)
          .thenComparingInt(Executable::getParameterCount)
          .thenComparing(Executable::toString);

  private SourceHooks() {}

  /// Replaces calls of `System.nanoTime`.
  static long nanoTime(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    return run != null && run.where().isInProcess() ? clockOf(run).nanoTime() : System.nanoTime();
  }

  @Patch(value = "java/lang/System.nanoTime()", callsIn = "java/lang/Thread")
  static Long clockOfJoin(Carrier carrier) {
    return nanoTime(carrier);
  }

  /// Replaces `nanoTime` in Netty classes that outlive the run. Netty records the real time when it
  /// is initialized and expects later readings to be greater, so a large offset is added.
  static long lateNanoTime(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    return run != null && SharedState.isSimulated(run)
        ? clockOf(run).nanoTime() + LATE_NANOS
        : System.nanoTime();
  }

  /// Replaces calls of `System.currentTimeMillis`.
  static long currentTimeMillis(Thread carrier) {
    Carrier run = Carrier.of(carrier);
    return run != null && run.where().isInProcess()
        ? clockOf(run).now().toEpochMilli()
        : System.currentTimeMillis();
  }

  @Patch("java/time/Clock.currentInstant()")
  static @Nullable Instant now(Carrier carrier) {
    return carrier.where().isInProcess() ? clockOf(carrier).now() : null;
  }

  /// Computes a deadline on the clock of the process that owns the pool, whichever process submits
  /// the task.
  @Patch("java/util/concurrent/ScheduledThreadPoolExecutor.triggerTime(J)")
  static @Nullable Long deadline(Carrier carrier, ScheduledThreadPoolExecutor pool, long delay) {
    if (!carrier.where().isInProcess()) {
      return null;
    }
    Home owner = carrier.owner(Internals.workers(pool));
    return owner.equals(carrier.home()) || !Stacks.isCalledByUser()
        ? null
        : owner.nanoTime() + Math.min(delay, Long.MAX_VALUE / 4);
  }

  private static Home clockOf(Carrier carrier) {
    SimThread thread = carrier.running();
    if (thread != null
        && ++thread.clockReads % CLOCK_READS_PER_YIELD == 0
        && carrier.home().jvm() != null) {
      carrier.delay(pollNanos(thread.clockReads / CLOCK_READS_PER_YIELD - 1), false);
    }
    if (++carrier.clockReads > CLOCK_READS_MAX) {
      throw carrier.refuse(
          "polls the clock without blocking, and virtual time passes only while threads block:"
              + " sleep in that loop");
    }
    return carrier.home();
  }

  /// Returns how much virtual time passes when a thread that polls the clock yields. The delay
  /// grows with each yield, so that a short busy wait is precise and a long one still finishes
  /// quickly.
  private static long pollNanos(long earlierYields) {
    return Math.min(earlierYields * earlierYields * 20_000, POLL_NANOS_MAX);
  }

  @Patch({"java/util/concurrent/ThreadLocalRandom.nextSeed()", "java/util/Random.seedUniquifier()"})
  static @Nullable Long nextLong(Carrier carrier) {
    return SharedState.isSimulated(carrier) ? carrier.home().nextRandom() : null;
  }

  @Patch({"java/lang/Math.random()", "java/lang/StrictMath.random()"})
  static @Nullable Double nextDouble(Carrier carrier) {
    SplittableRandom random = generator(carrier);
    return random == null ? null : random.nextDouble();
  }

  /// Makes `SecureRandom` deterministic. This also covers `UUID.randomUUID`, which uses it.
  @Patch({
    "java/security/SecureRandom.nextBytes([B)",
    "java/security/SecureRandom.nextBytes([BLjava/security/SecureRandomParameters;)"
  })
  static @Nullable Object nextBytes(Carrier carrier, Object secure, byte[] bytes) {
    SplittableRandom random = generator(carrier);
    if (random != null) {
      random.nextBytes(bytes);
    }
    return random;
  }

  @Patch("java/security/SecureRandom.generateSeed(I)")
  static byte @Nullable [] generateSeed(Carrier carrier, Object secure, int count) {
    byte[] bytes = new byte[Math.max(0, count)];
    return count < 0 || nextBytes(carrier, secure, bytes) == null ? null : bytes;
  }

  @Patch("java/util/Collections.shuffle(Ljava/util/List;)")
  static @Nullable Object shuffle(Carrier carrier, List<?> list) {
    SplittableRandom random = generator(carrier);
    if (random != null) {
      Collections.shuffle(list, random);
    }
    return random;
  }

  private static @Nullable SplittableRandom generator(Carrier carrier) {
    Long seed = nextLong(carrier);
    return seed == null ? null : new SplittableRandom(seed);
  }

  /// Returns a deterministic seed for a random generator. Outside a simulation it returns
  /// `original`, the seed that the JDK chose.
  static long seed(Thread carrier, long original) {
    Carrier run = Carrier.of(carrier);
    Long value = run == null ? null : nextLong(run);
    return value == null ? original : value;
  }

  /// Converts a hook's return value into the patched method's result. [Patch#DONE] becomes null,
  /// which a hook cannot return directly because null means "continue".
  @SuppressWarnings("ReferenceEquality")
  static @Nullable Object resultOf(Thread carrier, Object returned) {
    return returned == Patch.DONE ? null : returned;
  }

  /// Replaces the salt that determines the iteration order of `Set.of` and `Map.of`, and normally
  /// differs in each JVM.
  static long salt(Thread carrier, long value) {
    return Carrier.of(carrier) != null ? 0 : value;
  }

  static boolean salt(Thread carrier, boolean value) {
    return value && Carrier.of(carrier) == null;
  }

  /// Sorts reflected methods. The JVM orders them by the addresses of their names, which vary.
  @Patch(
      "jdk/internal/reflect/Reflection.filterMethods(Ljava/lang/Class;[Ljava/lang/reflect/Method;)")
  static Method @Nullable [] sortMethods(Thread carrier, Class<?> type, Method[] methods) {
    if (Carrier.of(carrier) != null) {
      Arrays.sort(methods, BY_SIGNATURE);
    }
    return InitializationHooks.withoutInitializer(methods);
  }

  /// Like [#sortMethods], but for constructors. It skips classes that are shared between runs,
  /// because another run may be reading the same array.
  @Patch("java/lang/Class.copyConstructors([Ljava/lang/reflect/Constructor;)")
  static void sortConstructors(Carrier carrier, Constructor<?>[] constructors) {
    if (constructors.length > 1 && !SharedState.isShared(constructors[0].getDeclaringClass())) {
      Arrays.sort(constructors, BY_SIGNATURE);
    }
  }
}
