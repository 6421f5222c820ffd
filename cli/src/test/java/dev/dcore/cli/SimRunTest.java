package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.cli.applications.SourceCompiler;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.service.RunFailed;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests `dcore sim new` and `dcore sim run` with a single-file protocol.
@Tag("slow")
final class SimRunTest {
  @TempDir private Path directory;
  private Path file;

  @BeforeEach
  void begin() {
    file = directory.resolve("Lease.java");
    assertEquals(0, sim("new", file.toString()).exitCode());
  }

  private Ended run(String... options) {
    String[] arguments = new String[options.length + 2];
    arguments[0] = "run";
    arguments[1] = file.toString();
    System.arraycopy(options, 0, arguments, 2, options.length);
    return sim(arguments);
  }

  private void change(String before, String after) throws IOException {
    String text = Files.readString(file);
    assertTrue(text.contains(before), before);
    Files.writeString(file, text.replace(before, after));
  }

  private void assertSays(String expected, Ended ended) {
    assertEquals(1, ended.exitCode(), ended.out() + ended.err());
    String said = ended.out() + ended.err();
    assertTrue(said.contains(expected), said);
  }

  @Test
  void theNewProtocolPasses() {
    Ended ended = run("--runs=20");

    assertEquals(0, ended.exitCode(), ended.out() + ended.err());
    assertTrue(ended.out().startsWith("Lease.java, 5 nodes, seeds 1 to 20: all 20 runs pass"));
  }

  @Test
  void aByteOrderMarkDoesNoHarm() throws IOException {
    Files.writeString(file, "\uFEFF" + Files.readString(file));

    assertEquals(0, run("--runs=1").exitCode());
  }

  @Test
  void aFileInAnOldEncodingIsRefusedWithItsLine() throws IOException {
    Files.writeString(
        file, "\n// caf\u00e9\n" + Files.readString(file), StandardCharsets.ISO_8859_1);

    assertSays("Lease.java: line 2 is not UTF-8 text", run("--runs=1"));
  }

  @Test
  void theNameOfAnInvariantDoesNothingToATerminal() throws IOException {
    change("lease\", () -> holders(cluster) <= 1", "\\033[31m\", () -> false");

    assertSays("has the ?[31m", run("--runs=1"));
  }

  @Test
  void aReportIsSuggestedOnlyIfThereIsNone() {
    assertTrue(run("--seed=1").out().contains("add --report"));

    Ended written = run("--seed=1", "--report", directory.resolve("run.html").toString());
    assertEquals(0, written.exitCode(), written.err());
    assertFalse(written.out().contains("add --report"), written.out());
  }

  @Test
  void aReportThatCannotBeWrittenIsTold() {
    Path report = directory.resolve("run.html");
    Ended passed = run("--runs=3", "--report", report.toString());
    assertEquals(0, passed.exitCode());
    assertTrue(passed.err().contains("run.html was not written: no run failed"), passed.err());

    String nowhere = directory.resolve("none/run.html").toString();
    Ended refused = run("--runs=3", "--report", nowhere);
    assertSays("there is no directory for " + nowhere, refused);
    assertEquals("", refused.out());
  }

