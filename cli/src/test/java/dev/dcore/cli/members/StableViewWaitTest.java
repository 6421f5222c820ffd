package dev.dcore.cli.members;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.internal.members.MembersApi.ViewInfo;
import dev.dcore.node.internal.members.MembersApi.ViewMember;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class StableViewWaitTest {
  @Test
  void aFirstViewWithOnlyTheFounderIsStillForming() throws Exception {
    assertTrue(StableView.isForming(view(1, 1), 3));
    assertFalse(StableView.isForming(view(1, 1), 1), "it is alone");
    assertFalse(StableView.isForming(view(2, 2), 3), "the third is kept out");
  }

  private static ViewInfo view(long number, int members) {
    ViewMember member = new ViewMember("n1", "0a", 1, 1, "h:1", "alive");
    return new ViewInfo("a", number, true, Collections.nCopies(members, member));
  }
}
