package dev.dcore.kernel.internal.membership.stable;

import static dev.dcore.kernel.internal.membership.stable.WeakView.id;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Newcomer;
import dev.dcore.kernel.identity.Incarnation;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The view has five members, so three form a majority.
final class QuorumLossTest {
  private static final long FIRST_LIFE = Incarnation.ofBoot(1);
  private static final long SECOND_LIFE = Incarnation.ofBoot(2);

  private final WeakView weak = new WeakView(5);
  private final HeldView heldView = WeakView.heldView(5);
  private final QuorumLoss quorumLoss = new QuorumLoss(heldView);

  private void change(int number, MemberState state, long incarnation) {
    quorumLoss.onChange(weak.step(0), weak.set(number, state, incarnation));
  }

  private boolean isStuck() {
    return quorumLoss.isStuck(weak.step(0));
  }

  @Test
  void deadMembersDoNotProveQuorumLoss() {
    for (int number = 2; number <= 5; number++) {
      change(number, MemberState.DEAD, FIRST_LIFE);
    }

    assertFalse(isStuck());
  }

  @Test
  void theQuorumIsLostIfAMajorityHasLeftOrRestarted() {
    change(3, MemberState.LEFT, FIRST_LIFE + 1);
    change(4, MemberState.ALIVE, SECOND_LIFE);
    assertFalse(isStuck());

    change(5, MemberState.DEAD, SECOND_LIFE);

    assertTrue(isStuck());
  }

  /// An operator mistakenly forced three members to leave.
  @Test
  void aMemberThatRefutesItsDepartureCountsAgain() {
    for (int number = 3; number <= 5; number++) {
      change(number, MemberState.LEFT, FIRST_LIFE);
    }
    assertTrue(isStuck());

    change(4, MemberState.ALIVE, FIRST_LIFE + 1);

    assertFalse(isStuck());
  }

  @Test
  void anAdoptedViewIsCheckedFromScratch() {
    for (int number = 3; number <= 5; number++) {
      weak.set(number, MemberState.LEFT, FIRST_LIFE);
    }
    assertFalse(isStuck(), "nobody told it");

    quorumLoss.onWholeView();

    assertTrue(isStuck());
  }

  @Test
  void aCutDropsRemovedMembersAndChecksNewcomers() {
    change(4, MemberState.LEFT, FIRST_LIFE);
    change(5, MemberState.ALIVE, SECOND_LIFE);
    weak.set(6, MemberState.LEFT, FIRST_LIFE);
    BitSet removed = new BitSet();
    removed.set(3, 5);
    Cut cut = Cut.of(removed, List.of(new Newcomer(id(5), 2), new Newcomer(id(6), 1)));

    heldView.advance(cut);
    quorumLoss.onCut(weak.step(0), cut);
    assertFalse(isStuck(), "of 1, 2, 3, 5 and 6, only 6 is gone");

    change(2, MemberState.LEFT, FIRST_LIFE);
    change(3, MemberState.LEFT, FIRST_LIFE);
    assertTrue(isStuck());
  }

  @Test
  void anObserverIsDesertedWhenItSeesNobodyOfTheViewAlive() {
    QuorumLoss observer = new QuorumLoss(WeakView.heldView(3, 2));
    weak.set(1, MemberState.DEAD, FIRST_LIFE);
    weak.set(2, MemberState.SUSPECT, FIRST_LIFE);
    assertFalse(observer.isDeserted(weak.step(0)), "who is suspect lives");

    weak.set(2, MemberState.ALIVE, SECOND_LIFE);

    assertTrue(observer.isDeserted(weak.step(0)), "another life is no member");
  }

  /// Other members may need its vote to form a majority.
  @Test
  void aMemberIsNeverDeserted() {
    change(2, MemberState.DEAD, FIRST_LIFE);

    assertFalse(new QuorumLoss(WeakView.heldView(1, 2)).isDeserted(weak.step(0)));
  }
}
