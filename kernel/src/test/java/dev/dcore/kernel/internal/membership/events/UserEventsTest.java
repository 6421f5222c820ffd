package dev.dcore.kernel.internal.membership.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import org.junit.jupiter.api.Test;

class UserEventsTest {
  private static final NodeId SELF = new NodeId(1, 1);
  private static final NodeId OTHER = new NodeId(2, 2);

  private final UserEvents events = new UserEvents(new NodeIdentity(SELF, 3));

  @Test
  void aLocalEventIsLaterThanAllReceivedEvents() {
    events.witness(event(OTHER, 5, 41, "a", false));
    assertEquals(42, events.create("b", new byte[0], false).time());
    assertEquals(43, events.create("b", new byte[0], false).time());
  }

  @Test
  void aDuplicateEventIsRejected() {
    UserEvent own = events.create("a", new byte[0], false);
    assertFalse(events.witness(own));
    assertTrue(events.witness(event(OTHER, 5, 1, "a", false)));
    assertFalse(events.witness(event(OTHER, 5, 1, "a", false)));
    assertTrue(events.witness(event(OTHER, 4, 1, "a", false)));
    assertFalse(events.witness(event(OTHER, 4, 1, "a", false)));
  }

  @Test
  void anEventBehindTheWindowIsADuplicateButOneAheadIsNot() {
    ReplayWindows heard = new ReplayWindows();
    assertTrue(heard.add(OTHER, 1_000));
    assertTrue(heard.add(OTHER, 1_001 - ReplayWindows.WINDOW));
    assertFalse(heard.add(OTHER, 1_000 - ReplayWindows.WINDOW));
    assertTrue(heard.add(OTHER, 5_000));
    assertFalse(heard.add(OTHER, 5_000));
    assertFalse(heard.add(OTHER, 1_000));
    assertTrue(heard.add(OTHER, 4_999));
  }

  @Test
  void aRestartedOriginIsHeardAgain() {
    events.witness(event(OTHER, 900, 1, "a", false));
    assertTrue(
        events.witness(new UserEvent(OTHER, Incarnation.ofBoot(2) + 1, 1, "a", NOTHING, true)));
  }

  @Test
  void aSupersededCoalescedEventIsRejected() {
    assertTrue(events.witness(event(OTHER, 1, 10, "deploy", true)));
    assertFalse(events.witness(event(new NodeId(3, 3), 1, 9, "deploy", true)));
    assertTrue(events.witness(event(new NodeId(3, 3), 2, 9, "restart", true)));
    assertTrue(events.witness(event(new NodeId(3, 3), 3, 10, "deploy", true)));
    assertFalse(events.witness(event(new NodeId(1, 0), 1, 10, "deploy", true)));
  }

  @Test
  void originsAreForgottenInsteadOfFillingTheHeap() {
    ReplayWindows heard = new ReplayWindows();
    for (int i = 1; i <= ReplayWindows.ORIGINS_MAX + 1; i++) {
      assertTrue(heard.add(new NodeId(0, i), 1));
    }
    assertFalse(heard.add(new NodeId(0, 2), 1));
    assertTrue(heard.add(new NodeId(0, 1), 1));
  }

  @Test
  void anInvalidEventIsRefused() {
    byte[] large = new byte[UserEvent.PAYLOAD_BYTES_MAX + 1];
    assertThrows(IllegalArgumentException.class, () -> events.create("a", large, false));
    assertThrows(IllegalArgumentException.class, () -> events.create("a b", NOTHING, false));
    assertEquals(0, events.time());
  }

  private static final byte[] NOTHING = new byte[0];

  private static UserEvent event(
      NodeId origin, long number, long time, String name, boolean coalesced) {
    return new UserEvent(origin, number, time, name, NOTHING, coalesced);
  }
}
