package dev.dcore.kernel.internal.protocols.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.crdt.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HeldDotsTest {
  @Test
  void aContextOmitsWhatOtherRowsHold() {
    HeldDots held = new HeldDots();
    Row own = row(Stream.of(dot(1, 1)));
    Row other = row(Stream.of(dot(2, 1), dot(2, 2)));
    held.onChanged(List.of(), own);
    held.onChanged(List.of(), other);
    VersionVector seen = VersionVector.EMPTY.with(dot(1, 1)).with(dot(2, 2)).retire(7, 1);
    assertEquals(List.of(dot(1, 1)), held.contextOf(List.of(own), seen).dots());

    held.onChanged(other.siblings(), row(Stream.of(dot(2, 2))));
    assertEquals(
        new VersionVector(List.of(dot(1, 1), dot(2, 1)), seen.floors()),
        held.contextOf(List.of(own), seen));
  }

  /// Dots are added and removed in random order, and the vector may be ahead of or behind the rows.
  @Test
  void aContextCoversTheSameDotsOfItsRowAsTheVector() {
    SplittableRandom random = new SplittableRandom(1);
    for (int trial = 0; trial < 200; trial++) {
      HeldDots held = new HeldDots();
      List<Row> rows = new ArrayList<>(List.of(row(Stream.of()), row(Stream.of())));
      for (int step = 0; step < 20; step++) {
        Dot toggled = dot(random.nextInt(2), 1 + random.nextInt(5));
        Row before = rows.get(rowOf(toggled));
        List<Dot> dots = new ArrayList<>(before.entry().dots());
        if (!dots.remove(toggled)) {
          dots.add(toggled);
        }
        Row after = row(dots.stream());
        rows.set(rowOf(toggled), after);
        held.onChanged(before.siblings(), after);

        VersionVector seen =
            VersionVector.EMPTY.with(dot(0, 1 + random.nextInt(5))).with(dot(1, 5));
        VersionVector context = held.contextOf(List.of(rows.getFirst()), seen);
        assertTrue(seen.covers(context));
        for (int i = 0; i < 10; i++) {
          Dot dot = dot(i / 5, 1 + i % 5);
          if (!rows.getLast().entry().dots().contains(dot)) {
            assertEquals(seen.covers(dot), context.covers(dot), dot::toString);
          }
        }
      }
    }
  }

  private static int rowOf(Dot dot) {
    return (int) (dot.counter() % 2);
  }

  private static Dot dot(int writer, long counter) {
    return new Dot(new Writer(7, 1, writer), counter);
  }

  private static Row row(Stream<Dot> dots) {
    List<Sibling> siblings =
        dots.sorted(Comparator.naturalOrder())
            .map(dot -> new Sibling(dot, 0, new byte[0], List.of(), 0))
            .toList();
    return new Row(LeaderlessSamples.KEY, siblings, VersionVector.EMPTY);
  }
}
