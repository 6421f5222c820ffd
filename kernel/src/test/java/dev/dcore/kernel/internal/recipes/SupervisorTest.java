package dev.dcore.kernel.internal.recipes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.internal.recipes.Supervisor.Effect;
import dev.dcore.kernel.internal.recipes.Supervisor.Run;
import dev.dcore.kernel.internal.recipes.Supervisor.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SupervisorTest {
  private static final long SECOND = 1_000_000_000;
  private static final Run STORE = new Run("store", 0);
  private static final Run SHOP = new Run("shop", 0);

  private static Supervisor shop() {
    return new Supervisor(
        List.of(ApplicationSpec.of("shop").needing("store"), ApplicationSpec.of("store")));
  }

  @Test
  void startsAfterItsDependenciesAndStopsBeforeThem() {
    Supervisor supervisor = shop();
    assertEquals(List.of(), supervisor.onWanted(SHOP, true, 0));
    assertEquals("store", supervisor.status().get(SHOP).awaited());
    assertEquals(List.of(new Effect.Begin(STORE)), supervisor.onWanted(STORE, true, 0));
    assertEquals(List.of(new Effect.Begin(SHOP)), supervisor.onBegun(STORE, 0));
    assertEquals(List.of(), supervisor.onBegun(SHOP, 0));
    assertEquals(List.of(new Effect.End(SHOP)), supervisor.onClose(0));
    assertEquals(List.of(new Effect.End(STORE)), supervisor.onEnded(SHOP, 0));
    assertEquals(List.of(), supervisor.onEnded(STORE, 0));
    assertTrue(supervisor.status().isEmpty());
  }

  @Test
  void waitingTimeCountsFromWhenARunIsWanted() {
    Supervisor supervisor = shop();
    assertEquals(List.of(), supervisor.onWanted(SHOP, true, 7 * SECOND));
    assertEquals(7 * SECOND, supervisor.status().get(SHOP).sinceNanos());
  }

  @Test
  void aFailedRunRestartsWithBackoff() {
    Supervisor supervisor = new Supervisor(List.of(ApplicationSpec.of("store")));
    assertEquals(List.of(new Effect.Begin(STORE)), supervisor.onWanted(STORE, true, 0));
    long now = 0;
    for (long pause : List.of(1, 2, 4, 8, 16, 32, 60, 60)) {
      assertEquals(List.of(), supervisor.onFailed(STORE, "no port", now));
      assertPause(pause * SECOND, supervisor.nextNanos() - now);
      now = supervisor.nextNanos();
      assertEquals(List.of(), supervisor.onDue(now - 1));
      assertEquals(List.of(new Effect.Begin(STORE)), supervisor.onDue(now));
    }
    assertEquals(List.of(), supervisor.onBegun(STORE, now));
    now += Supervisor.STEADY_NANOS;
    assertEquals(List.of(new Effect.End(STORE)), supervisor.onFailed(STORE, "lost", now));
    assertEquals(List.of(), supervisor.onEnded(STORE, now));
    assertPause(SECOND, supervisor.nextNanos() - now);
  }

  private static void assertPause(long ceiling, long pause) {
    assertTrue(ceiling / 2 <= pause && pause <= ceiling, pause + " for a ceiling of " + ceiling);
  }

  @Test
  void dependentsOfAFailedRunStopFirst() {
    Supervisor supervisor = shop();
    supervisor.onWanted(STORE, true, 0);
    supervisor.onWanted(SHOP, true, 0);
    supervisor.onBegun(STORE, 0);
    supervisor.onBegun(SHOP, 0);
    assertEquals(List.of(new Effect.End(SHOP)), supervisor.onFailed(STORE, "lost", 0));
    assertEquals(List.of(new Effect.End(STORE)), supervisor.onEnded(SHOP, 0));
    supervisor.onEnded(STORE, 0);
    assertEquals(List.of(new Effect.Begin(STORE)), supervisor.onDue(SECOND));
    assertEquals(List.of(new Effect.Begin(SHOP)), supervisor.onBegun(STORE, SECOND));
  }

  @Test
  void aShareThatKeepsFailingGoesToAnotherNode() {
    Supervisor supervisor = new Supervisor(List.of(ApplicationSpec.of("store").byKey(4)));
    Run share = new Run("store", 3);
    supervisor.onWanted(share, true, 0);
    long now = 0;
    for (int failures = 1; failures < Supervisor.FAILURES_HERE_MAX; failures++) {
      assertEquals(List.of(), supervisor.onFailed(share, "no disk", now));
      now += Supervisor.PAUSE_MAX_NANOS;
      assertEquals(List.of(new Effect.Begin(share)), supervisor.onDue(now));
    }
    assertEquals(
        List.of(new Effect.GiveUp(share, "no disk")), supervisor.onFailed(share, "no disk", now));
  }

  @Test
  void sharesMoveWithoutStoppingDependents() {
    Supervisor supervisor =
        new Supervisor(
            List.of(
                ApplicationSpec.of("shop").needing("store"), ApplicationSpec.of("store").byKey(2)));
    Run share = new Run("store", 1);
    assertEquals(List.of(), supervisor.onWanted(SHOP, true, 0));
    assertTrue(supervisor.awaitsPlaced());
    assertEquals(List.of(new Effect.Begin(SHOP)), supervisor.onServed(List.of("store"), 0));
    supervisor.onBegun(SHOP, 0);
    assertEquals(List.of(new Effect.Begin(share)), supervisor.onWanted(share, true, 0));
    assertEquals(List.of(), supervisor.onBegun(share, 0));
    assertEquals(List.of(new Effect.End(share)), supervisor.onWanted(share, false, 0));
    assertEquals(List.of(), supervisor.onEnded(share, 0));
  }

  @Test
  void refusesNeedsThatCannotBeMet() {
    for (List<ApplicationSpec> wrong :
        List.of(
            List.of(ApplicationSpec.of("a").needing("b")),
            List.of(ApplicationSpec.of("a"), ApplicationSpec.of("a")),
            List.of(ApplicationSpec.of("a").needing("a")),
            List.of(ApplicationSpec.of("a").byKey(2), ApplicationSpec.of("a-1").onOneNode()),
            List.of(ApplicationSpec.of("a").needing("b"), ApplicationSpec.of("b").needing("a")))) {
      assertThrows(IllegalArgumentException.class, () -> new Supervisor(wrong));
    }
  }

  /// Under random failures, no application may run without its dependencies. Once the failures
  /// stop, all applications must eventually run.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  void neverRunsWithoutItsDependencies(long seed) {
    Map<String, List<String>> needs = new TreeMap<>();
    needs.put("a", List.of());
    needs.put("b", List.of("a"));
    needs.put("c", List.of("a", "b"));
    needs.put("d", List.of("a"));
    List<ApplicationSpec> specs =
        needs.entrySet().stream()
            .map(
                each ->
                    ApplicationSpec.of(each.getKey())
                        .needing(each.getValue().toArray(new String[0])))
            .toList();
    Supervisor supervisor = new Supervisor(specs);
    Random random = new Random(seed);
    List<Effect> open = new ArrayList<>();
    long now = 0;
    for (int step = 0; step < 3_000; step++) {
      now += random.nextLong(3 * SECOND);
      Run run = new Run(List.copyOf(needs.keySet()).get(random.nextInt(4)), 0);
      boolean ends = step > 2_000;
      open.addAll(
          switch (ends ? 3 + random.nextInt(2) : random.nextInt(6)) {
            case 0 -> supervisor.onWanted(run, random.nextBoolean(), now);
            case 1 ->
                isRunning(supervisor, run) ? supervisor.onFailed(run, "chance", now) : List.of();
            case 2 -> supervisor.onWanted(run, true, now);
            case 3 -> supervisor.onDue(now);
            default -> answer(supervisor, open, random, ends ? 0 : 4, now);
          });
      if (step == 2_000) {
        needs.keySet().forEach(each -> open.addAll(supervisor.onWanted(new Run(each, 0), true, 0)));
      }
      var status = supervisor.status();
      needs.forEach(
          (name, needed) -> {
            if (status.containsKey(new Run(name, 0))
                && status.get(new Run(name, 0)).state() != State.WAITING) {
              for (String each : needed) {
                assertEquals(State.RUNNING, status.get(new Run(each, 0)).state(), () -> "" + seed);
              }
            }
          });
    }
    assertTrue(
        Stream.of("a", "b", "c", "d").allMatch(each -> isRunning(supervisor, new Run(each, 0))),
        () -> seed + " " + supervisor.status());
  }

  private static boolean isRunning(Supervisor supervisor, Run run) {
    Supervisor.Status status = supervisor.status().get(run);
    return status != null && status.state() == State.RUNNING;
  }

  private static List<Effect> answer(
      Supervisor supervisor, List<Effect> open, Random random, int oneFails, long now) {
    if (open.isEmpty()) {
      return List.of();
    }
    return switch (open.remove(random.nextInt(open.size()))) {
      case Effect.Begin(Run run) ->
          oneFails > 0 && random.nextInt(oneFails) == 0
              ? supervisor.onFailed(run, "chance", now)
              : supervisor.onBegun(run, now);
      case Effect.End(Run run) -> supervisor.onEnded(run, now);
      case Effect.GiveUp _ -> List.of();
    };
  }
}
