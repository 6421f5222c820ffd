package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.cli.applications.SourceCompiler;
import dev.dcore.node.admin.JsonObject;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore sim run` and `dcore sim show` with ordinary Java programs.
@Tag("slow")
final class SimProgramTest {
  @TempDir private Path directory;

  private Path file() {
    return directory.resolve("Shop.java");
  }

  private Ended run(String source, String... options) throws IOException {
    Files.writeString(file(), source);
    return sim(
        Stream.concat(Stream.of("run", file().toString()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static void assertPrints(int exitCode, String pattern, Ended ended) {
    assertEquals(exitCode, ended.exitCode(), ended.out() + ended.err());
    assertTrue(ended.out().matches("(?s)" + pattern), ended.out());
  }

  @Test
  void aCampaignNamesItsRareFailuresToo() throws IOException {
    String program =
        "void main() { assert false : \"lost \" + \"VWXYZ\".charAt(new Random().nextInt(5)); }";

    assertPrints(
        1,
        ".*\nand 2 other reasons:\n(  \\d+ runs?, --seed \\d+: lost . \\(Shop.java:1\\)\n){2}",
        run(program, "--runs", "30", "--faults", "none"));
  }

  @Test
  void aCorrectProgramPassesAndRepeatsWithFreshStaticFields() throws IOException {
    String program =
        """
        import dev.dcore.node.*;

        static int runs;

        void main() throws Exception {
          assert ++runs == 1;
          try (LocalCluster cluster = LocalCluster.start(1)) {
            IO.println(UUID.randomUUID() + " at " + Instant.now() + " by " + this);
            Thread.sleep(1);
            cluster.awaitHealthy().node(1).keyValues().put("order/1", "paid");
          }
        }
        """;

    assertPrints(
        0,
        """
        Shop.java, seeds 1 to 2: all 2 runs pass, in \\S+ s
          faults: crash \\d+
          verified: 2 seeds ran twice, with the same events, contents and output
          not explored: other kinds of faults; data races outside the default package \\(set dcore.races.packages, or add --preempt fields\\); data races on most JDK objects other than collections; weak memory
        """,
        run(program, "--runs=2", "--faults=crash", "--strength=heavy", "--verify"));
  }

  @Test
  void aJUnitTestStartsProcessesFromItsClassPath() throws Exception {
    Path library = Files.createDirectory(directory.resolve("lib"));
    Path source =
        Files.writeString(
            directory.resolve("Till.java"),
            """
        public class Till {
          public static void main(String[] arguments) throws Exception {
            java.nio.file.Files.writeString(java.nio.file.Path.of("/till"), "open");
          }
        }
        """);
    SourceCompiler.compileProgram(source, List.of(), library);
    String test =
        """
        import dev.dcore.sim.junit.Seeds;
        import dev.dcore.sim.program.*;

        class Shop {
          @Seeds(20)
          void opens(long seed) {
            Simulated.run(seed, () -> {
              SimulatedMachine till = Simulated.machine("till").start(Till.class);
              till.awaitExit();
              assert till.read("/till").length == 4;
            });
          }
        }
        """;

    assertPrints(
        0,
        ".*all 4 runs pass.*",
        run(test, "--runs=4", "--strength=none", "--class-path=" + library));
    Ended missing = run(test, "--class-path=" + directory.resolve("none.jar"));
    assertEquals(2, missing.exitCode(), missing.err());
    assertTrue(missing.err().contains("none.jar"), missing.err());
    Path jars = Files.createDirectory(directory.resolve("jars"));
    Files.createFile(jars.resolve("one.jar"));
    assertTrue(run(test, "--class-path=" + jars).err().contains("write '" + jars + "/*'"));
    assertTrue(run(test, "--class-path", "a.jar", "b.jar").err().contains("in quotes"));
  }

  @Test
  void theMainOfATestIsLaunchedAlthoughAnotherClassComesFirst() throws IOException {
    String test =
        """
        import dev.dcore.sim.junit.Seeds;

        class Till {
          void main() { assert false : "a process"; }
        }

        class TillTest {
          @Seeds(1) void closes(long seed) { assert false : "the first test"; }
          @Seeds(1) void opens(long seed) { assert false : "the chosen test"; }
          void main() { opens(1); }
        }
        """;

    assertPrints(1, ".*the chosen test.*", run(test, "--runs=1", "--faults=none"));
  }

  /// Concurrent runs share the simulator's list of thread pools. They also collide in the JDK's
  /// hash tables, because all copies of a class have the same identity hash code.
  @Test
  void manyShortRunsAtOnceDoNotDisturbEachOther() throws IOException {
    String program =
        """
        void main() throws Exception {
          try (ExecutorService pool = Executors.newCachedThreadPool()) {
            pool.submit(() -> IO.println("works")).get();
          }
        }
        """;

    assertPrints(
        0, ".*all 1,000 runs pass.*", run(program, "--runs=1000", "--faults=none", "--verify"));
  }

  @Test
  void faultsThatCannotStrikeFailACampaignThatNamesThemAndWarnAnyOther() throws IOException {
    String idle = "void main() throws Exception { Thread.sleep(1_000); }";

    Ended failed = run(idle, "--runs=2", "--faults=crash");
    assertPrints(1, ".*the requested faults did not occur.*no fault could be injected.*", failed);
    assertFalse(failed.err().contains("no fault could be injected"), failed.err());
    Ended named = run(idle, "--runs=2", "--faults=crash", "--json");
    assertTrue(named.out().matches("(?s).*\"warnings\" : \\[\\s*\"no fault could.*"), named.out());
    Ended warned = run(idle, "--runs=2", "--json");
    assertEquals(0, warned.exitCode(), warned.err());
    assertTrue(warned.out().contains("no fault could be injected"), warned.out());
  }

  @Test
  void workThatEndsBeforeTheFaultsGetsAWarning() throws IOException {
    String brief =
        """
        import dev.dcore.sim.program.Simulated;
        static class App { void main() {} }
        void main() throws Exception {
          Simulated.faults(Duration.ofSeconds(20));
          Simulated.machine("app").start(App.class).awaitExit();
        }
        """;

    Ended ended = run(brief, "--runs=2", "--faults=disk-full");
    assertTrue(ended.err().contains("the workload ends before the faults begin"), ended::toString);
  }

  @Test
  void staticFieldsThatNodesShareAreNamedIfTheirClassHasRun() throws IOException {
    String program =
        """
        import dev.dcore.node.*;

        static final List<String> ORDERS = new ArrayList<>();

        static class Unused {
          static final List<String> REFUNDS = new ArrayList<>();
        }

        void main() throws Exception {
          LocalCluster.start(2, _ -> ORDERS.add("one")).awaitHealthy();
        }
        """;

    Ended ended = run(program, "--runs=1", "--faults=pause", "--json");

    assertTrue(ended.out().contains("the static field Shop.ORDERS,"), ended.out() + ended.err());
  }

  @Test
  void anApplicationIsWarnedOfARealFileAndOfItsExit() throws IOException {
    String program =
        """
        import dev.dcore.kernel.applications.ApplicationSpec;
        import dev.dcore.node.*;

        record Quitter() implements Application {
          public ApplicationSpec spec() {
            return ApplicationSpec.of("quitter");
          }

          public ApplicationRun start(ApplicationContext context) {
            context.thread(() -> {
              Files.writeString(Path.of("%s"), "bye");
              System.exit(0);
            });
            return () -> {};
          }
        }

        void main() throws Exception {
          LocalCluster.start(1, node -> node.application(new Quitter()));
          Thread.sleep(60_000);
        }
        """
            .formatted(directory.resolve("real"));

    Ended ended = run(program, "--runs=1", "--faults=none");

    assertEquals(0, ended.exitCode(), ended.out());
    assertTrue(ended.err().contains("Shop.java:11 writes a real file"), ended.err());
    assertTrue(ended.err().contains("Shop.java:12 exits on a node"), ended.err());
  }

  @Test
  void aFailureIsShownAndReducedToItsCauseAndToATest() throws Exception {
    String program =
        """
        import dev.dcore.node.*;

        void main() throws Exception {
          Node kept = LocalCluster.start(1).node(1);
          IO.println("opens");
          Thread.sleep(1_000);
          assert !kept.whenDown().isDone() : "the node is gone";
        }
        """;
    String broken = "the node is gone (Shop.java:7)";
    Path test = directory.resolve("SmallTest.java");

    Ended ended =
        run(
            program,
            "--runs=3",
            "--faults=crash",
            "--shrink",
            "--json",
            "--junit=" + test,
            "--report=" + page());

    assertEquals(1, ended.exitCode(), ended.out() + ended.err());
    JsonObject shrunk = JsonObject.parse(ended.out()).object("shrunk");
    assertEquals(broken, shrunk.text("violation"));
    assertTrue(shrunk.list("failsWith").size() < 4, ended.out());
    assertTrue(shrunk.list("failsWith").getLast().text("what").startsWith("n1 is killed"));

    String[] replay = shrunk.text("replay").split(" ", -1);
    assertPrints(
        1,
        ".*the node is gone.* main opens\n.* fault: n1 is killed.*",
        sim(Arrays.copyOfRange(replay, 2, replay.length)));

    assertTrue(failureOf(test).contains(broken));

    assertEquals(shrunk.text("replay"), drawn().getFirst().split("\t", -1)[1]);
    assertEquals(1, drawn().stream().filter(line -> line.contains("is killed")).count());
  }

  @Test
  void aRaceIsDrawnWithItsLineAndReplayedByItsTest() throws Exception {
    String program =
        """
        int sold;

        void main() throws Exception {
          Thread other = Thread.ofPlatform().name("other").start(() -> sold++);
          Thread.ofPlatform().name("other").start(() -> sold++).join();
          other.join();
          assert sold == 2 : "a sale is lost";
        }
        """;
    Path test = directory.resolve("SmallTest.java");

    Ended ended =
        run(program, "--preempt=fields", "--shrink", "--junit=" + test, "--report=" + page());

    assertEquals(1, ended.exitCode(), ended.out() + ended.err());
    String preempts = "preempts \"other\" at Shop.java:";
    assertTrue(drawn().stream().anyMatch(line -> line.matches("NOTABLE\t.*" + preempts + ".*")));
    assertTrue(failureOf(test).contains("a sale is lost"));
  }

  @Test
  void aSavedRunThatNoLongerAppliesSearchesAgain() throws Exception {
    String program =
        """
    volatile int sold;

    void sell() { sold++; }

    void main() throws Exception {
      Thread other = Thread.ofPlatform().start(this::sell);
      sell();
      other.join();
      assert sold == 2 : "a sale is lost";
    }
    """;
    Path test = directory.resolve("SmallTest.java");
    assertEquals(1, run(program, "--shrink", "--junit=" + test).exitCode());

    Files.writeString(file(), program.replace("sell", "sellOne"));

    assertTrue(failureOf(test).matches("(?s).* seeds fail:.*a sale is lost.*"));
  }

  @Test
  void aNodeThatCrashesInsideACheckerDoesNotLeaveItLocked() throws IOException {
    String program =
        """
        import dev.dcore.kernel.applications.ApplicationSpec;
        import dev.dcore.node.*;

        class Shop implements Application {
          volatile boolean inside, spin;

          // A spinning thread is preempted in every seed.
          synchronized void check() { while (spin) { inside = true; } inside = false; }

          public ApplicationSpec spec() { return ApplicationSpec.of("shop"); }

          public ApplicationRun start(ApplicationContext context) {
            context.thread(() -> { while (true) { check(); Thread.sleep(1); } });
            return () -> {};
          }

          void main() throws Exception {
            LocalCluster cluster = LocalCluster.start(1, node -> node.application(this));
            cluster.heal();
            spin = true;
            while (!inside) { Thread.sleep(1); }
            spin = false;
            boolean killedInside = inside;
            cluster.kill(1);
            check();
            assert %s : "killed inside";
          }
        }
        """;
    String[] options = {"--runs=12", "--faults=none"};

    assertPrints(0, ".*all 12 runs pass.*", run(program.formatted("true"), options));
    // At least one of these seeds must really kill the node while it holds the lock.
    assertPrints(1, ".*killed inside.*", run(program.formatted("!killedInside"), options));
  }

  @Test
  void theFailedRunThatIsPrintedFirstIsDrawnAndShrunk() throws IOException {
    String program =
        """
        void main() throws Exception {
          Thread.sleep(new Random().nextInt(10_000));
          assert false : "always";
        }
        """;

    Ended ended = run(program, "--runs=8", "--report=" + page());

    Matcher printed = Pattern.compile("\n  (seed \\d+), at ").matcher(ended.out());
    assertTrue(printed.find(), ended.out());
    assertNotEquals("seed 1", printed.group(1), "the shortest run is printed");
    String title = "Shop.java, " + printed.group(1);
    assertTrue(drawn().getFirst().startsWith(title + "\t"), drawn().getFirst());
    assertPrints(1, ".*\n" + title + " fails .*", run(program, "--runs=8", "--shrink"));
  }

  private Path page() {
    return directory.resolve("run.html");
  }

  /// Returns the lines of data embedded in the report, in the format that `RunPage` describes.
  private List<String> drawn() throws IOException {
    Matcher data = Pattern.compile("id=\"data\">([^<]*)<").matcher(Files.readString(page()));
    assertTrue(data.find());
    byte[] packed = Base64.getDecoder().decode(data.group(1));
    try (InputStream lines = new GZIPInputStream(new ByteArrayInputStream(packed))) {
      return new String(lines.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private String failureOf(Path test) throws Exception {
    SourceCompiler.compile(List.of(file(), test), directory);
    try (URLClassLoader classes = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      classes.setDefaultAssertionStatus(true);
      Class<?> type = classes.loadClass("SmallTest");
      Constructor<?> make = type.getDeclaredConstructor();
      Method run = type.getDeclaredMethod("thisRunPasses");
      make.setAccessible(true);
      run.setAccessible(true);
      Object made = make.newInstance();
      return assertThrows(InvocationTargetException.class, () -> run.invoke(made))
          .getCause()
          .getMessage();
    }
  }

  @Test
  void showPrintsTheOutputAndWritesThePage() throws IOException {
    Files.writeString(
        file(), "void main() { for (int i = 1; i <= 20; i++) { IO.println(\"order \" + i); } }");

    Ended ended = sim("show", file().toString(), "--seed=12", "--report=" + page());

    assertPrints(0, "Shop.java, seed 12: pass.*(   0.000 main order \\d+\n *){19}.*", ended);
    assertTrue(ended.out().indexOf("order 8\n") < ended.out().indexOf("order 9\n"), ended.out());
    assertFalse(ended.out().matches("(?s).*order 20.*order 20.*"), ended.out());
    assertTrue(Files.exists(page()));
  }

  @Test
  void anApplicationThatFailsInAPassedRunIsCountedAndDrawn() throws IOException {
    String program =
        """
        import dev.dcore.kernel.applications.ApplicationSpec;
        import dev.dcore.node.*;

        class Shop implements Application {
          int starts;

          public ApplicationSpec spec() { return ApplicationSpec.of("shop"); }

          public ApplicationRun start(ApplicationContext context) {
            if (++starts == 3) { throw new IllegalStateException("no till"); }
            context.thread(() -> { Thread.sleep(10); if (starts < 3) { Integer.parseInt("x"); } });
            return () -> {};
          }

          void main() throws Exception {
            LocalCluster.start(1, node -> node.application(this));
            Thread.sleep(5_000);
          }
        }
        """;
    String failed =
        "the application shop failed: java.lang.NumberFormat[^\n]* \\(Shop.java:11\\)\n";
    String refused = "the application shop failed to start: [^\n]*no till \\(Shop.java:10\\)\n";

    assertPrints(
        0,
        ".*all 2 runs pass.*\n  4 errors in 2 runs, first with seed 1: "
            + (failed + "  2 errors in 2 runs, first with seed 1: " + refused)
            + "  not explored: faults;[^\n]*\n",
        run(program, "--runs=2", "--faults=none"));

    Ended one = run(program, "--seed=1", "--faults=none", "--json", "--report=" + page());
    assertEquals(2, JsonObject.parse(one.out()).list("restarts").size(), one.out());
    List<String> failures =
        drawn().stream().filter(line -> line.contains("application shop")).toList();
    assertEquals(3, failures.size(), failures.toString());
    assertTrue(drawn().getFirst().endsWith("\tOutput\ts"), "the page opens with this protocol");
    failures.forEach(line -> assertTrue(line.matches("WARNING\t0\t.*\tOutput\t.*"), line));
  }

  @Test
  void theEndOfARunIsNoErrorOfItsProcesses() throws Exception {
    String program =
        """
        static class Server {
          static void main() {
            try { Thread.sleep(60_000); } catch (Throwable _) { Runtime.getRuntime().halt(1); }
          }
        }
        void main() throws Exception {
          dev.dcore.sim.program.Simulated.machine("a").start(Server.class);
          Thread.sleep(1_000);
        }
        """;

    assertPrints(0, "(?!.*exited with).*pass.*", run(program, "--seed=1", "--faults=none"));
  }

  @Test
  void theSummaryCountsOutsideCallsThatFail() throws Exception {
    String program =
        """
        void main() {
          dev.dcore.sim.program.Simulated.failOutsideCalls();
          for (int i = 0; i < 3; i++) {
            try { new ProcessBuilder("uname").start(); } catch (IOException _) {}
          }
        }
        """;

    assertPrints(
        0,
        ".*6 errors in 2 runs, first with seed 1: an outside call failed: Shop.java:4 starts a real"
            + " process \\(uname\\)\n.*",
        run(program, "--runs=2", "--faults=none"));
  }

  @Test
  void theExcerptOfAFailureHasEarlyLinesAboutItAndMarksItsGaps() throws IOException {
    String program =
        """
        void main() {
          for (int i = 1; i <= 50; i++) { IO.println("takes order " + i); }
          assert false : "order 7 is lost";
        }
        """;

    assertPrints(
        1,
        ".*before that:\n +… 6 lines are left out\n +0.000 main takes order 7\n"
            + " +… 31 lines are left out\n +0.000 main takes order 39\n.*",
        run(program, "--runs=2"));
  }

  @Test
  void aClosedPortRefusesTheConnectionAtItsLine() throws IOException {
    String program =
        """
        void main() throws Exception {
          new Socket(InetAddress.getLoopbackAddress(), 1).close();
        }
        """;

    assertPrints(1, ".*\nShop.java:2 throws java.net.ConnectException.*", run(program, "--runs=1"));
  }

  @Test
  void aDeadlockComesWithItsStacks() throws IOException {
    String program =
        """
        void main() {
          Object stock = new Object(), till = new Object();
          Thread.ofPlatform().name("packer").start(() -> takeBoth(stock, till));
          takeBoth(till, stock);
        }

        void takeBoth(Object first, Object second) {
          synchronized (first) {
            LockSupport.parkNanos(1_000_000);
            synchronized (second) { IO.println("has both"); }
          }
        }
        """;

    assertPrints(
        1,
        ".*deadlock: [^\n]*Shop.java:10, Shop.java:10\\)"
            + "(?=.*\"main\" waits.*:4\\))(?=.*\"packer\" waits.*:3\\)).*run.html\n",
        run(program, "--runs=1"));
  }

  @Test
  void verifyComparesOutputThatTheTraceOmits() throws IOException {
    String program =
        """
        void main() throws Exception {
          Path log = Path.of("%s");
          Files.writeString(log, "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
          System.err.println("size " + Files.size(log));
        }
        """
            .formatted(directory.resolve("outlives"));

    assertPrints(
        1, ".*In the first run main prints \"size.*", run(program, "--runs=1", "--verify"));
  }

  @Test
  void aFailedAssumptionSkipsItsSeed() throws IOException {
    String program =
        """
        class Shop {
          @dev.dcore.sim.junit.Seeds(3)
          void sells(long seed) { org.junit.jupiter.api.Assumptions.assumeTrue(seed != 2); }
        }
        """;

    assertPrints(0, ".*: 2 of 3 runs pass, 1 skipped by assumptions, .*", run(program, "--runs=3"));
    assertPrints(1, ".*because assumptions skipped every seed.*", run(program, "--seed=2"));
  }

  @Test
  void verifyNamesTheFirstDifference() throws IOException {
    String program =
        """
        void main() throws Exception {
          Path log = Path.of("%s");
          Files.writeString(log, "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
          IO.println("size " + Files.size(log));
        }
        """
            .formatted(directory.resolve("outlives"));

    assertPrints(
        1,
        ".*Seed 1 gave two different runs\\. In the first run \"size \\d+\" is"
            + " printed.*Shop.java:4.*",
        run(program, "--runs=1", "--verify"));
  }

  @Test
  void verifyLocatesADifferenceOfOnlyTheFirstRun() throws IOException {
    String program =
        """
        void main() throws Exception {
          Path cache = Path.of("%s");
          Thread.sleep(3_000);
          System.err.println(Files.exists(cache) ? "warm" : "cold");
          Files.writeString(cache, "x");
        }
        """
            .formatted(directory.resolve("outlives"));

    assertPrints(
        1,
        ".*In the first run main prints 4 bytes at 3.0\\d+ s, in the second the bytes differ. Two further.*",
        run(program, "--runs=1", "--verify"));
  }
}
