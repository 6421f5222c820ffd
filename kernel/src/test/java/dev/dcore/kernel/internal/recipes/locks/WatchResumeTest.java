package dev.dcore.kernel.internal.recipes.locks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.internal.recipes.locks.WatchResume.Effect;
import dev.dcore.kernel.internal.recipes.locks.WatchResume.Input;
import dev.dcore.kernel.internal.store.watch.WatchLimits;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.WatchNotice;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WatchResumeTest {
  private static final WatchLimits LIMITS = new WatchLimits(1, 12, 1_000, 1);

  private final WatchResume watch = new WatchResume(1, LIMITS);
  private final List<WatchNotice> given = new ArrayList<>();
  private Effect.Open open = new Effect.Open(0, 0, 0);

  private void step(Input input) {
    watch.step(
        0,
        input,
        effect -> {
          switch (effect) {
            case Effect.Open opened -> open = opened;
            case Effect.Give(List<WatchNotice> notices) -> given.addAll(notices);
          }
        });
  }

  private static KvEvent event(long revision, int key) {
    return new KvEvent(new KvItem(new byte[] {(byte) key}, new byte[9], 1, revision, 1, 0));
  }

  private static List<Long> revisions(List<WatchNotice> notices) {
    return notices.stream().map(WatchNotice::revision).toList();
  }

  /// Simulates a store that streams its history in arbitrary chunks, breaks streams at any point,
  /// and compacts old revisions.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void eachRevisionIsDeliveredOnceInFullOrCoveredByAResync(long seed) {
    Choice draw = Choices.seeded(seed, "watch").choice("step");
    List<List<KvEvent>> history = new ArrayList<>();
    long oldest = 1;
    long through = 0;
    int resyncs = 0;
    step(new Input.Start());
    List<KvEvent> unsent = new ArrayList<>();
    Effect.Open served = open;
    for (int i = 0; i < 5_000; i++) {
      boolean over = i > 4_900;
      if (!over && draw.chance(0.5)) {
        long revision = history.size() + 1L;
        List<KvEvent> written =
            IntStream.range(0, 1 + draw.below(3)).mapToObj(key -> event(revision, key)).toList();
        history.add(written);
        // Events within a revision may arrive in any order.
        unsent.addAll(written.reversed());
      }
      if (!Objects.equals(served, open)) {
        served = open;
        unsent.clear();
        history.stream().skip(served.from() - 1).forEach(each -> unsent.addAll(each.reversed()));
      }
      if (served.from() < oldest) {
        step(new Input.Forgotten(served.stream(), oldest - 1));
      } else if (!over && draw.chance(0.1)) {
        step(new Input.Broken(served.stream()));
        step(new Input.Changed(served.stream(), List.of(event(1, 7)), true));
      } else {
        List<KvEvent> sent =
            unsent.subList(0, over ? unsent.size() : draw.below(unsent.size() + 1));
        List<KvEvent> piece = List.copyOf(sent);
        sent.clear();
        step(new Input.Changed(served.stream(), piece, unsent.isEmpty()));
      }
      if (draw.chance(0.01)) {
        oldest = Math.max(oldest, history.size() - draw.below(5));
      }
      if (over || draw.chance(0.4)) {
        step(new Input.Take());
      }
      for (WatchNotice notice : given) {
        switch (notice) {
          case WatchNotice.Events(long revision, List<KvEvent> events) -> {
            assertEquals(through + 1, revision);
            assertEquals(history.get((int) revision - 1), events);
          }
          case WatchNotice.Resync(long revision) -> {
            assertTrue(revision >= through);
            resyncs++;
          }
        }
        through = notice.revision();
      }
      given.clear();
    }

    assertEquals(history.size(), through);
    assertTrue(resyncs > 0);
  }

  @Test
  void aSlowWatchersBacklogBecomesAResync() {
    step(new Input.Start());
    for (int revision = 1; revision <= LIMITS.eventsMax() + 2; revision++) {
      step(new Input.Changed(open.stream(), List.of(event(revision, 1)), true));
    }
    step(new Input.Take());

    assertEquals(new WatchNotice.Resync(LIMITS.eventsMax() + 1L), given.getFirst());
    assertEquals(List.of(13L, 14L), revisions(given));
  }

  @Test
  void aRevisionLargerThanAllLimitsIsDelivered() {
    List<KvEvent> large = IntStream.range(0, 100).mapToObj(key -> event(1, key)).toList();
    step(new Input.Start());
    step(new Input.Take());
    step(new Input.Changed(open.stream(), large, true));

    assertEquals(List.of(new WatchNotice.Events(1, large)), given);
  }

  @Test
  void reconnectionsBackOff() {
    step(new Input.Start());
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      step(new Input.Broken(open.stream()));
      waits.add(open.afterNanos() / 1_000_000);
    }

    List<Long> ceilings = List.of(0L, 100L, 200L, 400L, 800L, 1_000L);
    for (int i = 0; i < waits.size(); i++) {
      long ceiling = ceilings.get(Math.min(i, ceilings.size() - 1));
      assertTrue(waits.get(i) >= ceiling / 2 && waits.get(i) <= ceiling, i + ": " + waits.get(i));
    }
    assertTrue(waits.stream().distinct().count() > ceilings.size(), "the waits have no jitter");
    step(new Input.Changed(open.stream(), List.of(), true));
    step(new Input.Broken(open.stream()));
    assertEquals(0, open.afterNanos());
  }
}
