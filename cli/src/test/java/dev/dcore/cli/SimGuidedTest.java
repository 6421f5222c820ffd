package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests `--guided` and `--forks`. The saved runs are finds of `--guided` in 0.6, in combination
/// locks that one seed in 262,144 opens.
@Tag("slow")
final class SimGuidedTest {
  @TempDir private Path directory;

  private String file(String source) throws IOException {
    return Files.writeString(directory.resolve("Safe.java"), source).toString();
  }

  private static void assertFails(String why, Ended ended) {
    assertEquals(1, ended.exitCode(), ended.out() + ended.err());
    assertTrue(ended.out().contains(why), ended.out() + ended.err());
  }

  private static Ended replay(String command) {
    String[] words = command.split(" ", -1);
    return sim(Arrays.copyOfRange(words, 2, words.length));
  }

  @Test
  void aSavedFindInAProtocolIsShrunkAndShownLikeASeed() throws IOException {
    String file =
        file(
            """
            import dev.dcore.kernel.identity.NodeIdentity;
            import dev.dcore.kernel.service.*;
            import dev.dcore.sim.service.*;
            import java.time.Duration;

            class Safe implements Service {
              final Host host;
              int right;

              Safe(Host host) { this.host = host; }

              public void start(NodeIdentity self) {
                var dial = host.choices().choice("dial");
                host.every(Duration.ofSeconds(1), () -> right = dial.below(8) != 3 ? -1 :
                    switch (right) {
                      case 0 -> 1; case 1 -> 2; case 2 -> 3; case 3 -> 4; case 4 -> 5; case 5 -> 6;
                      default -> -1;
                    });
              }

              static void simulate(Trial trial) {
                SimulatedCluster cluster = trial.start(Safe::new);
                cluster.always("it is shut", () -> cluster.services(Safe.class).stream()
                    .allMatch(safe -> safe.right < 6));
                cluster.runWithFaults(Duration.ofSeconds(8));
              }
            }
            """);
    Path test = directory.resolve("SafeTest.java");
    String saved =
        " --nodes 1 --faults none --seed 73 --forks"
            + " 0.001:206,0.011:210,0.961:244,1.012:271,2.012:299,2.200:308,3.012:384,4.012:395";

    Ended ended = sim(("run " + file + saved + " --json --shrink --junit " + test).split(" ", -1));

    assertFails("it is shut", ended);
    String command = JsonObject.parse(ended.out()).object("shrunk").text("replay");
    assertFails("it is shut", replay(command.replace(" sim run ", " sim show ")));
    String forks = command.replaceFirst(".* --forks (\\S+).*", "$1");
    assertTrue(Files.readString(test).contains("Forks.parse(\"" + forks + "\")"), command);
  }

  @Test
  void aSavedFindInAProgramReplays() throws IOException {
    String file =
        file(
            """
            boolean wrong() throws Exception {
              Thread.sleep(1_000);
              return new Random().nextInt(8) != 3;
            }

            void main() throws Exception {
              assert wrong() || wrong() || wrong() || wrong() || wrong() || wrong() : "it is open";
            }
            """);

    String forks = "--forks=2.000:133,2.001:146,3.001:237,3.688:240,5.001:245";

    assertFails("it is open", sim("run", file, "--faults=none", "--seed=23", forks));
  }

  @Test
  void aSearchStopsAtItsFirstFind() throws IOException {
    String file = file("void main() { assert new Random().nextInt(8) != 3 : \"it is open\"; }");

    Ended ended = sim("run", file, "--faults=none", "--guided", "--jobs=1", "--json");

    JsonObject json = JsonObject.parse(ended.out());
    assertFails("it is open", ended);
    long searched = json.object("guided").number("runs");
    assertTrue(searched > 1 && searched < 100, ended.out());
    assertEquals(1, json.number("runs"));
    assertEquals(searched, json.number("seed"));
  }

  @Test
  void aSearchWithoutAFindTellsHowFarItCame() throws IOException {
    Ended ended =
        sim("raft", "--nodes=3", "--fault-seconds=1", "--guided", "--runs=3", "--seed=5", "--json");

    assertEquals(0, ended.exitCode(), ended.out() + ended.err());
    JsonObject search = JsonObject.parse(ended.out()).object("guided");
    assertEquals(5, search.number("firstSeed"));
    assertEquals(3, search.number("runs"));
    assertEquals(0, search.number("forked") + search.number("states"));
  }

  @Test
  void forksChangeTheRunOfAScenario() throws IOException {
    String plain = "./dcore sim raft --nodes 3 --seed 1 --fault-seconds 1";
    JsonObject seed = JsonObject.parse(replay(plain + " --json").out());
    JsonObject forked = JsonObject.parse(replay(plain + " --forks 2.100:7 --json").out());

    assertNotEquals(seed.text("traceHash"), forked.text("traceHash"));
    assertEquals(plain + " --forks 2.100:7", forked.text("replay"));
  }

  @ParameterizedTest
  @CsvSource({
    "raft --forks 7, expected a fork such as 3.211:41",
    "crash --guided, leave out --guided"
  })
  void optionsThatDoNotFitAreRefused(String words, String sentence) {
    Ended ended = sim(words.split(" ", -1));

    assertEquals(2, ended.exitCode(), ended.err());
    assertTrue(ended.err().contains(sentence), ended.err());
  }

  @Test
  void aSearchSaysThatItsRunsWereSkipped() throws IOException {
    String file = file("void main() { org.junit.jupiter.api.Assumptions.abort(); }");

    Ended ended = sim("run", file, "--faults=none", "--guided", "--runs=3");

    assertEquals(1, ended.exitCode());
    assertTrue(ended.out().contains("3 skipped runs"), ended.out() + ended.err());
  }
}
