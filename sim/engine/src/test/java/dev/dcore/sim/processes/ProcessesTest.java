package dev.dcore.sim.processes;

import static dev.dcore.sim.processes.Trials.passes;
import static dev.dcore.sim.processes.Trials.saidBy;
import static dev.dcore.sim.processes.Trials.say;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.Garbage;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.program.SimulatedMachine;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.TimerTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.logging.ConsoleHandler;
import java.util.logging.FileHandler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import java.util.zip.ZipOutputStream;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import javax.management.timer.Timer;
import jdk.jfr.FlightRecorder;
import jdk.jfr.FlightRecorderListener;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.spi.SLF4JServiceProvider;

/// Checks how a process starts and exits, and which state is isolated from other processes.
@Tag("slow")
final class ProcessesTest {
  static final class Counts {
    static int starts;

    void main(String[] arguments) throws Exception {
      String name = InetAddress.getLocalHost().getHostName();
      say(
          "%s %d %s %s %s"
              .formatted(
                  name,
                  ++starts,
                  arguments[0],
                  System.getProperty("colour"),
                  System.getenv("SIZE")));
      assertEquals(System.getenv(), new ProcessBuilder().environment());
      System.setProperty("colour", "changed");
      try (ServerSocket _ = new ServerSocket(8080)) {
        Thread.sleep(Duration.ofDays(1));
      }
    }
  }

  @Test
  void eachStartHasItsOwnStaticsSettingsAndPorts() {
    passes(
        said -> {
          SimulatedMachine one = Simulated.machine("One").property("colour", "red");
          one.environment("SIZE", "9").start(Counts.class, "a").awaitPort(8080);
          Simulated.machine("two").start(Counts.class.getName(), "b").awaitPort(8080);
          one.kill();
          Simulated.machine("one").start(Counts.class, "c").awaitPort(8080);

          assertEquals(List.of("one 1 a red 9", "two 1 b null null", "one 1 c red 9"), said);
          assertEquals(0, Counts.starts);
          assertNull(System.getProperty("colour"));
        });
  }

  static final class UsesTheJdksStatics {
    void main() throws Exception {
      Logger logger = Logger.getLogger("shop");
      say(logger.getLevel() + " " + new Thread(() -> {}).getName());
      logger.setLevel(Level.FINE);
      ManagementFactory.getPlatformMBeanServer()
          .registerMBean(new Timer(), new ObjectName("a:b=c"));
    }
  }

  @Test
  void theJdksOwnStaticsAreSeparateToo() {
    List<String> first = saidBy(UsesTheJdksStatics.class);

    assertEquals(List.of("null Thread-0"), first);
    assertEquals(first, saidBy(UsesTheJdksStatics.class));
  }

  static final class RegistersBean {
    void main() throws Exception {
      ManagementFactory.getPlatformMBeanServer()
          .registerMBean(new Timer(), new ObjectName("launched:b=c"));
    }
  }

  @Test
  void aLaunchedTestDoesNotSeeTheBeansOfEarlierRuns() {
    for (int run = 0; run < 2; run++) {
      assertEquals("", Trials.calmly(_ -> Simulated.launch(RegistersBean.class.getName())).why());
    }
  }

  static final class LooksForBeans {
    void main() throws Exception {
      for (String name :
          List.of("java.lang:type=Memory", "com.sun.management:type=DiagnosticCommand")) {
        say("" + ManagementFactory.getPlatformMBeanServer().isRegistered(new ObjectName(name)));
      }
    }
  }

  @Test
  void aProcessHasThePlatformsBeansButNoDiagnosticCommands() {
    assertEquals(List.of("true", "false"), saidBy(LooksForBeans.class));
  }

  static final class LeavesAnArchiveOpen {
    void main() throws Exception {
      new ZipOutputStream(Files.newOutputStream(Path.of("/notes.zip"))).close();
      FileSystem open = FileSystems.newFileSystem(URI.create("jar:file:/notes.zip"), Map.of());
      say("" + Files.exists(open.getPath("note")));
      Files.writeString(open.getPath("note"), "mine");
    }
  }

  @Test
  void anArchiveThatOneProcessNeverClosedIsUnknownToTheNext() {
    assertEquals(List.of("false"), saidBy(LeavesAnArchiveOpen.class));
    assertEquals(List.of("false"), saidBy(LeavesAnArchiveOpen.class));
  }

