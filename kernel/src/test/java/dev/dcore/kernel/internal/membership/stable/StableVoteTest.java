package dev.dcore.kernel.internal.membership.stable;

import static dev.dcore.kernel.internal.membership.stable.WeakView.id;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeIdentity;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how node 1, in a view of five, votes on the next view when nodes 2 and 3 propose.
final class StableVoteTest {
  private static final StableView VIEW = new StableView(2, 2, WeakView.stable(5).members());
  private static final long LINEAGE = VIEW.lineage();
  private static final long NUMBER = VIEW.number();
  private static final long LOWER = Ballot.of(1, 1);
  private static final long HIGHER = Ballot.of(1, 2);

  private final WeakView weak = new WeakView(5);
  private final Stable stable = new Stable(weak, Choices.seeded(1, "n1"), ViewFactory.UNSHARED);

  StableVoteTest() {
    stable.step(0, new StableInput.Start(new NodeIdentity(id(1), 1)), _ -> {});
    receive(2, new StableMessage.WholeView(ViewFactory.UNSHARED.write(VIEW)));
    weak.set(4, MemberState.DEAD, Incarnation.ofBoot(1));
    weak.set(5, MemberState.DEAD, Incarnation.ofBoot(1));
  }

  /// Delivers a message to node 1 and returns its replies.
  private List<StableMessage> receive(int sender, StableMessage message) {
    List<StableMessage> answers = new ArrayList<>();
    stable.step(
        0,
        new StableInput.Received(id(sender), message),
        effect -> {
          if (effect instanceof StableEffect.Send(_, StableMessage answer)) {
            answers.add(answer);
          }
        });
    return answers;
  }

  private static StableMessage accept(long ballot, boolean bound, int removed) {
    return new StableMessage.Accept(LINEAGE, NUMBER, ballot, bound, removes(removed));
  }

  private static Cut removes(int number) {
    BitSet places = new BitSet();
    places.set(number - 1);
    return Cut.of(places, List.of());
  }

  @Test
  void anAcceptorRejectsBallotsBelowItsPromise() {
    receive(3, new StableMessage.Prepare(LINEAGE, NUMBER, HIGHER));
    StableMessage refused = new StableMessage.Refused(LINEAGE, NUMBER, HIGHER);

    assertEquals(List.of(refused), receive(2, accept(LOWER, false, 4)));
    assertEquals(List.of(refused), receive(2, accept(LOWER, true, 4)), "nor what is bound");
    assertEquals(List.of(refused), receive(2, new StableMessage.Prepare(LINEAGE, NUMBER, LOWER)));
    assertEquals(
        List.of(new StableMessage.Accepted(LINEAGE, NUMBER, HIGHER)),
        receive(3, accept(HIGHER, false, 5)));
  }

  /// Switches node 1 to a winning lineage, where it has no quorum because node 6 has left.
  private void strandInAnotherLineage() {
    weak.set(6, MemberState.LEFT, Incarnation.ofBoot(1));
    List<StableMember> two = List.of(new StableMember(id(1), 1, 1), new StableMember(id(6), 1, 1));
    offer(new StableView(LINEAGE - 1, 2, two));
  }

  private void offer(StableView view) {
    receive(2, new StableMessage.WholeView(ViewFactory.UNSHARED.write(view)));
  }

  @Test
  void aProcessThatReturnsToAViewKeepsItsVotes() {
    receive(3, accept(HIGHER, false, 4));
    strandInAnotherLineage();
    offer(VIEW);

    assertEquals(
        List.of(new StableMessage.Refused(LINEAGE, NUMBER, HIGHER)),
        receive(2, accept(LOWER, false, 5)));
    long next = Ballot.of(2, 1);
    assertEquals(
        List.of(new StableMessage.Promise(LINEAGE, NUMBER, next, HIGHER, removes(4))),
        receive(2, new StableMessage.Prepare(LINEAGE, NUMBER, next)));
  }

  @Test
  void nobodyReturnsToAViewThatCanNeverChange() {
    strandInAnotherLineage();
    for (int number = 3; number <= 5; number++) {
      weak.set(number, MemberState.LEFT, Incarnation.ofBoot(1));
    }
    offer(VIEW);

    assertEquals(
        List.of(new StableMessage.Announce(LINEAGE - 1, 2, Ballot.NONE)),
        receive(2, new StableMessage.Announce(0, 0, Ballot.NONE)));
  }

  @Test
  void aPromiseNamesWhatWasAccepted() {
    receive(2, accept(LOWER, false, 4));

    assertEquals(
        List.of(new StableMessage.Promise(LINEAGE, NUMBER, HIGHER, LOWER, removes(4))),
        receive(3, new StableMessage.Prepare(LINEAGE, NUMBER, HIGHER)));
  }

  @Test
  void onlyABoundValueIsAcceptedAgainstTheEvidence() {
    assertEquals(List.of(), receive(2, accept(LOWER, false, 3)), "node 3 is healthy");
    assertEquals(
        List.of(new StableMessage.Accepted(LINEAGE, NUMBER, LOWER)),
        receive(2, accept(LOWER, true, 3)));
  }
}
