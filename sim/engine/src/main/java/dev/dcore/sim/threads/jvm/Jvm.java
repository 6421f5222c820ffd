package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Home;
import dev.dcore.sim.threads.Lineage;
import dev.dcore.sim.threads.OwnJvm;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// The JVM state of a process on its own machine, or of a simulated JUnit test: properties,
/// environment, signal handlers and shutdown hooks. The process ends on `System.exit`, on TERM, or
/// when its last non-daemon thread ends.
public final class Jvm implements OwnJvm {
  /// After this time a process that has not shut down is killed, as Kubernetes does.
  private static final Duration GRACE = Duration.ofSeconds(30);

  // A process that is ended by a signal exits with 128 plus the signal's number.
  private static final int TERMINATED = 128 + 15;
  private static final int KILLED = 128 + 9;

  /// The prefixes of the system properties that a process inherits from the real JVM. They describe
  /// the JVM itself. The test's own properties are not inherited.
  private static final List<String> INHERITED_PREFIXES =
      List.of("java.", "file.", "path.", "line.", "os.", "user.", "sun.", "native.", "std");

  /// How a process is started.
  ///
  /// @param name the name of its machine
  public record Command(
      String name,
      long pid,
      ClassLoader loader,
      Map<String, String> properties,
      Map<String, String> environment) {}

  /// Notified of uncaught exceptions and of the process's exit. Its methods must not block.
  public interface Supervisor {
    void onUncaught(String thread, Throwable thrown);

    void onExit(int status);
  }

  final Command command;
  final long startNanos;
  final long startMillis;
  final List<Thread> shutdownHooks = new ArrayList<>();

  final JdkClasses classes = new JdkClasses();
  final Collector collector = new Collector();

  /// The JDK properties that this process has set to values other than the real JVM's.
  final Set<String> changedProperties = new TreeSet<>();

  /// Maps each signal name to the JDK's `Signal` object and its handler.
  final Map<String, Map.Entry<Object, Object>> signals = new TreeMap<>();

  private final Carrier carrier;
  private final Home home;
  private final Supervisor supervisor;
  private final Map<Thread, Long> threadIds = new LinkedHashMap<>();
  private final List<Runnable> atExit = new ArrayList<>();
  private int mainStatus;
  private boolean exiting;
  private boolean exited;

  public Jvm(Carrier carrier, Home home, Command command, Supervisor supervisor) {
    this.carrier = carrier;
    this.home = home;
    this.command = command;
    this.supervisor = supervisor;
    this.startNanos = home.nanoTime();
    this.startMillis = home.now().toEpochMilli();
  }

  static Jvm of(Home home) {
    return (Jvm) Objects.requireNonNull(home.jvm());
  }

  /// See [OwnJvm#current].
  public static @Nullable Jvm current(Thread carrier) {
    return (Jvm) OwnJvm.current(carrier);
  }

  @Override
  public ClassLoader loader() {
    return command.loader;
  }

  @Override
  public String name() {
    return command.name;
  }

  /// Starts the process's main thread.
  public void start(Callable<?> main) {
    spawn(
        "main",
        () -> {
          try {
            mainStatus = 1;
            command.properties.forEach(
                (key, value) -> JdkProperties.setProperty(carrier, key, value));
            var _ = main.call();
            mainStatus = 0;
          } catch (Exception e) {
            Objects.requireNonNull(carrier.running()).onUncaught(e);
          }
        });
  }

  /// Starts a thread in this process. The program sees a platform thread, but a virtual thread (its
  /// "stand-in") runs the task.
  private void spawn(String name, Runnable task) {
    var _ =
        carrier.visit(
            home,
            () -> {
              Thread thread = new Thread(null, task, name, 0, false);
              thread.setDaemon(false);
              thread.setContextClassLoader(command.loader);
              carrier.startStandIn(thread, null);
              return thread;
            });
  }

  /// Sends TERM to the process.
  public void terminate() {
    Map.Entry<Object, Object> signalAndHandler = signals.get("TERM");
    if (signalAndHandler == null) {
      exit(TERMINATED);
      return;
    }
    Method handle = Privates.method("jdk.internal.misc.Signal$Handler", "handle", 1);
    spawn(
        "SIGTERM handler",
        () -> Privates.call(handle, signalAndHandler.getValue(), signalAndHandler.getKey()));
    var _ = home.schedule(GRACE.toNanos(), () -> halt(KILLED));
  }

  /// Starts the shutdown, unless it is already in progress.
  void exit(int status) {
    if (!exiting) {
      exiting = true;
      spawn("shutdown", () -> shutDown(status));
      var _ = home.schedule(GRACE.toNanos(), () -> halt(KILLED));
    }
  }

  @SuppressWarnings("ThreadJoinLoop") // The join is retried until the hook ends.
  private void shutDown(int status) {
    shutdownHooks.forEach(Thread::start);
    for (Thread hook : shutdownHooks) {
      while (hook.isAlive()) {
        try {
          hook.join();
        } catch (InterruptedException _) {
          // As in a real JVM, an interrupt does not cut the shutdown short.
        }
      }
    }
    atExit.reversed().forEach(Runnable::run);
    halt(status);
  }

  void halt(int status) {
    // Ignore a halt once the run is over. The simulator then ends the remaining threads by throwing
    // an error in them, and the program may react to that error by halting.
    if (!exited && !carrier.isOver()) {
      exited = true;
      supervisor.onExit(status);
    }
  }

  boolean isExiting() {
    return exiting;
  }

  /// Runs the action after the shutdown hooks.
  public void atExit(Runnable action) {
    atExit.add(action);
  }

  /// Exits the process if its last non-daemon thread has ended. `known` is the `Thread` object that
  /// the program sees.
  @Override
  public void onEnded(SimThread thread) {
    if (!isTest()
        && !thread.known.isDaemon()
        && carrier.threads().stream()
            .noneMatch(each -> each.home().equals(home) && !each.known.isDaemon())) {
      exit(mainStatus);
    }
  }

  @Override
  public void uncaught(Thread thread, Throwable thrown) {
    Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
    supervisor.onUncaught(thread.getName(), thrown);
    if (handler != null) {
      handler.uncaughtException(thread, thrown);
    }
  }

  Properties properties() {
    Properties real = (Properties) carrier.really(System::getProperties).clone();
    Properties result = isTest() ? new Unlisted.SystemProperties(real) : new Properties();
    for (String name : real.stringPropertyNames()) {
      if (INHERITED_PREFIXES.stream().anyMatch(name::startsWith)
          && !name.startsWith("java.util.logging")) {
        result.setProperty(name, real.getProperty(name));
        real.remove(name);
      }
    }
    HostHooks.standardize(result);
    result.putAll(command.properties);
    return result;
  }

  Map<String, String> environment() {
    return Collections.unmodifiableMap(
        isTest()
            ? new Unlisted.Environment(command.environment, carrier.really(System::getenv))
            : command.environment);
  }

  private boolean isTest() {
    return home.equals(carrier.mainHome());
  }

  @Override
  public long idOf(Thread thread) {
    return threadIds.computeIfAbsent(thread, _ -> threadIds.size() + 1L);
  }

  /// Returns whether the class was loaded by one of this process's class loaders.
  public boolean defines(Class<?> type) {
    return Lineage.stemsFrom(type.getClassLoader(), loader());
  }
}