  static final class ChangesAnArchive {
    @SuppressWarnings("unchecked")
    void main(String[] name) throws Exception {
      FileSystem archive = FileSystems.newFileSystem(Path.of(name[0]));
      Files.writeString(archive.getPath("note"), "mine");
      Simulated.shared("changed", Collection.class).add(new WeakReference<>(archive));
    }
  }

  /// The finalizer of a zip file system saves its changes.
  @Test
  @SuppressWarnings("removal")
  void noFinalizerChangesARealFile(@TempDir Path directory) throws Exception {
    Path archive = directory.resolve("real.zip");
    new ZipOutputStream(Files.newOutputStream(archive)).close();
    long size = Files.size(archive);

    List<WeakReference<?>> changed = new ArrayList<>();
    passes(
        _ -> {
          Simulated.share("changed", changed);
          Simulated.machine("one").start(ChangesAnArchive.class, archive.toString()).awaitExit();
        });
    Garbage.assertCollected(changed);
    System.runFinalization();

    assertEquals(size, Files.size(archive));
  }

  static final class HandlesItsOwnFailure {
    void main() throws Exception {
      Thread.currentThread()
          .setUncaughtExceptionHandler(
              (_, thrown) -> {
                say(thrown.getMessage());
                System.exit(0);
              });
      throw new Exception("out of order");
    }
  }

  @Test
  void theMainThreadsOwnHandlerGetsItsException() {
    assertEquals(List.of("out of order"), saidBy(HandlesItsOwnFailure.class));
  }

  static final class Ends {
    void main(String[] how) throws Exception {
      Runtime.getRuntime().addShutdownHook(new Thread(() -> say("hook")));
      Thread.ofPlatform().daemon().start(() -> sleep(Duration.ofDays(1), "daemon"));
      boolean first = !Files.exists(Path.of("/started"));
      Files.writeString(Path.of("/started"), "");
      switch (first ? how[0] : "again") {
        case "returns" -> new Thread(() -> sleep(Duration.ofSeconds(5), "worker")).start();
        case "exits" -> System.exit(0);
        case "halts" -> Runtime.getRuntime().halt(3);
        case "throws" -> throw new IllegalStateException("out of order");
        case "serves" -> sleep(Duration.ofDays(1), "never");
        case "hangs" -> {
          Runtime.getRuntime()
              .addShutdownHook(new Thread(() -> sleep(Duration.ofDays(1), "never")));
          sleep(Duration.ofDays(1), "never");
        }
        default -> say("again");
      }
    }

