package dev.dcore.kernel.internal.membership.swim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.swim.Accusation.Verdict;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests how a view handles messages from hostile or mistaken peers.
class ViewTest {
  private static final long FIRST = Incarnation.ofBoot(1);

  private final List<SwimEffect> effects = new ArrayList<>();
  private final Step step = new Step(Duration.ofMinutes(1).toNanos(), effects::add);
  private final View view =
      Claims.view(
          Claims.self(
              new NodeIdentity(new NodeId(7, 1), 1),
              new Profile("own", new Address("own", 1), Metadata.EMPTY)),
          Choices.seeded(1, "view"));

  @Test
  void aMemberSuspectedAndReapedByOneMessageIsNotProbed() {
    view.onClaim(step, Claims.of(1, FIRST, false));
    view.onRumors(
        step,
        new Rumors(
            List.of(),
            List.of(
                accusation(Verdict.SUSPECTED),
                accusation(Verdict.LEFT),
                accusation(Verdict.FORGOTTEN)),
            List.of()));
    assertEquals(0, view.table().size());
    assertEquals(List.of(), view.takeToObserve());
  }

  @Test
  void membersThatWereOnlySlowDelayTheNextVerdict() {
    assertEquals(MemberState.SUSPECT, stateSoonAfterACrash(FIRST + 1));
  }

  @Test
  void membersThatHaveRestartedDelayNoVerdictOnAnother() {
    assertEquals(MemberState.DEAD, stateSoonAfterACrash(Incarnation.ofBoot(2)));
  }

  /// Five dead members return with this incarnation, and then a sixth crashes.
  private MemberState stateSoonAfterACrash(long incarnation) {
    for (int i = 1; i <= 5; i++) {
      var dead =
          new SwimMessage.StateEntry(Claims.of(i, FIRST, false), MemberState.DEAD, Claims.id(6));
      view.onEntry(step, dead, false);
      view.onClaim(step, Claims.of(i, incarnation, false));
    }
    view.onClaim(step, Claims.of(6, FIRST, false));
    view.onAccusation(step, new Accusation(Claims.id(6), FIRST, true, Claims.id(1)));
    view.onSuspicionRound(
        new Step(step.nowNanos() + Duration.ofSeconds(3).toNanos(), effects::add));
    return view.table().state(view.table().slot(Claims.id(6)));
  }

  @Test
  void aClaimThatATombstoneOverridesGetsACorrection() {
    view.reaper().add(new MembersSnapshot.Tombstone(Claims.id(1), FIRST, MemberState.DEAD, false));
    SwimMessage.StateEntry answer = view.onClaim(step, Claims.of(1, FIRST, false));
    assertEquals(
        new SwimMessage.StateEntry(Claims.of(1, FIRST, false), MemberState.DEAD, view.self().id()),
        answer);
    assertNull(view.onClaim(step, Claims.of(1, FIRST + 1, false)), "this refutes it");
    assertEquals(1, view.table().size());
  }

  @Test
  void doubtsWithUnknownNodesOrFutureEpochsAreIgnored() {
    view.onClaim(step, Claims.of(1, FIRST, false));
    view.onClaim(step, Claims.of(2, FIRST, false));
    onRumors(new GrayReport(Claims.id(3), FIRST, Claims.id(2), 1));
    onRumors(new GrayReport(Claims.id(1), FIRST, Claims.id(3), 1));
    onRumors(new GrayReport(Claims.id(1), FIRST, Claims.id(2), 1_000));
    assertEquals(0, doubts());
    onRumors(new GrayReport(Claims.id(1), FIRST, Claims.id(2), 1));
    onRumors(new GrayReport(view.self().id(), FIRST, Claims.id(2), 1));
    assertEquals(2, doubts());
  }

  /// A peer that repeats the accusation may have missed the refutation, and would eventually
  /// declare this node dead.
  @Test
  void anAccusationThatIsRefutedIsAnsweredAgain() {
    NodeId self = view.self().id();
    view.onClaim(step, Claims.of(1, FIRST, false));
    Accusation accusation = new Accusation(self, FIRST, Verdict.SUSPECTED, Claims.id(1));
    view.onAccusation(step, accusation);
    Claim refutation = view.self().claim();
    while (view.rumors().holds(self)) {
      var _ = view.rumors().take(1_000, view.size(), null);
    }

    view.onAccusation(step, accusation);

    assertEquals(refutation, view.self().claim(), "it has been refuted");
    assertEquals(List.of(refutation), view.rumors().take(1_000, view.size(), null).claims());
  }

  @Test
  void theClaimOfACopyWithTheSameBootNumberIsRefutedOnce() {
    Profile elsewhere = new Profile("copy", new Address("copy", 1), Metadata.EMPTY);
    Claim ofCopy = Claims.claim(view.self().id(), FIRST, false, elsewhere);
    view.onClaim(step, view.self().claim());
    assertEquals(FIRST, view.self().claim().incarnation());

    view.onClaim(step, ofCopy);
    view.onClaim(step, ofCopy);

    assertEquals(FIRST + 1, view.self().claim().incarnation());
    assertEquals(
        List.of(view.self().claim()), view.rumors().take(1_000, view.size(), null).claims());
  }

  /// The member itself would not refute such a claim.
  @Test
  void aBootNumberThatLeapsTooFarIsNotBelieved() {
    long forged = Incarnation.ofBoot(2 + (1 << 16));
    view.onClaim(step, Claims.of(1, FIRST, false));
    view.reaper().add(new MembersSnapshot.Tombstone(Claims.id(2), FIRST, MemberState.DEAD, false));
    view.onClaim(step, Claims.of(1, forged, false));
    view.onClaim(step, Claims.of(2, forged, true));
    assertEquals(FIRST, view.table().incarnation(view.table().slot(Claims.id(1))));
    assertEquals(1, view.table().size());
    view.onClaim(step, Claims.of(1, Incarnation.ofBoot(1 + (1 << 16)), false));
    assertTrue(view.table().incarnation(view.table().slot(Claims.id(1))) > FIRST);
  }

  /// Models a node that keeps its name but gets a new id on every restart.
  @Test
  void onlyAFewDeadMembersAreKeptPerName() {
    for (int number = 1; number <= 2_000; number++) {
      Profile profile = new Profile("loop", new Address("host", 1), Metadata.EMPTY);
      Claim claim = Claims.claim(Claims.id(number), FIRST, false, profile);
      Step at = new Step(number * 1_000L, effects::add);
      view.onClaim(at, claim);
      view.onAccusation(at, new Accusation(claim.id(), FIRST, Verdict.LEFT, Claims.id(9_999)));
    }
    assertEquals(Reaper.NAMESAKES_MAX, view.table().size());
    assertTrue(view.table().slot(Claims.id(2_000)) != MemberTable.NONE, "the last are kept");
    assertNotNull(view.reaper().tombstone(Claims.id(1_990)));
  }

  private void onRumors(GrayReport doubt) {
    view.onRumors(step, new Rumors(List.of(), List.of(), List.of(doubt)));
  }

  private long doubts() {
    return effects.stream().filter(SwimEffect.Doubted.class::isInstance).count();
  }

  private static Accusation accusation(Verdict verdict) {
    return new Accusation(Claims.id(1), FIRST, verdict, Claims.id(2));
  }
}
