package dev.dcore.checks.released;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Ports;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AgentFacts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Release 0.7 changed the voters by itself. These tests upgrade such a cluster one agent at a time
/// under client load, and then take the changelog's step. No call may fail and no data may be lost.
/// [RollingUpgradeIT] is the form for `check`.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("git")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // It first builds the release.
class DriftedVotersIT {
  private static final List<String> SERVERS = List.of("n1", "n2", "n3");

  /// Longer than the 30 seconds after which 0.7 gave a learner a vote.
  private static final Duration PROMOTION = Duration.ofSeconds(40);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  private final List<String> seeds =
      Stream.generate(DriftedVotersIT::freeAddress).limit(3).toList();
  private final Map<String, List<String>> arguments = new TreeMap<>();
  private final Map<String, Process> agents = new TreeMap<>();
  private Release release;
  private Calls calls;

  @BeforeEach
  void startTheServers() throws Exception {
    release = Release.of("0.7");
    calls = new Calls(directory.resolve(".dcore"));
    for (String name : SERVERS) {
      startReleased(name, seeds.get(SERVERS.indexOf(name)));
    }
    awaitVoters(SERVERS);
  }

  @AfterEach
  void kill() {
    agents.values().forEach(agent -> agent.destroyForcibly().onExit().join());
  }

  @Test
  void votersThatGrewToFiveStayUntilTheCommand() throws Exception {
    for (String name : List.of("n4", "n5")) {
      startReleased(name, freeAddress());
    }
    awaitVoters(List.of("n1", "n2", "n3", "n4", "n5"));

    upgradeAndMoveTheVotesBack();
  }

  @Test
  void votesThatMovedToLaterMembersStayUntilTheCommand() throws Exception {
    List<String> later = List.of("n4", "n5", "n6");
    for (String name : later) {
      startReleased(name, freeAddress(), "--lasting");
    }
    awaitVoters(later);

    upgradeAndMoveTheVotesBack();
  }

  private void upgradeAndMoveTheVotesBack() throws Exception {
    try (Node member =
            Node.builder()
                .name("program")
                .insecure(true)
                .dataDirectory(directory.resolve("program"))
                .seeds(seeds.toArray(String[]::new))
                .withoutReplica()
                .start()
                .awaitUp(PATIENCE);
        UpgradeLoad load =
            new UpgradeLoad(
                calls.data(), member.queue("jobs", Integer.class), Duration.ofMillis(100))) {
      // The first update enrolls every replica, which can outlast its timeout on cold JVMs.
      Calls.await(
          "all replicas are enrolled",
          () -> calls.post("/v1/crdt/add?amount=1&consistency=all&name=first") != null);
      load.start();
      load.awaitProgress();
      for (String name : arguments.keySet()) {
        restart(name, load);
      }
      // A leader of 0.7 may have changed the voters again during the upgrade.
      List<String> drifted = calls.voters();
      assertNotEquals(SERVERS, drifted);

      restart(drifted.getLast(), load);
      assertVotersStay(drifted);
      moveTheVotesBack(drifted);
      assertVotersStay(SERVERS);

      for (String name : except(List.copyOf(agents.keySet()), SERVERS)) {
        stop(name);
      }
      load.awaitProgress();
      load.assertNothingFailedOrLost();
    }
  }

  private void moveTheVotesBack(List<String> drifted) throws Exception {
    List<String> command = new ArrayList<>(List.of("voters", "--data-dir=.dcore/n1"));
    except(SERVERS, drifted).forEach(name -> command.add("--add=" + name));
    except(drifted, SERVERS).forEach(name -> command.add("--remove=" + name));
    new Dcore(directory).run(command.toArray(String[]::new)).succeeded();
    awaitVoters(SERVERS);
  }

  private void assertVotersStay(List<String> expected) throws Exception {
    long end = System.nanoTime() + PROMOTION.toNanos();
    while (System.nanoTime() - end < 0) {
      assertEquals(expected, calls.voters());
      Thread.sleep(500);
    }
  }

  private void startReleased(String name, String address, String... options) throws IOException {
    List<String> words = new ArrayList<>(List.of("agent", "--name=" + name, "--bind=" + address));
    words.addAll(List.of("--data-dir=.dcore/" + name, "--admin=" + freeAddress()));
    words.addAll(List.of("--join=" + String.join(",", seeds), "--expect=3", "--memory=256m"));
    words.add("--election-timeout=2s"); // Six JVMs share the cores.
    words.addAll(List.of(options));
    arguments.put(name, words);
    Process agent =
        new Dcore(directory)
            .process(release.command(words.toArray(String[]::new)))
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(name + "-released.out").toFile())
            .start();
    agents.put(name, agent);
  }

  /// Restarts an agent on this build with its old options, and waits until it has caught up.
  private void restart(String name, UpgradeLoad load) throws Exception {
    stop(name);
    load.awaitProgress();
    List<String> words = new ArrayList<>(arguments.get(name));
    words.add("--insecure"); // The changelog's step for agents on loopback.
    Process agent = new Dcore(directory).start(words.toArray(String[]::new)).process();
    agents.put(name, agent);
    String other = name.equals("n1") ? "n2" : "n1";
    long committed = calls.agent(other).get("/v1/group").number("commit");
    Calls.await(
        name + " has caught up",
        () -> runs(name) && calls.agent(name).get("/v1/group").number("applied") >= committed);
    load.awaitProgress();
  }

  private void stop(String name) throws InterruptedException {
    agents.get(name).destroy();
    assertTrue(agents.get(name).waitFor(PATIENCE), name + " stops");
  }

  private boolean runs(String name) throws IOException {
    assertTrue(agents.get(name).isAlive(), () -> name + " has ended; see " + directory);
    return AgentFacts.read(calls.data().resolve(name))
        .filter(facts -> facts.pid() == agents.get(name).pid())
        .isPresent();
  }

  private void awaitVoters(List<String> expected) throws Exception {
    Calls.await("the voters are " + expected, () -> runs("n1") && calls.voters().equals(expected));
  }

  private static List<String> except(List<String> names, List<String> others) {
    return names.stream().filter(name -> !others.contains(name)).toList();
  }

  private static String freeAddress() {
    return "127.0.0.1:" + Ports.free();
  }
}
