package dev.dcore.kernel.internal.membership.former;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.former.Departure.Stage;
import dev.dcore.kernel.wire.Golden;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeparturesTest {
  private static final long MINUTE = 60_000_000_000L;

  private final Departures departures = new Departures(() -> 0);

  @Test
  void theIncarnationDecidesThenTheStageThenTheAge() {
    List<Departure> rising =
        List.of(
            of(1, 1, Stage.DEAD, 1),
            of(1, 1, Stage.DEAD, 2),
            of(1, 1, Stage.LEFT, 1),
            of(1, 1, Stage.WRITTEN_OFF, 0),
            of(1, 2, Stage.DEAD, 0));
    rising.forEach(each -> assertTrue(departures.merge(each), each::toString));
    rising.forEach(each -> assertFalse(departures.merge(each), each::toString));
  }

  @Test
  void aFullTableKeepsTheNewestAndFitsBesideTheSavedMembers() throws Exception {
    for (int age = 3 * Departures.KEPT_MAX; age > 0; age--) {
      departures.merge(of(age, 1, Stage.LEFT, age));
    }
    assertTrue(departures.all().size() < 2 * Departures.KEPT_MAX);
    assertFalse(departures.merge(of(-1, 1, Stage.LEFT, 3 * Departures.KEPT_MAX)));
    byte[] saved = Departure.LIST.encode(departures.changedAfter(0));
    assertTrue(saved.length < MembersSnapshot.BYTES_MAX / 4);
    assertEquals(of(1, 1, Stage.LEFT, 1), Departure.LIST.decode(saved).getFirst());
    assertEquals(MembersSnapshot.EMPTY, MembersSnapshot.decode(saved));
  }

  @Test
  void bytesArePinned() throws Exception {
    List<Departure> sample =
        List.of(new Departure(new NodeId(1, 2), "web", 3, Stage.WRITTEN_OFF, 4, 5));
    Golden.check("departures", Departure.LIST.encode(sample));
    assertEquals(sample, Departure.LIST.decode(Golden.read("departures")));
  }

  private static Departure of(int member, long incarnation, Stage stage, int minutes) {
    return new Departure(
        new NodeId(1, member), "n".repeat(63), incarnation, stage, MINUTE, minutes * MINUTE);
  }
}
