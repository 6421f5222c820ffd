package dev.dcore.sim.threads.patching;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which call sites in a class are rewritten to call the simulator's replacements
/// (*hooks*). The simulator usually patches the called method instead, but that fails in two cases:
/// if the method is native, and if it must behave differently for a program than for the JDK.
///
/// This code runs during class loading. It must not use lambdas, because linking a lambda loads
/// further classes.
public final class Redirects {
  /// A method whose calls are redirected.
  ///
  /// @param hook the name of the replacement method in the [Bridge]. That method takes the receiver
  ///   as its first argument
  public record Call(String owner, String method, String hook) {
    Call(String owner, String method) {
      this(owner, method, method);
    }
  }

  private static final String SYSTEM = "java/lang/System";
  private static final String THREAD = "java/lang/Thread";
  private static final String RUNTIME = "java/lang/Runtime";
  private static final String LOADER = "java/lang/ClassLoader";

  private static final List<Call> HASHES =
      List.of(new Call("java/lang/Object", "hashCode"), new Call(SYSTEM, "identityHashCode"));

  private static final List<Call> TIMES =
      List.of(new Call(SYSTEM, "nanoTime"), new Call(SYSTEM, "currentTimeMillis"));

  // From here to OF_PROGRAMS, each list extends the previous one, and is named for what it adds.
  private static final List<Call> STREAMS =
      concat(
          HASHES,
          new Call(SYSTEM, "in", "standardInput"),
          new Call(SYSTEM, "out", "standardOutput"),
          new Call(SYSTEM, "err", "standardError"));

  private static final List<Call> CLOCKS =
      concat(
          concat(STREAMS, TIMES.toArray(new Call[0])),
          new Call(RUNTIME, "availableProcessors"),
          new Call(RUNTIME, "maxMemory"),
          new Call(RUNTIME, "totalMemory"),
          new Call(RUNTIME, "freeMemory"));

  private static final List<Call> IDENTITIES = concat(CLOCKS, new Call(THREAD, "currentThread"));

  private static final List<Call> THREADS =
      concat(
          IDENTITIES,
          new Call(THREAD, "onSpinWait"),
          new Call(THREAD, "holdsLock"),
          new Call("java/lang/Object", "notify", "notifyOneWaiter"),
          new Call("java/lang/Object", "notifyAll", "notifyAllWaiters"));

  /// All redirects. They apply to the simulated program's own classes.
  public static final List<Call> OF_PROGRAMS =
      concat(
          THREADS,
          new Call(THREAD, "threadId"),
          new Call(THREAD, "getId"),
          new Call(LOADER, "getSystemClassLoader"),
          new Call(LOADER, "getSystemResource"),
          new Call(LOADER, "getSystemResources"),
          new Call(LOADER, "getSystemResourceAsStream"));

  /// The redirects for Netty classes that outlive a run. Their `nanoTime` hook adds a large offset,
  /// so that the clock never appears to go backwards. It is listed first, because the first match
  /// wins.
  private static final List<Call> FOR_SHARED_NETTY =
      concat(List.of(new Call(SYSTEM, "nanoTime", "lateNanoTime")), THREADS.toArray(new Call[0]));

  /// The parts of the JDK that recognise their own threads by comparing `Thread` references.
  private static final List<String> JDK_WITH_THREADS =
      List.of(
          "java/util/concurrent/ThreadPerTaskExecutor",
          "jdk/internal/net/http/",
          "sun/net/httpserver/",
          "sun/net/www/http/KeepAliveCache");

  /// The parts of the JDK that expose the current thread to programs, or call that thread's
  /// methods. They must see the same `Thread` object as the program does.
  private static final List<String> JDK_WITH_IDENTITIES =
      List.of("java/util/concurrent/", "java/util/logging/LogRecord");

  /// Exceptions to [#JDK_WITH_IDENTITIES]. These classes need the *stand-in*, the virtual thread
  /// that the simulator really runs in place of a program's platform thread. See `StandInHooks`.
  private static final List<String> JDK_WITH_STAND_INS =
      List.of(
          "java/util/concurrent/ConcurrentHashMap",
          "java/util/concurrent/StructuredTaskScope",
          "java/util/concurrent/ThreadLocalRandom",
          "java/util/concurrent/locks/LockSupport");

