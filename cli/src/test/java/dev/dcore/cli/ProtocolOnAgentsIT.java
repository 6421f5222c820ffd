package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual's election, which builds on a detector of its own, on real agents.
@Tag("real-time")
final class ProtocolOnAgentsIT {
  private static final Pattern PROGRAM = Pattern.compile("(?s)```java\n(.*?)```");
  private static final Pattern FOLLOWS = Pattern.compile("follows (n\\d)");

  @TempDir private Path directory;

  @Test
  void theElectionFollowsAPartitionAndItsEnd() throws Exception {
    String page = Files.readString(Path.of("../docs/simulator/protocols.md"));
    String source = PROGRAM.matcher(page).results().findFirst().orElseThrow().group(1);
    Path file = Files.writeString(directory.resolve("Election.java"), source);
    Dcore dcore = new Dcore(directory);
    try {
      dcore.run("up", "--nodes", "3", "--detach", "--app", file.toString()).succeeded();
      awaitLeaders(dcore, "n1", "n1", "n1");
      dcore.run("chaos", "partition", "n1").succeeded();
      awaitLeaders(dcore, "n1", "n2", "n2");
      dcore.run("chaos", "heal").succeeded();
      awaitLeaders(dcore, "n1", "n1", "n1");
    } finally {
      dcore.run("down").succeeded();
    }
  }

  @Test
  void aProtocolIsAskedAndItsHistoryIsChecked() throws Exception {
    Path file = directory.resolve("Abd.java");
    Dcore dcore = new Dcore(directory);
    try (var starter = Main.class.getResourceAsStream("sim/protocols/Abd.java.txt")) {
      Files.copy(starter, file);
      dcore.run("up", "--nodes", "3", "--detach", "--app", file.toString()).succeeded();

      assertPrints(0, "777", dcore.run("request", "n1", "Abd.Write", "{\"value\": 777}"));
      dcore.run("request", "n1", "Abd.Write", "{\"vaule\": 7}").says(1, "the fields [value]");
      dcore.run("request", "n1", "Abd.Write", "{\"value\": 1} 2").says(1, "one well-formed JSON");
      dcore.run("request", "n1", "Abd.Write").says(1, "the fields [value]");
      dcore
          .run("chaos", "random", "--for", "1s", "--expect", "app.errors < 1")
          .says(2, "--protocol");
      assertPrints(0, "777", dcore.run("request", "n2", "Abd.Read"));
      dcore.run("request", "n1", "Abd.Write", "{\"value\": []}").says(1, "not a valid Abd.Write");
      assertPrints(
          0,
          "app.answers",
          dcore.run("chaos", "random", "--protocol", "--seed", "7", "--for", "5s"));
    } finally {
      dcore.run("down").succeeded();
    }
  }

  @Test
  void chaosFindsAWrongAnswerOfAProtocol() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("Cell.java"),
            """
            import dev.dcore.kernel.service.*;
            import dev.dcore.sim.history.SequentialModel;
            import dev.dcore.sim.service.*;

            class Cell implements Service {
              record Read() implements Question<Long> {}

              record Find(String key) implements Question<Integer> {}

              int reads;

              Cell(Host host) {
                host.answer(Find.class, (it, answer) -> answer.accept(it.key().length()));
                host.answer(Read.class, (_, answer) -> answer.accept(++reads == 45 ? -1L : 0L));
              }

              static void simulate(Trial trial) {
                trial.start(Cell::new).clients(4, _ -> new Read(), SequentialModel.register(0L, _ -> null));
              }
            }
            """);
    Dcore dcore = new Dcore(directory);
    try {
      dcore.run("up", "--nodes", "1", "--detach", "--app", file.toString()).succeeded();

      dcore.run("request", "n1", "Cell.Find").says(1, "key is missing");
      assertPrints(
          1,
          "Read[] → -1",
          dcore.run("chaos", "random", "--protocol", "--seed", "7", "--for", "5s"));
    } finally {
      dcore.run("down").succeeded();
    }
  }

  @Test
  void aProtocolThatFailsAtOnceIsNamed() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("Boom.java"),
            """
            import dev.dcore.kernel.identity.NodeIdentity;
            import dev.dcore.kernel.service.*;

            public class Boom implements Service {
              final Timers<String> timers;

              public Boom(Host host) {
                timers = host.timers(_ -> { throw new IllegalStateException("boom"); });
              }

              public void start(NodeIdentity self) {
                timers.set("soon", 1_000_000);
              }
            }
            """);
    Dcore dcore = new Dcore(directory);
    try {
      dcore
          .run("up", "--nodes", "1", "--detach", "--app", file.toString())
          .says(1, "a bug in Boom.");
    } finally {
      var _ = dcore.run("down");
    }
  }

  /// The failure detector keeps the size that it was planned for. A protocol counts its majorities
  /// from `trial.nodes()`, so it needs the present one.
  @Test
  void aProtocolLearnsTheSizeOfAClusterThatHasGrown() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("Size.java"),
            """
            import dev.dcore.kernel.identity.NodeIdentity;
            import dev.dcore.kernel.service.*;
            import dev.dcore.sim.service.*;

            record Size(Host host, int nodes) implements Service {
              public void start(NodeIdentity self) {
                host.trace("one of " + nodes + " nodes");
              }

              static void simulate(Trial trial) {
                int nodes = trial.nodes();
                trial.start(host -> new Size(host, nodes));
              }
            }
            """);
    Dcore dcore = new Dcore(directory);
    Path log = dcore.dataDirectory().resolve("n1/agent.log");
    try {
      dcore
          .run("up", "--nodes", "1", "--detach", "--detect-within", "3s", "--app", file.toString())
          .succeeded();
      Dcore.await("n1 is alone", PATIENCE, () -> Files.readString(log).contains("one of 1 nodes"));
      dcore.run("down").succeeded();

      dcore.run("up", "--nodes", "2", "--detach", "--app", file.toString()).succeeded();

      Dcore.await(
          "n1 has a peer", PATIENCE, () -> Files.readString(log).contains("one of 2 nodes"));
    } finally {
      dcore.run("down").succeeded();
    }
  }

  private static void assertPrints(int exit, String part, Dcore.Ended run) {
    assertEquals(exit, run.exitCode(), run::toString);
    assertTrue(run.out().contains(part), run::toString);
  }

  private static void awaitLeaders(Dcore dcore, String... expected) throws Exception {
    Dcore.await(
        "the agents follow " + List.of(expected),
        PATIENCE,
        () -> {
          List<String> leaders = new ArrayList<>();
          for (String agent : List.of("n1", "n2", "n3")) {
            String log =
                Files.readString(dcore.dataDirectory().resolve(agent).resolve("agent.log"));
            leaders.add(
                FOLLOWS
                    .matcher(log)
                    .results()
                    .map(it -> it.group(1))
                    .reduce("", (_, last) -> last));
          }
          return leaders.equals(List.of(expected));
        });
  }
}
