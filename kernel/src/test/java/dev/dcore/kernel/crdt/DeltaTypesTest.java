package dev.dcore.kernel.crdt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests how each CRDT resolves conflicts. `CrdtLawsTest` in the simulator checks their laws.
class DeltaTypesTest {
  private static final Writer ANN = new Writer(0, 0, 1);
  private static final Writer BOB = new Writer(0, 0, 2);

  @Test
  void aCounterDeltaRepairsTheLossOfEarlierOnes() {
    Counter first = Counter.ZERO.adding(ANN, 5);
    Counter second = first.adding(ANN, 2);
    Counter third = first.join(second).adding(ANN, -10);
    Counter remote = Counter.ZERO.adding(BOB, 100);
    assertEquals(97, remote.join(third).value());
    assertEquals(97, remote.join(third).join(first).value());
  }

  @Test
  void enablingWinsOverConcurrentDisabling() {
    Flag on = Flag.DISABLED.enabling(ANN);
    Flag off = on.join(on.disabling());
    assertFalse(off.enabled());
    assertTrue(off.join(on.enabling(BOB)).enabled());
  }

  @Test
  void theLastWriterWinsAndAWriteBeatsWhatItHasSeen() {
    LwwRegister<String> initial = LwwRegister.of("");
    LwwRegister<String> ahead = initial.writing(ANN, 1_000, "ahead");
    assertEquals("ahead", ahead.join(initial.writing(BOB, 5, "concurrent")).value());
    assertEquals("later", ahead.join(ahead.writing(BOB, 5, "later")).value());
  }

  @Test
  void concurrentValuesStayUntilAWriteHasSeenThem() {
    MvRegister<String> empty = MvRegister.empty();
    MvRegister<String> both = empty.writing(ANN, "a").join(empty.writing(BOB, "b"));
    assertEquals(List.of("a", "b"), both.values());
    assertEquals(List.of("ab"), both.join(both.writing(ANN, "ab")).values());
    assertEquals(List.of(), both.join(both.clearing()).values());
  }

  @Test
  void aRemovalThatOvertakesItsAdditionRemovesOnlyThat() {
    OrSet<String> milk = OrSet.<String>empty().adding(ANN, "milk");
    OrSet<String> eggs = milk.adding(ANN, "eggs");
    OrSet<String> removal = milk.join(eggs).removing("eggs");
    OrSet<String> reordered = removal.join(eggs).join(milk);
    assertEquals(Set.of("milk"), reordered.elements());
    assertTrue(reordered.join(eggs.adding(BOB, "eggs")).contains("eggs"));
  }

  @Test
  void aPutWinsOverTheConcurrentRemovalOfItsKey() {
    OrMap<String, Integer> map = OrMap.<String, Integer>empty().putting(ANN, "a", 1);
    map = map.join(map.putting(ANN, "b", 2));
    assertEquals(Set.of("b"), map.join(map.removing("a")).keys());
    map = map.join(map.removing("a")).join(map.putting(BOB, "a", 3));
    assertEquals(List.of(List.of(3), List.of(2)), List.of(map.get("a"), map.get("b")));
  }

  @Test
  void removedElementsLeaveOneEntryForEachWriter() {
    OrSet<Integer> set = OrSet.empty();
    for (int i = 0; i < 100; i++) {
      set = set.join(set.adding(ANN, i));
      set = set.join(set.removing(i));
    }
    CausalContext seen = new CausalContext(VersionVector.EMPTY.with(new Dot(ANN, 100)), List.of());
    assertEquals(new DotStore<Integer>(List.of(), seen), set.store());
  }

  @Test
  void theNextDotFollowsAGap() {
    CausalContext context = CausalContext.of(List.of(new Dot(ANN, 3), new Dot(ANN, 1)));
    assertFalse(context.covers(new Dot(ANN, 2)));
    assertEquals(new Dot(ANN, 4), context.next(ANN));
  }

  @Test
  void anEntryOutsideItsContextIsRefused() {
    List<DotStore.Tagged<String>> entries = List.of(new DotStore.Tagged<>(new Dot(ANN, 1), "a"));
    assertThrows(
        IllegalArgumentException.class, () -> new DotStore<>(entries, CausalContext.EMPTY));
  }
}
