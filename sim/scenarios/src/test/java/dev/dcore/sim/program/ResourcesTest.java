package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.kernel.resources.ResourceSpec;
import dev.dcore.kernel.resources.ResourceType;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.MessageFailed;
import dev.dcore.node.Node;
import dev.dcore.node.OwnedResource;
import dev.dcore.node.ResourceHandler;
import dev.dcore.node.ResourceRequest;
import dev.dcore.node.ResourceView;
import dev.dcore.node.Resources;
import dev.dcore.node.internal.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Resources on the nodes of one cluster.
@ExtendWith(InSimulator.class)
final class ResourcesTest {
  private static final Duration TIME = Duration.ofSeconds(20);

  private LocalCluster cluster;

  record Add(int number) {}

  /// Keeps a running sum, which moves with the resource.
  private static final class Sums implements ResourceHandler {
    private final Map<String, Integer> sums = new ConcurrentHashMap<>();

    @Override
    public void start(OwnedResource resource, byte[] state) {
      sums.put(resource.name(), state.length == 0 ? 0 : Integer.parseInt(new String(state, UTF_8)));
    }

    @Override
    public byte[] stop(OwnedResource resource) {
      return sums.remove(resource.name()).toString().getBytes(UTF_8);
    }

    @Override
    public Object handle(OwnedResource resource, ResourceRequest request) throws Exception {
      int number = request.as(Add.class).number();
      return sums.merge(resource.name(), number, Integer::sum);
    }
  }

  private List<Node> nodes() {
    return List.of(cluster.node(1), cluster.node(2), cluster.node(3));
  }