    private static void sleep(Duration time, String then) {
      try {
        Thread.sleep(time);
        say(then);
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  @Test
  void aProcessEndsAsAJvmDoesAndIsRestartedAfterAFailure() {
    assertEquals(List.of("worker", "hook"), saidBy(Ends.class, "returns"));
    assertEquals(List.of("hook"), saidBy(Ends.class, "exits"));
    assertEquals(List.of("again", "hook"), saidBy(Ends.class, "halts"));
    assertEquals(List.of("hook", "again", "hook"), saidBy(Ends.class, "throws"));
  }

  @Test
  void termRunsTheHooksAndAKillDoesNot() {
    passes(
        said -> {
          List<SimulatedMachine> all = new ArrayList<>();
          for (String how : List.of("serves", "hangs")) {
            all.add(Simulated.machine(how).start(Ends.class, how));
          }
          SimulatedMachine killed = Simulated.machine("killed").start(Ends.class, "serves");
          Thread.sleep(1_000);

          killed.kill();
          assertEquals(List.of(143, 137), List.of(all.get(0).stop(), all.get(1).stop()));
          Thread.sleep(60_000);

          assertEquals(List.of("hook", "hook"), said);
          assertFalse(killed.isRunning() || all.getFirst().isRunning());
        });
  }

  static final class Broken {
    @SuppressWarnings("DoNotCallSuggester")
    void main() {
      throw new IllegalStateException("no database");
    }
  }

  @Test
  void aProcessThatNeverStartsFailsTheRun() {
    Simulated.Outcome end =
        Trials.calmly(_ -> Simulated.machine("shop").start(Broken.class).awaitPort(80));
    String why = end.why();

    assertTrue(
        why.matches(
            "shop fails repeatedly: .* status 1: .*no database \\(ProcessesTest.java:\\d+\\)"),
        why);
    assertFalse(end.toString().contains("the main thread died"), "the exit says it all");
  }

  static final class LogsItsEnd {
    @SuppressWarnings("SystemExitOutsideMain")
    void main() throws InterruptedException {
      System.err.println("java.io.EOFException");
      Thread.sleep(1); // As if it were preempted.
      System.err.println("ERROR Exiting with code 1");
      System.exit(1);
    }
  }

  @Test
  void aLoggedExceptionExplainsAnExitThatFollowsAMomentLater() {
    String why =
        Trials.calmly(_ -> Simulated.machine("shop").start(LogsItsEnd.class).awaitPort(80)).why();

    assertTrue(why.endsWith("status 1: java.io.EOFException"), why);
  }

  static final class LosesItsMain {
    @SuppressWarnings("DoNotCallSuggester")
    void main() {
      new Thread(() -> new CompletableFuture<Void>().join()).start();
      throw new IllegalStateException("no database");
    }
  }

  @Test
  void aMainThreadThatDiesIsReportedAlthoughTheProcessLivesOn() {
    Simulated.Outcome end =
        Trials.calmly(
            _ -> {
              Simulated.machine("shop").start(LosesItsMain.class);
              Thread.sleep(5_000);
            });

    assertTrue(
        end.toString().contains("the main thread died: java.lang.IllegalStateException"),
        end::toString);
  }

  static final class LogsToAFile {
    void main() throws Exception {
      var _ = new FileHandler("/app.log");
      Trials.say(Files.exists(Path.of("/app.log")));
    }
  }

  @Test
  void aLogFileThatOneProcessNeverClosedIsFreeForTheNext() {
    assertEquals(List.of("true"), Trials.saidBy(LogsToAFile.class));
    assertEquals(List.of("true"), Trials.saidBy(LogsToAFile.class));
  }

  static final class MayLog {
    void main(String[] arguments) {
      if (arguments.length > 0) {
        var _ = Logger.getLogger(arguments[0]);
      }
    }
  }

  @Test
  void theJdksLogManagerIsNoPartOfTheTrace() {
    assertEquals(
        Trials.calmly(_ -> Simulated.machine("one").start(MayLog.class).awaitExit()).traceHash(),
        Trials.calmly(_ -> Simulated.machine("one").start(MayLog.class, "shop").awaitExit())
            .traceHash());
  }

  @Test
  void mistakesOfTheTestAreNamed() {
    passes(
        _ -> {
          assertThrows(IllegalArgumentException.class, () -> Simulated.machine("shop 1"));
          assertThrows(IllegalArgumentException.class, () -> Simulated.machine("main"));
          assertThrows(IllegalArgumentException.class, () -> Simulated.machine("shop.invalid"));
          SimulatedMachine shop = Simulated.machine("shop");
          assertThrows(IllegalArgumentException.class, () -> shop.start("no.Such"));
          assertThrows(IllegalArgumentException.class, () -> shop.classPath("/no/such.jar"));
          assertThrows(IllegalStateException.class, () -> shop.awaitPort(80));
          assertThrows(IllegalArgumentException.class, () -> Simulated.shared("none", List.class));
          shop.start(Counts.class, "a");
          assertThrows(IllegalStateException.class, () -> shop.start(Counts.class, "b"));
        });
    assertEquals(
        "shop cannot start " + ProcessesTest.class.getName() + ": it has no method main",
        Trials.calmly(_ -> Simulated.machine("shop").start(ProcessesTest.class).awaitExit()).why());
  }

  static final class BlocksInInitializers {
    static final CompletableFuture<String> ANSWER = new CompletableFuture<>();

    static final class Waits {
      static final String VALUE = ANSWER.join();
    }

    static final class Sleeps {
      static final long SLEPT = sleep();

      private static long sleep() {
        long begin = System.nanoTime();
        try {
          boolean _ = new CountDownLatch(1).await(2, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
          throw new IllegalStateException(e);
        }
        return Math.round((System.nanoTime() - begin) / 1e9);
      }
    }

    static final class Never {
      static final Object VALUE = new CompletableFuture<>().join();
    }

    void main() {
      Thread.ofPlatform().daemon().start(() -> say(Never.VALUE));
      new Thread(() -> ANSWER.complete("slept " + Sleeps.SLEPT)).start();
      say(Waits.VALUE);
    }
  }

  @Test
  void aStaticInitializerMayBlock() {
    assertEquals(List.of("slept 2"), saidBy(BlocksInInitializers.class));
  }

  static final class Hashes {
    void main() {
      Set<Object> set = new HashSet<>(List.of(Thread.State.values()));
      for (int i = 0; i < 20; i++) {
        int number = i;
        set.add(new int[] {number});
        set.add((Runnable) () -> say(number));
      }
      List<Object> order = new ArrayList<>();
      set.forEach(
          each -> order.add(each instanceof int[] it ? it[0] : each instanceof Enum ? each : "-"));
      say(order + " " + new Object() + " " + System.identityHashCode(Hashes.class));
      IntSupplier bound = new int[0]::hashCode;
      LongSupplier id = Thread.currentThread()::threadId;
      say(bound.getAsInt() + " " + id.getAsLong());
      say(Stream.of(new Object()).map(Object::hashCode).toList());
      say(set.stream().map(Object::hashCode).distinct().count());
    }
  }

  @Test
  void identityHashesRepeatAndDiffer() {
    List<String> first = saidBy(Hashes.class);

    assertEquals(first, saidBy(Hashes.class));
    assertEquals("46", first.getLast());
  }

  static final class Inherits {
    void main() throws Exception {
      InheritableThreadLocal<String> local = new InheritableThreadLocal<>();
      local.set("at construction");
      ClassLoader loader = new ClassLoader(null) {};
      Thread thread =
          new Thread(
              () -> {
                say(local.get());
                say(ServiceLoader.load(SLF4JServiceProvider.class).findFirst());
                say(Thread.currentThread().getStackTrace()[1].getMethodName().startsWith("lambda"));
              });
      thread.setContextClassLoader(loader);
      local.set("at the start");
      thread.start();
    }
  }

  @Test
  void aThreadInheritsAsOnAJvm() {
    assertEquals(List.of("at construction", "Optional.empty", "true"), saidBy(Inherits.class));
  }

  static final class ReadsClocks {
    void main() throws Exception {
      while (true) {
        long wall = System.currentTimeMillis();
        long steady = System.nanoTime();
        Thread.sleep(500);
        long jump = System.currentTimeMillis() - wall - (System.nanoTime() - steady) / 1_000_000;
        say(jump > 200 ? "forward" : jump < -200 ? "back" : "steady");
      }
    }
  }

  @Test
  void wallClocksJumpBothWaysAndReturn() {
    Set<String> seen = new HashSet<>();
    for (long seed = 1; seed <= 3; seed++) {
      Trials.assertPassed(
          Trials.attempt(
              seed,
              Trials.heavy(FaultKind.CLOCK_DRIFT),
              said -> {
                Simulated.machine("one").start(ReadsClocks.class);
                Thread.sleep(60_000);
                seen.addAll(said);
              }));
    }
    assertEquals(Set.of("forward", "back", "steady"), seen);
  }

  static final class Lingers {
    @SuppressWarnings("unchecked")
    void main() throws Exception {
      Simulated.shared("loaders", Collection.class)
          .add(new WeakReference<>(getClass().getClassLoader()));
      Logger.getLogger("").addHandler(new ConsoleHandler() {});
      Runtime.getRuntime().addShutdownHook(new Thread(() -> {}));
      FlightRecorder.addListener(new FlightRecorderListener() {});
      ((NotificationEmitter) ManagementFactory.getMemoryMXBean())
          .addNotificationListener((_, _) -> {}, null, null);
      new java.util.Timer()
          .schedule(
              new TimerTask() {
                @Override
                public void run() {}
              },
              1_000_000);
      try (ServerSocket server = new ServerSocket(80)) {
        server.accept().close();
      }
    }
  }

  @Test
  void aRunWithoutReuseLeavesNoClassesOfItsProcessesBehind() throws Exception {
    List<WeakReference<?>> loaders = new ArrayList<>();
    Trials.Test test =
        _ -> {
          Simulated.share("loaders", loaders);
          Simulated.machine("one").start(Lingers.class).awaitPort(80).kill();
          Simulated.machine("one").start(Lingers.class).awaitPort(80);
        };
    Trials.assertPassed(Reuse.onFreshClasses(() -> Trials.calmly(test)));

    assertEquals(2, loaders.size());
    Garbage.assertCollected(loaders);
  }
}
