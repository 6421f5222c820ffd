package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.store.KvMachine;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.kernel.voters.Risk;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests that votes go only to whole nodes that will stay.
@Tag("slow")
@ExtendWith(InSimulator.class)
class LastingVotersTest {
  @Test
  void aTemporaryMemberDoesNotBootstrapAStore() throws Exception {
    Node web = up(member("web").temporary());
    assertThrows(DcoreException.class, () -> web.keyValues().put("k", "v"));
    var _ = up(member("a", web));

    assertEquals(List.of("a"), voters(web));
  }

  @Test
  void aTemporaryMemberCannotBeNamedAsAnInitialVoter() throws Exception {
    Path directory = Path.of("web");
    String id = Node.identity(directory).toString();
    NodeBuilder web = Node.builder().name("web").dataDirectory(directory).voters(id).temporary();

    Exception refusal = assertThrows(IllegalArgumentException.class, web::start);
    assertTrue(String.valueOf(refusal.getMessage()).contains("never votes"));
  }

  @Test
  void aVoterThatRestartsAsTemporaryIsReplaced() throws Exception {
    Node a = up(member("a"));
    assertEquals(List.of("a"), voters(a));
    a.close();
    Node b = up(member("b", up(member("a").temporary())));
    Thread.sleep(Duration.ofSeconds(45));

    assertEquals(List.of("b"), voters(b));
  }

  @Test
  void aSuccessorThatHasOnlyJustJoinedGetsTheVote() throws Exception {
    Node a = up(member("a"));
    assertEquals(List.of("a"), voters(a));
    Node b = up(member("b", a).lasting());
    a.close();

    assertEquals(List.of("b"), voters(b));
  }

  @Test
  void unmarkedMembersAreReplacedInTurnUnderTheirOldNames() throws Exception {
    List<Node> nodes = new ArrayList<>(List.of(member("n0").expect(3).start()));
    for (String name : List.of("n1", "n2")) {
      nodes.add(member(name, nodes.getFirst()).expect(3).start());
    }
    for (int i = 0; i < 3; i++) {
      nodes.getLast().keyValues().put("k", "v");
      nodes.removeFirst().close();
      Path empty = Path.of("new" + i);
      nodes.add(up(member("n" + i, nodes.getLast()).expect(3).dataDirectory(empty)));
    }
    Thread.sleep(Duration.ofSeconds(10));

    assertEquals(3, voters(nodes.getLast()).size());
  }

  @Test
  void aLearnerThatCouldNotSucceedAVoterIsReportedInTime() throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Node a =
        up(
            member("a")
                .lasting()
                .stateMachine("unused", new KvMachine(StoreLimits.DEFAULT))
                .tracer((_, event) -> warnings.add(event.name())));
    var _ = up(member("b", a).lasting());
    Thread.sleep(Duration.ofMinutes(1));

    assertTrue(a.ask(new Risk.Ask()).get().getFirst().message().startsWith("b cannot replace"));
    assertTrue(warnings.contains("majority-at-risk"));
  }

  @Test
  void aMemberCannotBeBothLastingAndTemporary() {
    assertThrows(IllegalArgumentException.class, member("a").lasting().temporary()::start);
  }

  @Test
  void aMemberThatIsFinishingItsWorkGetsNoVote() throws Exception {
    Node a = up(member("a").lasting());
    assertEquals(List.of("a"), voters(a));
    Node b = up(member("b", a).lasting());
    CountDownLatch working = new CountDownLatch(1);
    var _ =
        b.queue("jobs", String.class)
            .work(
                (_, _) -> {
                  working.countDown();
                  Thread.sleep(Duration.ofSeconds(8));
                });
    a.queue("jobs", String.class).put("slow").get();
    working.await();
    var _ = b.leave();
    a.close();
    b.close();

    assertEquals(List.of("a"), voters(up(member("a"))));
  }

  private static NodeBuilder member(String name) {
    return Node.builder().name(name).dataDirectory(Path.of(name)).expect(1);
  }

  private static NodeBuilder member(String name, Node seed) {
    return member(name).seeds(seed.address().toString());
  }

  private static Node up(NodeBuilder builder) throws Exception {
    return builder.start().awaitUp(Duration.ofSeconds(30));
  }

  /// Returns the voters' names, after checking that the store accepts a write.
  private static List<String> voters(Node node) throws Exception {
    node.keyValues().put("k", "v");
    // The write may have been forwarded before this node's replica had opened.
    var _ = node.keyValues().bytes().get(new byte[] {1}, ReadLevel.FOLLOWER).get();
    Configuration voters = node.group().orElseThrow().status().get().raft().configuration();
    return node.members().stream()
        .filter(each -> voters.votes(each.id()))
        .map(Member::name)
        .toList();
  }
}
