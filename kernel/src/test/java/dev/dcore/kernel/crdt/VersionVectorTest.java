package dev.dcore.kernel.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VersionVectorTest {
  /// Two lineages, with three epochs per lineage, two writers per epoch and three dots per writer.
  private static final List<Dot> DOTS =
      IntStream.range(0, 36)
          .mapToObj(i -> new Dot(new Writer(i / 18, i / 6 % 3, i / 3 % 2), 1 + i % 3))
          .toList();

  private final Choice draws = Choices.seeded(1, "test").choice("vectors");

  @Test
  void aJoinCoversExactlyWhatEitherSideCovers() {
    for (int i = 0; i < 500; i++) {
      VersionVector a = drawn();
      VersionVector b = drawn();
      VersionVector joined = a.join(b);
      for (Dot dot : DOTS) {
        assertEquals(a.covers(dot) || b.covers(dot), joined.covers(dot));
      }
      assertEquals(joined, b.join(a));
      assertEquals(joined, b.join(a.beyond(b)));
      assertEquals(joined.equals(a), a.covers(b));
    }
  }

  @Test
  void retiringReplacesTheOldWritersOfOneLineageWithOneEntry() {
    VersionVector all = VersionVector.EMPTY;
    for (Dot dot : DOTS) {
      all = all.with(dot);
    }
    VersionVector retired = all.retire(1, 2);

    assertEquals(12 - 4 + 1, retired.size());
    assertTrue(retired.covers(new Dot(new Writer(1, 1, 99), 99)));
    assertFalse(retired.covers(new Dot(new Writer(1, 2, 99), 1)));
    assertFalse(retired.covers(new Dot(new Writer(0, 1, 99), 1)));
    assertThrows(IllegalArgumentException.class, () -> retired.next(new Writer(1, 1, 0)));
  }

  @Test
  void aVectorHasOnlyOneRepresentation() {
    Dot first = DOTS.getFirst();
    List<VersionVector.Floor> floor = List.of(new VersionVector.Floor(0, 1));
    List<Dot> unsorted = List.of(DOTS.getLast(), first);
    assertThrows(IllegalArgumentException.class, () -> new VersionVector(unsorted, List.of()));
    assertThrows(IllegalArgumentException.class, () -> new VersionVector(List.of(first), floor));
  }

  private VersionVector drawn() {
    VersionVector vector = VersionVector.EMPTY;
    for (int steps = draws.below(8); steps > 0; steps--) {
      vector =
          draws.chance(0.2)
              ? vector.retire(draws.below(2), draws.below(4))
              : vector.with(DOTS.get(draws.below(DOTS.size())));
    }
    return vector;
  }
}
