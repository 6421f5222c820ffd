package dev.dcore.kernel.internal.membership.stable;

import static dev.dcore.kernel.internal.membership.stable.WeakView.id;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A lineage with a lower number wins.
final class HeldViewTest {
  private final HeldView heldView = WeakView.started(1);

  private static StableView view(long lineage, long number, int firstMember) {
    return new StableView(
        lineage,
        number,
        List.of(
            new StableMember(id(firstMember), 1, 1), new StableMember(id(firstMember + 1), 1, 1)));
  }

  @Test
  void withinALineageOnlyTheNumberCounts() {
    assertTrue(heldView.adopt(view(5, 3, 1), false));
    assertFalse(heldView.adopt(view(5, 3, 1), true));
    assertFalse(heldView.adopt(view(5, 2, 1), true));
    assertTrue(heldView.adopt(view(5, 4, 2), false), "also to one without itself");
    assertFalse(heldView.isMember());
  }

  @Test
  void aMemberSwitchesOnlyToALineageThatWinsAndListsIt() {
    heldView.adopt(view(5, 3, 1), false);

    assertFalse(heldView.adopt(view(6, 9, 1), false), "it loses");
    assertFalse(heldView.adopt(view(4, 9, 2), false), "it does not list this process");
    assertTrue(heldView.adopt(view(4, 1, 1), false));
  }

  @Test
  void aProcessNeverVotesTwiceOnAViewOfAFormerLineage() {
    heldView.adopt(view(4, 3, 1), false);
    assertTrue(heldView.adopt(view(5, 1, 1), true), "its own view can never change again");

    assertFalse(heldView.adopt(view(4, 3, 1), true));
    assertFalse(heldView.adopt(view(4, 2, 1), true));
    assertTrue(heldView.adopt(view(4, 4, 1), true), "on the next it never voted");
  }

  @Test
  void aViewThatIsNoLongerKeptGetsNoSecondVoteEither() {
    for (int lineage = 1; lineage <= 20; lineage++) {
      assertTrue(heldView.adopt(view(lineage, 3, 1), true));
    }

    assertFalse(heldView.adopt(view(1, 3, 1), true));
    assertTrue(heldView.adopt(view(1, 4, 1), true));
  }

  @Test
  void anObserverDoesNotCountAsHavingVoted() {
    heldView.adopt(view(4, 3, 2), false);
    heldView.adopt(view(5, 1, 1), false);
    assertTrue(heldView.holds(5, 1));

    assertTrue(heldView.adopt(view(4, 3, 2), true));
  }
}
