package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Order;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.RunOver;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.classes.ProgramLoaders;
import dev.dcore.sim.threads.patching.Patch;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Cleaner;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.URL;
import java.util.Enumeration;
import java.util.Map;
import java.util.Timer;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Hooks into the JDK that make each simulated process appear to have a JVM to itself. See [Patch]
/// and [Jvm].
///
/// A hook runs at the start of the JDK method that it names. If it returns null, that method runs
/// as usual. Any other value becomes the method's result, with `Patch.DONE` standing for null or
/// void.
///
/// The `carrier` is the real thread that runs the simulation (the *run*), and its *home* is the
/// simulated process of the calling thread. `Jvm.current` returns null for a plain `main` and
/// embedded nodes, which have no simulated JVM.
// Some parameters are unused. Generated code passes arguments by position, so a hook must declare
// every parameter up to the last one that it needs.
@SuppressWarnings({"UnusedVariable", "DoNotCallSuggester", "ReferenceEquality"})
final class JvmHooks {
  private JvmHooks() {}

  // ------------------------------------------------------------------------------------- shutdown

  @Patch("java/lang/Runtime.exit(I)")
  static void exit(Carrier carrier, Object runtime, int status) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      jvm.exit(status);
      waitForEver();
    }
    halt(carrier, runtime, status);
  }

  @Patch("java/lang/Runtime.halt(I)")
  static void halt(Carrier carrier, Object runtime, int status) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      jvm.halt(status);
      waitForEver();
    }
    if (status != 0) {
      throw carrier.refuse("exits with status " + status);
    }
    if (carrier.where().isInProcess() && !carrier.home().equals(carrier.mainHome())) {
      carrier
          .home()
          .warn(
              Stacks.line(Thread.currentThread().getStackTrace())
                  + " exits on a node, which ends the whole run before main has made its checks:"
                  + " start the code as a process with Simulated.machine");
    }
    carrier.end();
    throw new RunOver();
  }

  private static void waitForEver() {
    while (true) {
      boolean _ = Thread.interrupted();
      LockSupport.park();
    }
  }

  @Patch("java/lang/Runtime.addShutdownHook(Ljava/lang/Thread;)")
  static @Nullable Object addShutdownHook(Carrier carrier, Object runtime, Thread hook) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null && hook.getClass().getName().equals("java.util.logging.LogManager$Cleaner")) {
      // Run this hook without starting a thread. Whether the JDK registers it depends on earlier
      // runs in this JVM, so an extra thread would make the trace nondeterministic.
      jvm.atExit(hook);
    } else if (jvm != null) {
      requireRunning(jvm);
      if (jvm.shutdownHooks.contains(hook)) {
        throw new IllegalArgumentException("Hook previously registered");
      }
      jvm.shutdownHooks.add(hook);
      Order.release(Order.MACHINES);
    }
    return SharedState.isSimulated(carrier) ? Patch.DONE : null;
  }

  @Patch("java/lang/Runtime.removeShutdownHook(Ljava/lang/Thread;)")
  static @Nullable Boolean removeShutdownHook(Carrier carrier, Object runtime, Thread hook) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      requireRunning(jvm);
      return jvm.shutdownHooks.remove(hook);
    }
    return null;
  }

  private static void requireRunning(Jvm jvm) {
    if (jvm.isExiting()) {
      throw new IllegalStateException("Shutdown in progress");
    }
  }

  @Patch(
      "jdk/internal/misc/Signal.handle(Ljdk/internal/misc/Signal;Ljdk/internal/misc/Signal$Handler;)")
  static @Nullable Object handleSignal(Carrier carrier, Object signal, Object handler) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm == null) {
      return null;
    }
    Object defaultHandler =
        Privates.get(Privates.field("jdk.internal.misc.Signal$Handler", "SIG_DFL"), null);
    String name = signal.toString().replace("SIG", "");
    Map.Entry<Object, Object> previous =
        handler == defaultHandler
            ? jvm.signals.remove(name)
            : jvm.signals.put(name, Map.entry(signal, handler));
    if (previous != null) {
      return previous.getValue();
    }
    return switch (name) {
      case "HUP" -> exitingHandler(jvm, 129);
      case "INT" -> exitingHandler(jvm, 130);
      case "TERM" -> exitingHandler(jvm, 143);
      default -> defaultHandler;
    };
  }

  /// Returns a substitute for the JVM's default signal handler, which exits the process with
  /// `status`. A program that installs its own handler may forward the signal to this one.
  @SuppressWarnings("ReferenceEquality") // The proxy compares by identity.
  private static Object exitingHandler(Jvm jvm, int status) {
    InvocationHandler calls =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> status;
              case "toString" -> "Terminator";
              default -> {
                jvm.exit(status);
                yield Patch.DONE;
              }
            };
    Class<?>[] type = {Privates.type("jdk.internal.misc.Signal$Handler")};
    return Carrier.outside(() -> Proxy.newProxyInstance(null, type, calls));
  }

  // ------------------------------------------------------------------------------------- identity

  @Patch("java/lang/System.getenv()")
  static @Nullable Map<String, String> environment(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    return jvm != null ? jvm.environment() : null;
  }

  /// Returns a copy of the environment, because a `ProcessBuilder` may modify it.
  @Patch("java/lang/ProcessEnvironment.environment()")
  static @Nullable Map<String, String> environmentCopy(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    return jvm != null ? new TreeMap<>(jvm.environment()) : null;
  }

  @Patch("java/lang/System.getenv(Ljava/lang/String;)")
  static @Nullable Object variable(Carrier carrier, String name) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      String value = jvm.environment().get(name);
      return value == null ? Patch.DONE : value;
    }
    return null;
  }

  @Patch("java/lang/ProcessHandleImpl.pid()")
  static @Nullable Long pid(Carrier carrier, Object process) {
    Jvm jvm = Jvm.current(carrier);
    return jvm != null ? jvm.command.pid() : null;
  }

  @Patch("sun/management/RuntimeImpl.getName()")
  static @Nullable String jvmName(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    return jvm != null ? jvm.command.pid() + "@" + jvm.name() : null;
  }

  @Patch("sun/management/RuntimeImpl.getStartTime()")
  static @Nullable Long startTime(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      return jvm.startMillis;
    }
    // For the test and its nodes, the start time is the time of the first query.
    return SharedState.isSimulated(carrier)
        ? (Long)
            JvmHome.of(carrier.home())
                .statics()
                .values
                .computeIfAbsent("startTime", _ -> carrier.home().now().toEpochMilli())
        : null;
  }

  @Patch("sun/management/RuntimeImpl.getUptime()")
  static @Nullable Long uptime(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm != null) {
      return TimeUnit.NANOSECONDS.toMillis(carrier.home().nanoTime() - jvm.startNanos);
    }
    Long start = startTime(carrier);
    return start == null ? null : carrier.home().now().toEpochMilli() - start;
  }

  @Patch("java/lang/Thread.genThreadName()")
  static @Nullable String threadName(Carrier carrier) {
    return carrier.where().isInProcess() && SharedState.isSimulated(carrier)
        ? JvmHome.of(carrier.home()).statics().nextThreadName()
        : null;
  }

  // The following hooks have no @Patch annotation. Instead, the Redirects class rewrites calls to
  // the JDK methods of the same names so that they call these hooks.

  static long threadId(Thread carrier, Thread thread) {
    Jvm jvm = Jvm.current(carrier);
    return jvm != null ? jvm.idOf(thread) : thread.threadId();
  }

  static long getId(Thread carrier, Thread thread) {
    return threadId(carrier, thread);
  }

  static ClassLoader getSystemClassLoader(Thread carrier) {
    Jvm jvm = Jvm.current(carrier);
    return jvm != null ? jvm.loader() : ClassLoader.getSystemClassLoader();
  }

  static @Nullable URL getSystemResource(Thread carrier, String name) {
    return getSystemClassLoader(carrier).getResource(name);
  }

  static Enumeration<URL> getSystemResources(Thread carrier, String name) throws IOException {
    return getSystemClassLoader(carrier).getResources(name);
  }

  static @Nullable InputStream getSystemResourceAsStream(Thread carrier, String name) {
    return getSystemClassLoader(carrier).getResourceAsStream(name);
  }

  // ----------------------------------------------------------- garbage collection and native code

  /// Ignores requests for periodic garbage collection, and the registration of JVM listeners. The
  /// real JVM would call such a listener outside the simulation, and would keep all classes of the
  /// simulated process in memory.
  @Patch({
    "sun/rmi/transport/GC$Daemon.create()",
    "jdk/jfr/FlightRecorder.addListener(Ljdk/jfr/FlightRecorderListener;)",
    "jdk/jfr/FlightRecorder.addPeriodicEvent(Ljava/lang/Class;Ljava/lang/Runnable;)",
    "sun/management/NotificationEmitterSupport.addNotificationListener(Ljavax/management/NotificationListener;Ljavax/management/NotificationFilter;Ljava/lang/Object;)"
  })
  static @Nullable Object ignore(Carrier carrier) {
    return Jvm.current(carrier) != null ? Patch.DONE : null;
  }

  @Patch("java/lang/System.gc()")
  static @Nullable Object collect(Carrier carrier) {
    Jvm jvm = Jvm.current(carrier);
    if (jvm == null) {
      return null;
    }
    jvm.collector.onRequest(carrier);
    return Patch.DONE;
  }

  /// Keeps a weak key until the run ends, or the real collector would decide what the map holds. A
  /// jar lists its open streams in such a map, which no program sees.
  @Patch("java/util/WeakHashMap.put(Ljava/lang/Object;Ljava/lang/Object;)")
  static void keepWeakKey(Carrier carrier, Object map, @Nullable Object key) {
    if (key != null && !key.getClass().getName().startsWith("java.util.zip.ZipFile$")) {
      carrier.keep(key);
    }
  }

  /// Never delivers a reference, because the garbage collector's timing is nondeterministic.
  @Patch("java/lang/ref/ReferenceQueue.remove(J)")
  static @Nullable Object awaitReference(Carrier carrier, Object queue, long millis)
      throws InterruptedException {
    Jvm jvm = Jvm.current(carrier);
    if (jvm == null) {
      return null;
    }
    jvm.collector.isAwaited = true;
    Thread.sleep(millis == 0 ? Long.MAX_VALUE : millis);
    return Patch.DONE;
  }

  @Patch("java/lang/ref/ReferenceQueue.remove()")
  static @Nullable Object awaitReference(Carrier carrier, Object queue)
      throws InterruptedException {
    return awaitReference(carrier, queue, 0);
  }

  /// Disables automatic cleaning for the run's timers, pools and library objects. The real cleaner
  /// thread would close them at an unpredictable time, and would keep the process's classes in
  /// memory after the run.
  @Patch("java/lang/ref/Cleaner.register(Ljava/lang/Object;Ljava/lang/Runnable;)")
  static Cleaner.@Nullable Cleanable register(
      Carrier carrier, Cleaner cleaner, Object watched, Runnable action) {
    boolean isHttpClient = watched.getClass().getName().endsWith(".HttpClientFacade");
    ClassLoader loader = action.getClass().getClassLoader();
    boolean belongsToRun =
        isHttpClient
            || watched instanceof Timer
            || watched instanceof Executor
            || (loader != null && !loader.equals(ClassLoader.getPlatformClassLoader()));
    if (!belongsToRun || !SharedState.isSimulated(carrier)) {
      return null;
    }
    if (isHttpClient) {
      carrier.keep(watched); // Collecting the client would stop its selector thread.
    }
    return new FutureTask<>(action, null)::run;
  }

  /// Disables finalizers, which would run a process's code outside the run, with real files and
  /// sockets.
  @Patch("java/lang/ref/Finalizer.register(Ljava/lang/Object;)")
  static @Nullable Object finalizeLater(Carrier carrier, Object object) {
    boolean belongsToProcess =
        OwnLoader.covers(object.getClass().getClassLoader()) || Jvm.current(carrier) != null;
    return belongsToProcess ? Patch.DONE : null;
  }

  /// This hook and the next refuse to load native code, so that libraries fall back to pure Java.
  /// However, if the caller's class loader does not descend from the simulated program's loader,
  /// the library is loaded, with a warning.
  @Patch({
    "java/lang/Runtime.load0(Ljava/lang/Class;Ljava/lang/String;)",
    "java/lang/Runtime.loadLibrary0(Ljava/lang/Class;Ljava/lang/String;)"
  })
  static void loadLibrary(Carrier carrier, Object runtime, @Nullable Class<?> caller, String name) {
    if (caller == null
        || !OwnLoader.covers(caller.getClassLoader())
        || !carrier.where().isInProcess()) {
      return;
    }
    ClassLoader loader = caller.getClassLoader();
    for (; loader != null; loader = ProgramLoaders.explicitParentOf(loader)) {
      if (loader instanceof OwnLoader) {
        throw new UnsatisfiedLinkError("the native library " + name + " cannot be simulated");
      }
    }
    carrier
        .home()
        .warn(caller.getName() + " asks for a native library, whose calls are not simulated");
  }

  @Patch("java/lang/foreign/Linker.nativeLinker()")
  static void nativeLinker(Carrier carrier) {
    if (Jvm.current(carrier) != null) {
      throw new UnsupportedOperationException("native calls cannot be simulated");
    }
  }
}
