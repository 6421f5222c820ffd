package dev.dcore.sim.program;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Majorities of replicated data on whole nodes, whose voters come from a real store.
@Tag("slow")
@ExtendWith(InSimulator.class)
class MajorityTest {
  private static final Duration SOON = Duration.ofSeconds(45);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void scalingToSevenToZeroAndToThreeKeepsTheMajority(boolean crash) throws Exception {
    List<Node> nodes = start(7);
    assertEquals(1, add(nodes.getLast()));
    Thread.sleep(5_000);
    nodes.forEach(crash ? Node::halt : Node::close);

    assertEquals(2, add(start(3).getFirst()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allVotersAreReplacedAndSwitchedOff(boolean crash) throws Exception {
    List<Node> nodes = start(6);
    assertEquals(1, add(nodes.getFirst()));
    Thread.sleep(5_000);
    List<NodeId> ids =
        nodes.stream().map(it -> Member.named(it.name(), it.members()).id()).toList();
    nodes.getFirst().group().orElseThrow().changeVoters(ids.subList(3, 6), ids.subList(0, 3)).get();
    if (crash) {
      Thread.sleep(1_000);
    }
    nodes.subList(0, 3).forEach(crash ? Node::halt : Node::close);

    assertEquals(2, add(nodes.getLast()));
  }

  @Test
  void aVoterThatReturnsWithAnEmptyDiskCountsAgain() throws Exception {
    List<Node> nodes = start(3);
    assertEquals(1, add(nodes.getFirst()));
    nodes.getLast().halt();
    Node heir = member(3).dataDirectory(Files.createTempDirectory("empty")).start().awaitUp(SOON);
    Thread.sleep(SOON);
    nodes.getFirst().halt();

    assertEquals(2, add(heir));
  }

  @Test
  void aNewMemberThatReachesNoSeedIsNoMajority() throws Exception {
    Node lone = Node.builder().name("lone").seeds("127.0.0.1:1").start();

    String reason = assertThrows(DcoreException.class, () -> add(lone)).getMessage();
    assertTrue(reason.contains("has not heard from the seed 127.0.0.1:1"), reason);
  }

  private static long add(Node node) throws Exception {
    return node.crdts().counter("visits").add(1, MAJORITY);
  }

  private static List<Node> start(int members) throws Exception {
    List<Node> nodes = new ArrayList<>();
    for (int number = 1; number <= members; number++) {
      nodes.add(member(number).start());
    }
    for (Node node : nodes) {
      node.awaitUp(SOON);
    }
    return nodes;
  }

  private static NodeBuilder member(int number) {
    return Node.builder()
        .name("n" + number)
        .bind("127.0.0.1:700" + number)
        .seeds("127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003")
        .voters("n1", "n2", "n3");
  }
}