  @Test
  void stateTravelsAndNoRequestFailsWhileAResourceMoves() throws Exception {
    cluster = LocalCluster.start(3);
    for (Node node : nodes()) {
      node.resources().type("sum", new Sums());
    }
    Resources resources = cluster.node(1).resources();
    ResourceView made = resources.create("sum-1", ResourceSpec.of("sum"));
    List<CompletableFuture<Integer>> answers = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      Node asker = nodes().get(i % 3);
      answers.add(asker.resources().request("sum-1", new Add(1), Integer.class, TIME));
      if (i % 100 == 50) {
        String other = made.owner().equals("n2") ? "n3" : "n2";
        made = resources.move("sum-1", other);
        assertEquals(other, made.owner());
      }
    }
    for (CompletableFuture<Integer> each : answers) {
      each.get();
    }
    assertEquals(300, resources.request("sum-1", new Add(0), Integer.class, TIME).get());
  }

  @Test
  void aDrainingNodeGivesItsResourcesAway() throws Exception {
    cluster = LocalCluster.start(3);
    for (Node node : nodes()) {
      node.resources().type("drained", new Sums());
    }
    Resources resources = cluster.node(1).resources();
    resources.create("drained-0", ResourceSpec.of("drained"));
    awaitAllHosts(resources, "drained-0");
    for (int i = 1; i < 6; i++) {
      resources.create("drained-" + i, ResourceSpec.of("drained"));
    }
    assertEquals(2, owned(resources, "drained", "n2"));
    cluster.node(2).drain(true).get();
    await(() -> owned(resources, "drained", "n1") + owned(resources, "drained", "n3") == 6);
    assertEquals(3, owned(resources, "drained", "n1"));
    assertEquals(3, owned(resources, "drained", "n3"));
    cluster.node(2).drain(false).get();
  }

  @Test
  void aRebalanceMakesMoreMovesThanAreWrittenAtATime() throws Exception {
    cluster = LocalCluster.start(3);
    Resources resources = cluster.node(1).resources();
    resources.type("many", new Sums());
    for (int i = 0; i < 160; i++) {
      resources.create("many-" + i, ResourceSpec.of("many"));
    }
    cluster.node(3).resources().type("many", new Sums());
    resources.move("many-0", "n3"); // Now n1 knows that n3 takes them.

    resources.rebalance();

    await(() -> owned(resources, "many", "n3") == 80);
    assertEquals(80, owned(resources, "many", "n3"));
  }

  /// Waits until all three nodes are known to host the resource's type, which takes a moment to
  /// propagate.
  private static void awaitAllHosts(Resources resources, String name) throws Exception {
    assertEquals(3, Awaited.value(() -> resources.options(name), all -> all.size() == 3).size());
  }

  private static long owned(Resources resources, String type, String node) {
    try {
      return resources.list().stream()
          .filter(each -> each.spec().type().equals(type) && each.owner().equals(node))
          .count();
    } catch (KvStoreFailed | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aResourceThatANodeGivesUpMovesWithItsState() throws Exception {
    cluster = LocalCluster.start(3);
    Map<String, OwnedResource> running = new ConcurrentHashMap<>();
    for (Node node : nodes()) {
      node.resources()
          .type(
              "sick",
              new ResourceHandler() {
                @Override
                public void start(OwnedResource resource, byte[] state) {
                  running.put(node.name() + " " + new String(state, UTF_8), resource);
                }

                @Override
                public byte[] stop(OwnedResource resource) {
                  return "kept".getBytes(UTF_8);
                }
              });
    }
    Resources resources = cluster.node(1).resources();
    ResourceView first = resources.create("sick", ResourceSpec.of("sick"));
    await(() -> running.size() == 1);
    awaitAllHosts(resources, "sick");
    running.values().iterator().next().giveUp("its disk is slow");
    await(() -> running.size() == 2);
    // The new owner may start the resource before this node learns of the move.
    ResourceView second =
        Awaited.value(
            () -> resources.find("sick").orElseThrow(),
            it -> !it.owner().isEmpty() && !it.owner().equals(first.owner()));
    assertNotEquals(first.owner(), second.owner());
    assertTrue(running.containsKey(second.owner() + " kept"), "running: " + running.keySet());
    assertEquals(first.owner() + " gave it up: its disk is slow", second.reason());
  }

  private static void await(BooleanSupplier done) throws InterruptedException {
    long end = System.nanoTime() + TIME.toNanos();
    while (!done.getAsBoolean() && System.nanoTime() < end) {
      Thread.sleep(10);
    }
  }

  @Test
  void aNameIsTakenOnceAndDeletedNamesAreFree() throws Exception {
    cluster = LocalCluster.start(3);
    cluster.node(3).resources().type("once", new Sums());
    Resources resources = cluster.node(3).resources();
    ResourceView first = resources.create("once", ResourceSpec.of("once"));
    assertThrows(
        KvStoreFailed.class,
        () -> cluster.node(1).resources().create("once", ResourceSpec.of("once")));
    resources.delete("once");
    ResourceView second = resources.create("once", ResourceSpec.of("once"));
    assertTrue(second.fencingToken() > first.fencingToken());
  }

  @Test
  void aRequestWhoseHandlerThrowsMayHaveHadItsEffect() throws Exception {
    cluster = LocalCluster.start(3);
    Resources resources = cluster.node(1).resources();
    cluster.node(2).resources().type("throws", new Sums());
    resources.create("throws", ResourceSpec.of("throws"));
    var answer = resources.request("throws", "no Add", Integer.class, TIME);
    Throwable failure = assertThrows(ExecutionException.class, answer::get).getCause();
    assertTrue(assertInstanceOf(MessageFailed.class, failure).indeterminate());
  }

  @Test
  void concurrentCreationsKeepTheQuota() throws Exception {
    cluster = LocalCluster.start(3);
    var _ = cluster.node(1).resources().configure("few", _ -> new ResourceType(false, "least", 3));
    List<CompletableFuture<String>> outcomes = new ArrayList<>();
    for (int i = 0; i < 12; i++) {
      Resources resources = nodes().get(i % 3).resources();
      resources.takeAnyWhenUsed();
      String name = "few-" + i;
      outcomes.add(
          Scheduler.SYSTEM
              .supply(() -> resources.create(name, ResourceSpec.of("few")))
              .handle((_, failure) -> failure == null ? "made" : failure.getCause().getMessage()));
    }
    assertEquals(
        Map.of("made", 3L, "the quota allows only 3 of type few", 9L),
        outcomes.stream().collect(groupingBy(CompletableFuture::join, counting())));
  }

  @Test
  void aNodeReadsTheQuotaThatItHasSet() throws Exception {
    cluster = LocalCluster.start(3);
    Resources resources = cluster.node(2).resources();
    for (long quota = 1; quota <= 30; quota++) {
      long wanted = quota;
      var _ =
          resources.configure(
              "counted",
              now -> {
                assertEquals(wanted - 1, now.quota());
                return new ResourceType(false, "least", wanted);
              });
    }
  }
}
