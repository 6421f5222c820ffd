package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.store.ReplicaGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests what whole nodes and their programs see of a takeover.
@Tag("slow")
@ExtendWith(InSimulator.class)
class TakeOverTest {
  private final List<String> seeds = new ArrayList<>();

  @Test
  void programsContinueOnEverySurvivor() throws Exception {
    List<Node> old = start("old", 3);
    old.getFirst().keyValues().put("k", "1");
    old.getFirst().keyValues().put("k", "2");
    old.getFirst().queue("jobs", String.class).put("waiting").get();
    long token;
    try (var grant = old.getFirst().locks().lock("l").acquire(Duration.ofSeconds(5))) {
      token = grant.fencingToken();
    }
    List<Node> survivors = new ArrayList<>(start("new", 3));
    survivors.add(member("web").temporary().start());
    Node light = member("light").withoutReplica().start();
    assertEquals(Optional.of("2"), light.keyValues().get("k"));
    stop(old);

    Dcore.await(light.group().orElseThrow().takeOver());
    for (Node each : survivors) {
      assertEquals(Optional.of("2"), each.keyValues().get("k"));
    }
    BlockingQueue<String> jobs = new LinkedBlockingQueue<>();
    var _ = survivors.getLast().queue("jobs", String.class).work((job, _) -> jobs.add(job));
    assertEquals("waiting", jobs.take());
    assertTrue(light.locks().lock("l").acquire(Duration.ofSeconds(30)).fencingToken() > token);
    assertEquals(
        3,
        ((ReplicaGroup) survivors.getFirst().group().orElseThrow()).quorum().get().voters().size());
  }

  @Test
  void theNewStoreSurvivesARestartAndTakesNewMembers() throws Exception {
    List<Node> old = start("old", 3);
    old.getFirst().keyValues().put("k", "1");
    List<Node> survivors = start("new", 3);
    stop(old);
    Dcore.await(survivors.getFirst().group().orElseThrow().takeOver());
    survivors.getFirst().keyValues().put("k", "2");
    survivors.forEach(Node::halt);

    var _ = start("new", 3);
    assertEquals(Optional.of("2"), member("later").start().keyValues().get("k"));
  }

  @Test
  void aSoleSurvivorRestartsWithoutItsWrittenOffSeeds() throws Exception {
    List<Node> old = start("old", 3);
    old.getFirst().keyValues().put("k", "1");
    Node survivor = member("new").start();
    assertEquals(Optional.of("1"), survivor.keyValues().get("k"));
    stop(old);
    Dcore.await(survivor.group().orElseThrow().takeOver());
    Thread.sleep(Duration.ofSeconds(5)); // The member list is saved with a delay.
    stop(List.of(survivor));

    Node restarted = member("new").start();
    Thread.sleep(Duration.ofSeconds(10));
    assertEquals(List.of(), Health.ready(restarted).reasons());
  }

  @Test
  void aSurvivorWaitsForItsSeedsUntilTheTakeoverWritesThemOff() throws Exception {
    List<Node> old = start("old", 3);
    Node survivor = member("new").start();
    survivor.keyValues().put("k", "1");
    stop(old);
    stop(List.of(survivor));
    Node restarted = member("new").start();
    Thread.sleep(Duration.ofSeconds(10));
    assertEquals(List.of("new is joining"), Health.ready(restarted).reasons());

    Dcore.await(restarted.group().orElseThrow().takeOver());
    Thread.sleep(Duration.ofSeconds(10));
    assertEquals(List.of(), Health.ready(restarted).reasons());
  }

  @Test
  void oldVotersThatReturnServeNothingAndDisturbNobody() throws Exception {
    List<Node> old = start("old", 3);
    old.getFirst().keyValues().put("k", "1");
    List<Node> survivors = start("new", 3);
    stop(old);
    Dcore.await(survivors.getFirst().group().orElseThrow().takeOver());
    survivors.getFirst().keyValues().put("k", "2");
    List<Node> returned = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      returned.add(member("old" + i).start());
    }
    Thread.sleep(Duration.ofMinutes(1));

    for (Node each : returned) {
      assertThrows(DcoreException.class, () -> each.keyValues().get("k"));
    }
    assertEquals(Optional.of("2"), survivors.getLast().keyValues().get("k"));
    assertTrue(survivors.stream().allMatch(each -> Health.ready(each).ok()));
  }

  @Test
  void aStoreThatRunsIsNotTakenOver() throws Exception {
    Node node = start("old", 3).getFirst();

    Exception refusal =
        assertThrows(
            DcoreException.class, () -> Dcore.await(node.group().orElseThrow().takeOver()));
    assertTrue(String.valueOf(refusal.getMessage()).contains("nothing to take over"));
  }

  private NodeBuilder member(String name) {
    return Node.builder()
        .name(name)
        .dataDirectory(Path.of(name))
        .bind("127.0.0.1:" + (20_000 + Math.floorMod(name.hashCode(), 9_973)))
        .seeds(seeds.toArray(String[]::new))
        .expect(3);
  }

  /// Starts members, and waits until each can use the store.
  private List<Node> start(String prefix, int count) throws Exception {
    List<Node> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      nodes.add(member(prefix + i).start());
      seeds.add(nodes.getLast().address().toString());
    }
    for (Node each : nodes) {
      var _ = each.keyValues().get("ready");
    }
    return nodes;
  }

  private static void stop(List<Node> nodes) {
    nodes.stream().map(Node::leave).toList().forEach(CompletableFuture::join);
  }
}
