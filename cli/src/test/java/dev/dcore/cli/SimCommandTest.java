package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.chaos.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the output and exit codes of `dcore sim`.
@ResourceLock("java.lang.System.out()")
final class SimCommandTest {
  @TempDir private Path directory;

  @Test
  void oneRunIsOneObject() throws IOException {
    Ended ended = sim("membership", "--nodes", "4", "--seed", "3", "--json");

    JsonObject json = JsonObject.parse(ended.out());
    assertEquals(0, ended.exitCode());
    assertEquals("membership", json.text("scenario"));
    assertEquals("pass", json.text("verdict"));
    assertEquals(3, json.number("seed"));
    assertEquals(4, json.number("nodes"));
    assertEquals(16, json.text("traceHash").length());
    assertTrue(json.number("virtualSeconds") >= 180);
    assertTrue(json.number("events") > 0);
    assertTrue(json.containsKey("wallSeconds"));
    assertTrue(json.containsKey("speed"));
    assertEquals(FaultPlan.OF_MEMBERSHIP.size(), json.object("faults").size());
    assertEquals("./dcore sim membership --nodes 4 --seed 3", json.text("replay"));
  }

  @Test
  void aRunIsShownAsATimeLineAndAsAPage() throws IOException {
    Path page = directory.resolve("run.html");
    Ended line = sim("show", "Raft", "--nodes", "3", "--quiet");
    Ended written = sim("show", "raft", "--nodes", "3", "--quiet", "--report", page.toString());

    assertEquals(0, line.exitCode(), line.err());
    assertTrue(line.out().contains(" leads term 1 for "), line.out());
    assertEquals(0, written.exitCode(), written.err());
    assertTrue(Files.readString(page).startsWith("<!doctype html>"));
  }

  @Test
  void crashTellsWhatItTriedAndWhatTheDiskDid() throws IOException {
    Ended ended = sim("crash", "--no-matrix", "--runs", "20", "--seed", "3", "--json");
    Ended again = sim("crash", "--no-matrix", "--runs", "20", "--seed", "3", "--json");

    JsonObject json = JsonObject.parse(ended.out());
    assertEquals(0, ended.exitCode(), ended.out());
    assertEquals("pass", json.text("verdict"));
    assertEquals(20, json.object("lives").number("runs"));
    assertTrue(json.number("virtualSeconds") > 0);
    assertTrue(json.number("events") > 0);
    assertTrue(json.object("faults").number("power_lost") > 0);
    assertEquals(json.text("traceHash"), JsonObject.parse(again.out()).text("traceHash"));
  }

  @Test
  void crashWithNothingToDoIsAMistake() {
    assertEquals(2, sim("crash", "--no-matrix", "--runs", "0").exitCode());
  }

  @Test
  void sameSeedIsTheSameRun() throws IOException {
    assertEquals(hash("--seed", "3"), hash("--seed", "3"));
    assertNotEquals(hash("--seed", "3"), hash("--seed", "4"));
  }

  @Test
  void replayRepeatsWhatWasAsked() throws IOException {
    Ended ended =
        sim("membership", "--nodes=3", "--quiet", "--seconds=100", "--settle=network/", "--json");

    assertEquals(
        "./dcore sim membership --nodes 3 --seed 1 --fault-seconds 0 --seconds 100"
            + " --settle network/",
        JsonObject.parse(ended.out()).text("replay"));
  }

  @Test
  void quietRunHasNoFaults() throws IOException {
    JsonObject json = JsonObject.parse(sim("membership", "--nodes=3", "--quiet", "--json").out());

    assertTrue(json.object("faults").values().stream().allMatch(Integer.valueOf(0)::equals));
  }

  @Test
  void choicesAreOneALine() throws IOException {
    Path file = directory.resolve("choices");
    sim("membership", "--nodes=3", "--choices=" + file);

    List<String> lines = Files.readAllLines(file);
    assertTrue(lines.size() > 1_000);
    assertTrue(lines.stream().allMatch(line -> line.matches("\\S+ \\d+ -?\\d+ -?\\d+")));
    assertTrue(lines.stream().anyMatch(line -> line.startsWith("chaos/fault-3/happens 0 ")));
  }

  @Test
  void settledFaultDoesNotHappen() throws IOException {
    JsonObject json =
        JsonObject.parse(sim("membership", "--nodes=3", "--settle=chaos/", "--json").out());

    assertTrue(json.object("faults").values().stream().allMatch(Integer.valueOf(0)::equals));
  }

  @Test
  void onlyTheNamedSurprisesAreLeft() throws IOException {
    String only = "chaos/fault-1/happens,kind,duration,target";
    Ended ended = sim("membership", "--nodes=3", "--only=" + only, "--json");

    JsonObject json = JsonObject.parse(ended.out());
    assertEquals("./dcore sim membership --nodes 3 --seed 1 --only " + only, json.text("replay"));
    assertEquals(
        1,
        json.object("faults").values().stream()
            .mapToLong(count -> ((Number) count).longValue())
            .sum());
    assertEquals(2, sim("membership", "--only=happens").exitCode());
  }

  @Test
  void campaignSumsUp() throws IOException {
    Ended ended = sim("membership", "--nodes=3", "--seed=5", "--runs=4", "--json");

    JsonObject json = JsonObject.parse(ended.out());
    assertEquals(0, ended.exitCode());
    assertEquals(4, json.number("runs"));
    assertEquals(List.of(), json.list("failed"));
    assertTrue(
        json.object("faults").values().stream()
                .mapToLong(count -> ((Number) count).longValue())
                .sum()
            > 4);
  }

