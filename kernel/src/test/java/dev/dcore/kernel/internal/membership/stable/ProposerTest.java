package dev.dcore.kernel.internal.membership.stable;

import static dev.dcore.kernel.internal.membership.stable.WeakView.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeIdentity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests when a proposer's own vote counts. Each node has its own weak view, and no message is
/// lost.
final class ProposerTest {
  private record Sent(int from, int to, StableMessage message) {}

  private final List<Node> nodes = new ArrayList<>();
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private final List<StableTrace.Proposed> proposals = new ArrayList<>();
  private long nowNanos;

  @Test
  void oneMistakenProposerEvictsNobody() {
    start(5, 5);
    node(1).seesDead(5);

    run(60);

    assertEquals(List.of(5, 5, 5, 5, 5), viewSizes());
    assertTrue(proposals.size() > 1, "node 1 has tried several ballots");
  }

  @Test
  void aRemovalThatWasWithheldSucceedsWhenTheEvidenceArrives() {
    start(5, 5);
    node(1).seesDead(5);
    run(20);
    node(2).seesDead(5);
    node(3).seesDead(5);

    run(20);

    assertEquals(List.of(4, 4, 4, 4, 4), viewSizes());
  }

  /// Node 2 may have a majority of promises that report no value, from node 1 and from itself.
  @Test
  void aProposerThatHasPromisedAHigherBallotDoesNotDecide() {
    start(3, 3);
    node(1).seesDead(3);
    run(3);
    StableTrace.Proposed first = proposals.getFirst();
    long lineage = WeakView.stable(3).lineage();

    node(1).receive(2, new StableMessage.Prepare(lineage, first.number(), Ballot.of(1, 1)));
    node(1).receive(3, new StableMessage.Accepted(lineage, first.number(), first.ballot()));

    assertEquals(3, node(1).viewSize);
  }

  @Test
  void theOnlyMemberDecidesAlone() {
    start(1, 2);

    run(3);

    assertEquals(List.of(2, 2), viewSizes());
  }

  @Test
  void twoMembersDecideTogether() {
    start(2, 3);
    node(2).weak.forget(3);
    run(20);
    assertEquals(List.of(2, 2, 2), viewSizes());

    node(2).weak.set(3, MemberState.ALIVE, Incarnation.ofBoot(1));
    run(20);

    assertEquals(List.of(3, 3, 3), viewSizes());
  }

  /// Starts `count` nodes with a view that lists the first `members` of them.
  private void start(int members, int count) {
    byte[] view = ViewFactory.UNSHARED.write(WeakView.stable(members));
    for (int number = 1; number <= count; number++) {
      Node node = new Node(number, count);
      nodes.add(node);
      node.step(new StableInput.Start(new NodeIdentity(id(number), 1)));
      node.receive(1, new StableMessage.WholeView(view));
      node.step(new StableInput.PhaseChanged(Phase.UP));
    }
  }

  private void run(int seconds) {
    for (int second = 0; second < seconds; second++) {
      nowNanos += Proposer.RETRANSMIT_NANOS;
      for (Node node : nodes) {
        node.step(new StableInput.TimerFired(StableTimer.PROPOSAL));
        node.step(new StableInput.TimerFired(StableTimer.CONSIDER));
      }
      while (!inFlight.isEmpty()) {
        Sent sent = inFlight.removeFirst();
        node(sent.to()).receive(sent.from(), sent.message());
      }
    }
  }

  private Node node(int number) {
    return nodes.get(number - 1);
  }

  private List<Integer> viewSizes() {
    return nodes.stream().map(node -> node.viewSize).toList();
  }

  private final class Node {
    private final int number;
    private final WeakView weak;
    private final Stable stable;
    private int viewSize;

    Node(int number, int count) {
      this.number = number;
      weak = new WeakView(count);
      stable = new Stable(weak, Choices.seeded(1, "n" + number), ViewFactory.UNSHARED);
    }

    void seesDead(int other) {
      weak.set(other, MemberState.DEAD, Incarnation.ofBoot(1));
    }

    void receive(int sender, StableMessage message) {
      step(new StableInput.Received(id(sender), message));
    }

    void step(StableInput input) {
      stable.step(nowNanos, input, this::onEffect);
    }

    private void onEffect(StableEffect effect) {
      switch (effect) {
        case StableEffect.Send(var address, StableMessage message) ->
            inFlight.add(new Sent(number, address.port(), message));
        case StableEffect.ViewChanged(StableView view, _) -> viewSize = view.size();
        case StableEffect.Trace(StableTrace.Proposed proposed) -> proposals.add(proposed);
        default -> {}
      }
    }
  }
}
