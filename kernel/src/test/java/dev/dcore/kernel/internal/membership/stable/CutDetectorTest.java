package dev.dcore.kernel.internal.membership.stable;

import static dev.dcore.kernel.internal.membership.stable.CutDetector.DELAY_NANOS_MAX;
import static dev.dcore.kernel.internal.membership.stable.CutDetector.SETTLE_NANOS;
import static dev.dcore.kernel.internal.membership.stable.CutDetector.Verdict.GONE;
import static dev.dcore.kernel.internal.membership.stable.CutDetector.Verdict.HEALTHY;
import static dev.dcore.kernel.internal.membership.stable.CutDetector.Verdict.UNSTABLE;
import static dev.dcore.kernel.internal.membership.stable.WeakView.id;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.Cut;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.Newcomer;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.Incarnation;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// In this view of twenty, a member is removed if six others doubt it, and unstable if three do.
final class CutDetectorTest {
  private static final int SIZE = 20;
  private static final long FIRST_LIFE = Incarnation.ofBoot(1);
  private static final long SECOND_LIFE = Incarnation.ofBoot(2);

  private final WeakView weak = new WeakView(SIZE);
  private final StableView view = WeakView.stable(SIZE);
  private final Doubts doubts = new Doubts();
  private final Probation probation = new Probation();
  private final CutDetector detector = new CutDetector(doubts, probation);

  private CutDetector.Verdict judge(int number) {
    return detector.judge(weak.step(0), view, view.members().get(number - 1));
  }

  private void doubt(int target, int doubters) {
    for (int i = 0; i < doubters; i++) {
      doubts.add(0, id(10 + i), id(target), FIRST_LIFE);
    }
  }

  private static Cut cut(int removed, Newcomer... added) {
    BitSet removedIndexes = new BitSet();
    if (removed > 0) {
      removedIndexes.set(removed - 1);
    }
    return Cut.of(removedIndexes, List.of(added));
  }

  @Test
  void judgesByStateBootNumberAndDoubts() {
    weak.set(2, MemberState.SUSPECT, FIRST_LIFE);
    weak.set(3, MemberState.DEAD, FIRST_LIFE);
    weak.set(4, MemberState.LEFT, FIRST_LIFE);
    weak.set(5, MemberState.ALIVE, SECOND_LIFE);
    weak.forget(6);
    doubt(7, 2);
    doubt(8, 3);
    doubt(9, 6);

    assertEquals(
        List.of(HEALTHY, UNSTABLE, GONE, GONE, GONE, UNSTABLE, HEALTHY, UNSTABLE, GONE),
        List.of(
            judge(1), judge(2), judge(3), judge(4), judge(5), judge(6), judge(7), judge(8),
            judge(9)));
  }

  @Test
  void aCutIsProposedOnceItHasSettled() {
    weak.set(3, MemberState.DEAD, FIRST_LIFE);

    assertNull(detector.detect(weak.step(0), view));
    assertTrue(detector.needsRecheck());
    assertNull(detector.detect(weak.step(SETTLE_NANOS - 1), view));
    assertEquals(cut(3), detector.detect(weak.step(SETTLE_NANOS), view));
  }

  @Test
  void anUnstableMemberDelaysTheCutForABoundedTime() {
    weak.set(3, MemberState.DEAD, FIRST_LIFE);
    weak.set(4, MemberState.SUSPECT, FIRST_LIFE);

    assertNull(detector.detect(weak.step(0), view));
    assertNull(detector.detect(weak.step(DELAY_NANOS_MAX - 1), view));
    assertEquals(cut(3), detector.detect(weak.step(DELAY_NANOS_MAX), view));
  }

  @Test
  void aRestartedNodeIsRemovedAndAddedInOneCut() {
    weak.set(3, MemberState.ALIVE, SECOND_LIFE);

    assertNull(detector.detect(weak.step(0), view));
    assertEquals(cut(3, new Newcomer(id(3), 2)), detector.detect(weak.step(SETTLE_NANOS), view));
  }

  @Test
  void anAccurateViewIsNotChanged() {
    assertNull(detector.detect(weak.step(0), view));
    assertFalse(detector.needsRecheck());
  }

  @Test
  void aMemberRemovedForDoubtsIsReadmittedOnlyAfterAQuietPeriod() {
    weak.set(21, MemberState.ALIVE, FIRST_LIFE);
    probation.onRemoved(0, new StableMember(id(21), 1, 1));
    long until = Probation.DURATION_NANOS;

    assertNull(detector.detect(weak.step(until - 1), view));
    assertTrue(detector.needsRecheck(), "time alone may change it");
    assertNull(detector.detect(weak.step(until), view));
    assertEquals(
        cut(0, new Newcomer(id(21), 1)), detector.detect(weak.step(until + SETTLE_NANOS), view));
  }

  @Test
  void supportsOnlyCutsThatMatchTheLocalEvidence() {
    weak.set(3, MemberState.SUSPECT, FIRST_LIFE);
    weak.set(21, MemberState.ALIVE, FIRST_LIFE);
    Step step = weak.step(0);

    assertTrue(detector.supports(step, view, cut(3)), "shaky is enough for a voter");
    assertFalse(detector.supports(step, view, cut(4)), "healthy");
    assertTrue(detector.supports(step, view, cut(0, new Newcomer(id(21), 1))));
    assertFalse(detector.supports(step, view, cut(0, new Newcomer(id(21), 2))), "another life");
    assertFalse(detector.supports(step, view, cut(0, new Newcomer(id(22), 1))), "never heard of");
    assertFalse(detector.supports(step, view, cut(0, new Newcomer(id(4), 1))), "in it already");
  }
}
