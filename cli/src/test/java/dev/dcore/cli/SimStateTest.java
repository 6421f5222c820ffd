package dev.dcore.cli;

import static dev.dcore.cli.SimCommandTest.sim;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore.Ended;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests what `sim run` and `sim check` say about a protocol's fields, and `sim run --vary`.
@Tag("slow")
final class SimStateTest {
  private static final String COUNTER =
      """
      import module java.base;
      import dev.dcore.kernel.identity.*;
      import dev.dcore.kernel.service.*;
      import dev.dcore.sim.service.*;

      class Counter implements Service {
        record Add(long amount) {}
        final Host host;
        final Channel<Add> channel;
        long sum;

        Counter(Host host) {
          this.host = host;
          host.channel(Add.class, Carrier.STREAM, (_, _) -> sum = -1);
          channel = host.channel(Add.class, Carrier.STREAM, (_, add) -> sum += add.amount());
        }

        public void start(NodeIdentity self) {
          if (host.name().equals("n1")) host.every(Duration.ofSeconds(3), () ->
              host.members().stream().skip(1).forEach(peer -> channel.send(peer.id(), new Add(7))));
        }

        static void simulate(Trial trial) {
          long limit = trial.parameter("limit", 14);
          SimulatedCluster cluster = trial.start(Counter::new);
          cluster.always("it is small", () -> cluster.services(Counter.class).stream().allMatch(n -> n.sum < limit));
          cluster.runFor(Duration.ofSeconds(5));
        }
      }
      """;

  @TempDir private Path directory;

  private Ended run(String command, String options) throws IOException {
    Path file = Files.writeString(directory.resolve("Counter.java"), COUNTER);
    Stream<String> words =
        Stream.concat(Stream.of(command, file.toString()), Stream.of(options.split(" ")));
    return sim(words.toArray(String[]::new));
  }

  private static void assertHas(String expected, Ended ended) {
    assertTrue((ended.out() + ended.err()).contains(expected), ended::toString);
  }

  @Test
  void aFailingRunShowsTheLastChangeAndAllFields() throws IOException {
    Ended ended = run("run", "--nodes 2 --runs 1");

    assertHas("n2 receives Add amount=7 from n1\n             sum: 7 → 14\n", ended);
    assertHas("  the nodes at the failure:\n    n1  sum=0\n    n2  sum=14\n", ended);
    assertHas("\"state\"", run("run", "--nodes 2 --runs 1 --json"));
  }

  @Test
  void aCounterexampleShowsWhatEachStepChanged() throws IOException {
    Ended ended = run("check", "--nodes 2 --report " + directory.resolve("run.html"));

    assertHas("n1's timer every 3000 ms fires", ended);
    assertHas("n2 receives Add[amount=7] from n1\n          sum: 7 → 14\n", ended);
    assertHas("    n1  sum=0\n    n2  sum=14\n", ended);
    assertFalse(ended.out().contains("--report"), ended::toString);
  }

  @Test
  void eachVariantHasAVerdictAndAReplay() throws IOException {
    Ended ended = run("run", "--runs 2 --vary limit=100,14 --vary nodes=1,2 --json");

    List<JsonObject> variants = JsonObject.parse(ended.out()).list("variants");
    assertEquals(1, ended.exitCode());
    assertEquals(
        List.of("pass", "pass", "pass", "fail"),
        variants.stream().map(it -> it.get("verdict")).toList());
    String replay = variants.getLast().list("failed").getFirst().text("replay");
    assertTrue(replay.contains(" --nodes 2 --vary limit=14 --seed "), replay);
  }

  @Test
  void aMisspelledVariableIsRefused() throws IOException {
    Ended ended = run("run", "--nodes 1 --vary limmit=1,2");

    assertEquals(2, ended.exitCode(), ended::toString);
    assertHas("limit", ended);
  }
}
