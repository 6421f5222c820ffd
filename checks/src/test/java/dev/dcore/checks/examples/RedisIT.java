package dev.dcore.checks.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.testbed.process.Child;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// [RedisCommandsTest] is the short form.
@Tag("real-time")
@Needs("redis-cli")
@Tag("soak")
@Tag("soak-only")
class RedisIT {
  private static final int BEFORE = 50;

  private static String redisCli(URI agent, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of("redis-cli", "-h", agent.getHost(), "-p", String.valueOf(agent.getPort())));
    command.addAll(List.of(words));
    return Child.run(Duration.ofSeconds(30), command).out().strip();
  }

  private static boolean leads(Path home) {
    try {
      AgentFacts facts = AgentFacts.read(home).orElseThrow();
      return AdminClient.of(facts, home).get("/v1/group").text("role").equals("leader");
    } catch (IOException _) {
      return false;
    }
  }

  /// Appends numbers to a list until `over` is set.
  ///
  /// @return the numbers that were acknowledged
  private static List<String> append(URI agent, List<String> acknowledged, AtomicBoolean over) {
    try (RedisClient client = new RedisClient(agent.getHost(), agent.getPort())) {
      for (int i = 0; !over.get(); i++) {
        if (client.ask("rpush", "numbers", String.valueOf(i)) instanceof Long) {
          synchronized (acknowledged) {
            acknowledged.add(String.valueOf(i));
          }
        }
      }
      return acknowledged;
    } catch (IOException e) {
      throw new AssertionError("the agent at " + agent + " was not killed", e);
    }
  }

  private static int size(List<String> acknowledged) {
    synchronized (acknowledged) {
      return acknowledged.size();
    }
  }

  @Test
  void acknowledgedWritesSurviveTheLeader() throws Exception {
    ExampleCluster cluster = ExampleCluster.running();
    Map<String, URI> agents = cluster.addresses("redis");
    assertEquals("OK", redisCli(agents.get("n1"), "set", "greeting", "hello"));
    assertEquals("hello", redisCli(agents.get("n3"), "get", "greeting"));
    redisCli(agents.get("n2"), "del", "numbers");

    List<String> leader = new ArrayList<>();
    ExampleCluster.await(
        "one of them leads",
        () -> {
          agents.keySet().stream()
              .filter(name -> leads(cluster.directory().resolve(name)))
              .forEach(leader::add);
          return !leader.isEmpty();
        });
    agents.remove(leader.getFirst());
    List<URI> others = List.copyOf(agents.values());

    AtomicBoolean over = new AtomicBoolean();
    List<String> acknowledged = new ArrayList<>();
    CompletableFuture<List<String>> appended =
        CompletableFuture.supplyAsync(
            () -> append(others.getFirst(), acknowledged, over), Thread::startVirtualThread);
    ExampleCluster.await("some are there", () -> size(acknowledged) > BEFORE);
    cluster.kill(leader.getFirst());
    int killed = size(acknowledged);
    ExampleCluster.await("it goes on", () -> size(acknowledged) > killed + BEFORE);
    over.set(true);

    List<String> expected = appended.join();
    List<String> found =
        redisCli(others.getLast(), "lrange", "numbers", "0", "-1").lines().toList();
    assertTrue(found.containsAll(expected), () -> expected.size() + " acknowledged: " + found);
    assertEquals(found.stream().distinct().toList(), found, "each is there once");
    assertEquals("hello", redisCli(others.getLast(), "get", "greeting"));
  }
}