  /// The parts of the JDK that perform timed waits, or report the time to programs.
  private static final List<String> JDK_WITH_CLOCKS =
      List.of(
          "java/util/concurrent/",
          "java/util/logging/",
          "java/util/Timer",
          "java/util/Date",
          "java/util/GregorianCalendar",
          "java/util/JapaneseImperialCalendar",
          "java/util/Random",
          "java/util/zip/ZipOutputStream",
          "java/time/Clock",
          "java/lang/VirtualThread",
          "java/net/HttpCookie",
          "java/net/SocksSocketImpl",
          "sun/net/www/",
          "sun/nio/ch/",
          "sun/rmi/",
          "jdk/internal/misc/ThreadFlock",
          "sun/security/ssl/",
          "sun/security/util/MemoryCache",
          "sun/util/locale/provider/CalendarProviderImpl");

  /// The parts of the JDK that use a program's standard streams.
  private static final List<String> JDK_WITH_STREAMS =
      List.of("java/lang/IO", "java/lang/Throwable", "java/lang/ThreadGroup");

  /// The parts of the JDK that work for the real JVM, and therefore keep using the real clock. All
  /// other parts get virtual time.
  private static final List<String> JDK_IN_REAL_TIME =
      List.of(
          Bridge.NAME,
          "com/sun/tools/",
          "java/net/InetAddress",
          "java/net/URLClassLoader",
          "jdk/internal/",
          "jdk/jfr/",
          "sun/security/provider/NativePRNG",
          "sun/security/provider/SeedGenerator",
          "sun/util/calendar/ZoneInfoFile");

  /// The parts of the JDK that hash the objects of programs.
  private static final List<String> JDK_WITH_HASHES =
      List.of("java/util/", "java/lang/", "jdk/internal/util/");

  /// The hooks themselves, which make the real calls.
  private static final String HOOKS = "dev/dcore/sim/threads/";

  private Redirects() {}

  private static List<Call> concat(List<Call> first, Call... more) {
    List<Call> all = new ArrayList<>(first);
    all.addAll(List.of(more));
    return List.copyOf(all);
  }

  /// Returns the calls to redirect in the named class. Use it for classes that outlive a simulation
  /// run, such as those of the JDK.
  @SuppressWarnings("ReferenceEquality")
  public static List<Call> of(String name, @Nullable ClassLoader loader) {
    if (loader != null && loader != ClassLoader.getPlatformClassLoader()) {
      if (name.startsWith(HOOKS) || Exemption.REAL_CLOCK.covers(name.replace('/', '.'))) {
        return List.of();
      }
      return name.contains("io/netty/") ? FOR_SHARED_NETTY : THREADS;
    }
    if (Prefixes.match(JDK_WITH_THREADS, name)) {
      return THREADS;
    }
    if (Prefixes.match(JDK_WITH_IDENTITIES, name) && !Prefixes.match(JDK_WITH_STAND_INS, name)) {
      return IDENTITIES;
    }
    if (Prefixes.match(JDK_WITH_CLOCKS, name)) {
      return CLOCKS;
    }
    if (Prefixes.match(JDK_WITH_STREAMS, name)) {
      return STREAMS;
    }
    if (Prefixes.match(JDK_WITH_HASHES, name) && !name.equals(Bridge.NAME)) {
      return HASHES;
    }
    if (name.equals("java/io/ObjectInputFilter$Config")) {
      return OF_PROGRAMS; // This class loads a filter factory from the program's class path.
    }
    return Prefixes.match(JDK_IN_REAL_TIME, name) ? List.of() : TIMES;
  }

  /// Returns the name of the hook that replaces a program's calls of this method, or null if they
  /// are not redirected.
  public static @Nullable String hookOf(Class<?> owner, String method) {
    for (Call call : OF_PROGRAMS) {
      if (call.method.equals(method) && call.owner.equals(owner.getName().replace('.', '/'))) {
        return call.hook;
      }
    }
    return null;
  }
}