  @Test
  void aFailureIsReducedToItsCauseAndToATest() throws Exception {
    Files.writeString(
        file,
        """
        import dev.dcore.kernel.service.Service;
        import dev.dcore.sim.service.*;

        class Lease implements Service {
          static void simulate(Trial trial) {
            SimulatedCluster cluster = trial.start(_ -> new Lease());
            cluster.onlyFaults(dev.dcore.sim.chaos.FaultKind.CRASH);
            cluster.always("both nodes run", () -> cluster.services(Lease.class).size() == 2);
            cluster.runWithFaults(java.time.Duration.ofSeconds(5));
          }
        }
        """);
    Path test = directory.resolve("SmallTest.java");

    Ended ended = run("--nodes=2", "--seed=3", "--shrink", "--json", "--junit", test.toString());

    assertEquals(1, ended.exitCode(), ended.err());
    JsonObject shrunk = JsonObject.parse(ended.out()).object("shrunk");
    assertTrue(((List<?>) shrunk.get("surprises")).size() < 10, ended.out());
    assertTrue(((List<?>) shrunk.get("failsWith")).size() < 4, ended.out());
    String broken = "it is not true that both nodes run";
    assertEquals(broken, shrunk.text("violation"));

    String[] replay = shrunk.text("replay").split(" ", -1);
    Ended again = sim(Arrays.copyOfRange(replay, 2, replay.length));
    assertSays(broken, again);
    replay[2] = "show";
    assertSays(broken, sim(Arrays.copyOfRange(replay, 2, replay.length)));
    Ended shown =
        sim(
            "show",
            file.toString(),
            "--nodes=2",
            "--seed=3",
            "--faults=crash",
            "--shrink",
            "--json");
    String command = JsonObject.parse(shown.out()).object("shrunk").text("replay");
    assertTrue(command.contains("--faults crash"), command);

    SourceCompiler.compile(List.of(file, test), directory);
    try (URLClassLoader classes = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      Class<?> type = classes.loadClass("SmallTest");
      Constructor<?> make = type.getDeclaredConstructor();
      Method run = type.getDeclaredMethod("thisRunPasses");
      make.setAccessible(true);
      run.setAccessible(true);
      Object made = make.newInstance();
      Throwable thrown = assertThrows(InvocationTargetException.class, () -> run.invoke(made));
      assertEquals(broken, ((RunFailed) thrown.getCause()).why());
    }
  }

  @Test
  void theLineThatTheFileNamesBreaksIt() throws IOException {
    change("HELD = 8_", "HELD = 12_");

    JsonObject json = JsonObject.parse(run("--runs=60", "--json").out());

    assertEquals("fail", json.text("verdict"));
    JsonObject failure = json.list("failed").getFirst();
    assertEquals("it is not true that at most one node has the lease", failure.text("why"));
    String replay = failure.text("replay");
    assertTrue(replay.startsWith("./dcore sim run " + file + " --seed "), replay);
    String seed = replay.replaceFirst(".* ", "");
    Ended again = run("--seed", seed);
    assertSays("it is not true that at most one node has the lease", again);
    assertTrue(again.out().matches("(?s).* n\\d -> n\\d Ask time=\\d+.*"), again.out());
  }

  @Test
  void whatTheFileLeavesOutHappensWhenItIsAskedFor() {
    Ended ended = run("--runs=20", "--faults= Suspend");

    assertTrue(ended.out().matches("(?s).*\n  faults: suspend \\d+\n.*"), ended.out());
  }

  @Test
  void aMistakeOfTheSourceHasItsLine() throws IOException {
    Files.writeString(file, "class Lease {\n  int x = y;\n}\n");

    assertSays("Lease.java:2: cannot find symbol", run());
  }

  @Test
  void anExceptionHasItsLine() throws IOException {
    Files.writeString(
        file,
        """
        import dev.dcore.sim.service.*;

        class Lease {
          static void simulate(Trial trial) {
            trial.start(host -> {
              throw new IllegalStateException("no");
            });
          }
        }
        """);

    Ended ended = run("--runs=2");
    assertSays("Lease.java:6: java.lang.IllegalStateException: no", ended);
    assertSays("(Lease.java:6)", ended);
  }

  @Test
  void aFileWithNothingToRunIsToldWhatItNeeds() throws IOException {
    Files.writeString(file, "class Lease {}");

    assertSays("add a method `static void simulate(Trial trial)`", run());
  }

  @Test
  void anEndlessLoopIsStopped() throws IOException {
    change("    promises.clear();", "    while (true) {}");
    change("    host.members().forEach(member -> channel.send(member.id(), new Ask(asked)));", "");

    assertSays(": the run is stuck: no virtual time has passed for 5s", run("--runs=4"));
  }

  @Test
  void aRunThatDoesNotRepeatHasASuspect() throws IOException {
    change(
        "Duration.ofSeconds(1)", "Duration.ofNanos(1_000_000 + System.nanoTime() % 1_000_000_000)");

    assertSays("The file uses System.nanoTime.", run("--runs=2"));
  }

  @Test
  void aNameThatIsNoClassIsAMistake() {
    assertEquals(2, sim("new", directory.resolve("my-lease.java").toString()).exitCode());
  }

  @Test
  void anUnknownFaultIsToldWhichThereAre() {
    Ended ended = run("--faults=crahs");

    assertEquals(2, ended.exitCode());
    assertTrue(ended.err().contains("did you mean crash?"), ended.err());
  }
}