  /// Settling the nodes' own draws gives them equal ids, which fails every run.
  private static Ended failing(String... options) {
    Stream<String> words = Stream.of("membership", "--nodes=3", "--fault-seconds=2", "--settle=n");
    return sim(Stream.concat(words, Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void theFailuresOfACampaignAreGroupedAndShownWithTheirEvents() throws IOException {
    String text = failing("--runs=3").out();
    List<JsonObject> failed = JsonObject.parse(failing("--runs=3", "--json").out()).list("failed");

    assertTrue(
        text.startsWith("membership, 3 nodes, seeds 1 to 3: fail, 0 of 3 runs passed"), text);
    assertTrue(text.contains("and before that:") && text.contains("also with the seed"), text);
    assertEquals(3, failed.size());
    assertFalse(failed.getLast().texts("violations").isEmpty());
  }

  @Test
  void aShrunkRunHasFewerNodesAndFaultsAndReplays() throws IOException {
    Ended ended =
        sim("membership", "--nodes=6", "--fault-seconds=2", "--settle=n", "--shrink", "--json");

    JsonObject shrunk = JsonObject.parse(ended.out());
    String[] words = shrunk.text("replay").split(" ", -1);
    assertEquals(1, ended.exitCode());
    assertTrue(
        shrunk.text("replay").contains("--nodes 5 --seed 1 --fault-seconds 1 "), ended.out());
    assertTrue(
        sim(Arrays.copyOfRange(words, 2, words.length)).out().contains(shrunk.text("violation")));
  }

  @Test
  void swarmIsWhatCampaignsDo() throws IOException {
    String one =
        JsonObject.parse(sim("membership", "--nodes=3", "--swarm", "--json").out()).text("replay");
    assertEquals("./dcore sim membership --nodes 3 --seed 1 --swarm", one);
    String all = campaignHash("--no-swarm");
    assertNotEquals(all, campaignHash());
    assertEquals(campaignHash("--swarm"), campaignHash());
    assertEquals(2, sim("membership", "--quiet", "--swarm").exitCode());
  }

  private static String campaignHash(String... options) throws IOException {
    return hash(Stream.concat(Stream.of("--runs=2"), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void unknownScenarioIsToldWhatThereIs() {
    Ended ended = sim("elections");

    assertEquals(2, ended.exitCode());
    assertTrue(
        ended.err().contains("no scenario \"elections\"; there are: membership"), ended.err());
    assertEquals(1, ended.err().lines().count());
  }

  @Test
  void listSaysWhatThereIs() {
    Ended ended = sim("list");

    assertEquals(0, ended.exitCode());
    assertTrue(ended.out().contains("membership"), ended.out());
  }

  @Test
  void senselessNumbersAreUsageErrors() {
    for (String option : List.of("--nodes=1", "--runs=0", "--fault-seconds=-1", "--seconds=-1")) {
      Ended ended = sim("membership", option);
      assertEquals(2, ended.exitCode(), option);
      assertFalse(ended.err().contains("Exception"), ended.err());
    }
  }

  @Test
  void passingRunCannotBeShrunk() {
    Ended ended = sim("membership", "--nodes=3", "--shrink");

    assertEquals(0, ended.exitCode());
    assertTrue(ended.out().startsWith("membership, 3 nodes, seed 1: pass\n"), ended.out());
    assertTrue(ended.err().contains("there is nothing to shrink: seed 1 passes"), ended.err());
  }

  @Test
  void aTestIsNeverWrittenOverAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("Seed1Test.java"), "mine");

    Ended ended = sim("raft", "--shrink", "--junit=" + file);

    assertEquals(2, ended.exitCode());
    assertTrue(ended.err().contains("already exists"), ended.err());
    assertEquals("mine", Files.readString(file));
    assertEquals(2, sim("raft", "--shrink", "--junit=" + directory + "/my.Test.java").exitCode());
  }

  private static String hash(String... options) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("membership", "--nodes=3", "--json"));
    arguments.addAll(List.of(options));
    return JsonObject.parse(sim(arguments.toArray(String[]::new)).out()).text("traceHash");
  }

  static Ended sim(String... arguments) {
    return CommandLineTest.run(
        Stream.concat(Stream.of("sim"), Stream.of(arguments)).toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "raft --nodes=3 --fault-seconds=1",
        "raft --nodes=3 --fault-seconds=1 --runs=2",
        "crash --no-matrix --runs=1"
      })
  void aTerminalGetsWhatWasNeverTestedInsteadOfTheCounters(String command) {
    String piped = sim(command.split(" ", -1)).out();
    System.setProperty("dcore.terminals", "1");
    String shown;
    try {
      shown = sim(command.split(" ", -1)).out();
    } finally {
      System.clearProperty("dcore.terminals");
    }

    Matcher untested = Pattern.compile("never tested: ([a-z ]+),").matcher(shown);
    assertTrue(shown.contains(": pass") && untested.find(), shown);
    assertTrue(shown.lines().allMatch(line -> line.length() <= 80), shown);
    assertTrue(piped.contains(" " + untested.group(1) + " 0,"), piped);
  }
}
