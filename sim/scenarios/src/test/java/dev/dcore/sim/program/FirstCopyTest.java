package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.node.Coordinators;
import dev.dcore.node.CrdtMap;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// What a member answers about replicated data before it has copied it.
@ExtendWith(InSimulator.class)
class FirstCopyTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  @TempDir Path home;

  @Test
  void aNewMembersFirstCallsSeeTheData() throws Exception {
    try (Node first = filled(member(1));
        Node second = member(2, 1).start()) {
      assertEquals(Optional.of("tea"), carts(second).get("ann"));
      carts(second).remove("ann", Consistency.ALL);
      assertEquals(0, carts(first).size());
    }
  }

  @Test
  void newMembersThatReachOnlyEachOtherFailUntilTheDataIsBack() throws Exception {
    filled(member(1)).halt();
    try (Node second = member(2, 1, 2, 3).start();
        Node third = member(3, 1, 2, 3).start()) {
      Thread.sleep(LONG);
      CrdtMap<String> carts = carts(second);
      for (Executable call :
          List.<Executable>of(
              () -> carts.get("ann"),
              () -> carts.get("ann", Consistency.MAJORITY),
              carts::size,
              carts::entries,
              () -> carts.remove("ann"),
              () -> second.crdts().counter("visits").add(1))) {
        DcoreException e = assertThrows(DcoreException.class, call);
        assertEquals(ErrorCode.UNAVAILABLE, e.code());
        assertTrue(e.getMessage().contains("the seed " + address(1)), e.getMessage());
      }
      assertFalse(second.ask(new Questions.Snapshot()).get().ok());

      try (Node _ = member(1).start()) {
        assertEquals(
            Optional.of("tea"),
            third.crdts().within(Duration.ofMinutes(1)).map("carts", String.class).get("ann"));
      }
    }
  }

  @Test
  void enoughNewMembersStillWaitForASeedUntilItIsRemoved() throws Exception {
    filled(member(1)).halt();
    try (Node second = member(2, 1, 2, 3).crdtReplicas(2).start()) {
      try (Node third = member(3, 1, 2, 3).crdtReplicas(2).start()) {
        assertThrows(DcoreException.class, () -> carts(third).get("ann"));
      }
      try (Node third = member(3, 2, 3).crdtReplicas(2).start()) {
        assertEquals(0, carts(third).size());
        assertEquals(0, carts(second).size());
      }
    }
  }

  @Test
  void membersThatCannotVoteDoNotStandInForTheVoters() throws Exception {
    try (Node seed = member(1).coordinator(Coordinators.raft()).expect(3).start();
        Node _ = member(2, 1).coordinator(Coordinators.raft()).expect(3).temporary().start()) {
      assertThrows(DcoreException.class, () -> carts(seed).get("ann"));
    }
  }

  @Test
  void aMemberWithOnlyItsOwnWritesGivesNoSnapshotForABackup() throws Exception {
    filled(member(1)).halt();
    try (Node second = member(2, 1, 2).sharedKeys(true).start()) {
      assertThrows(DcoreException.class, () -> second.keyValues().get("early"));
      second.keyValues().put("early", "write");
      assertFalse(second.ask(new Questions.Snapshot()).get().ok());
    }
  }

  @Test
  void membersThatStartTogetherBeginEmptyAndStayDormant() throws Exception {
    List<Node> all = new ArrayList<>();
    for (int number = 1; number <= 3; number++) {
      all.add(member(number, 1, 2, 3).start());
    }
    for (Node node : all) {
      assertEquals(0, carts(node).size());
      assertFalse(node.ask(new Questions.AskStatus()).get().get().active());
    }
    all.forEach(Node::halt);
  }

  @Test
  void aMemberThatIsCutOffBeforeItsFirstCallStillServes() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      cluster.cutOff(3);
      carts(cluster.node(3)).put("ann", "tea");
      assertEquals(Optional.empty(), carts(cluster.node(3)).get("bob"));
    }
  }

  @Test
  void aMajorityOfTheVotersKnowsThatThereIsNoData() throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3)) {
      cluster.node(1).keyValues().put("the store", "has begun");
      List.of(1, 2, 3).forEach(cluster::kill);
      Node first = cluster.restart(1);
      Thread.sleep(LONG);
      assertThrows(DcoreException.class, () -> carts(first).size());
      var _ = cluster.restart(2);
      assertEquals(0, carts(first).size());
    }
  }

  private static Node filled(NodeBuilder builder) throws Exception {
    Node node = builder.start();
    carts(node).put("ann", "tea");
    return node;
  }

  private static CrdtMap<String> carts(Node node) {
    return node.crdts().map("carts", String.class);
  }

  private NodeBuilder member(int number, int... seeds) {
    return Node.builder()
        .name("n" + number)
        .dataDirectory(home.resolve("n" + number))
        .bind(address(number))
        .coordinator(Coordinators.gossip())
        .seeds(IntStream.of(seeds).mapToObj(FirstCopyTest::address).toArray(String[]::new));
  }

  private static String address(int number) {
    return "127.0.0.1:" + (7700 + number);
  }
}
