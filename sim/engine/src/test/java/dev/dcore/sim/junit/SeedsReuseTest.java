package dev.dcore.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Test methods whose processes run on reused classes.
// It sets a system property, and other runs could evict its classes from the pool.
@Isolated
@Tag("slow")
final class SeedsReuseTest {
  private final List<Long> calls = new ArrayList<>();

  /// Stands for a static registry that no reset reaches.
  private final List<Class<?>> registry = new ArrayList<>();

  static final class Registers {
    @SuppressWarnings("unchecked")
    void main() {
      Simulated.shared("registry", Consumer.class).accept(Registers.class);
    }
  }

  static final class WithTotals {
    @AfterEach
    void checkTotals() {}
  }

  @AfterEach
  void clearProperty() {
    System.clearProperty(Reuse.PROPERTY);
  }

  /// Runs a process, and returns whether its class has been registered before.
  private boolean findsOldState(long seed) {
    Simulated.run(
        seed,
        () -> {
          Simulated.heal();
          Simulated.share("registry", (Consumer<Class<?>>) registry::add);
          Simulated.machine("one").start(Registers.class).awaitExit();
        });
    calls.add(seed);
    return Collections.frequency(registry, registry.getLast()) > 1;
  }

  /// Runs three seeds, with a used copy of the process's class in the pool.
  private List<Long> failingSeeds(Object test, ParallelSeeds.Property method) {
    boolean _ = passes(new Object(), 0, this::findsOldState);
    calls.clear();
    return Stream.of(1L, 2L, 3L).filter(seed -> !passes(test, seed, method)).toList();
  }

  private static boolean passes(Object test, long seed, ParallelSeeds.Property method) {
    Properties properties = new Properties();
    properties.setProperty("dcore.seeds.shrink", "0");
    properties.setProperty("dcore.seeds.quiet", "true");
    try {
      new SeedsCampaign(List.of(test), "reuses", properties).run(List.of(seed), method, "");
      return true;
    } catch (AssertionError _) {
      return false;
    }
  }

  @Test
  void aLeakCausesNoFailure() {
    assertEquals(List.of(), failingSeeds(new Object(), seed -> assertFalse(findsOldState(seed))));
    assertTrue(calls.size() > 3, calls::toString);
  }

  @Test
  void aLeakHidesNoFailure() {
    assertEquals(
        List.of(1L, 2L, 3L), failingSeeds(new Object(), seed -> assertTrue(findsOldState(seed))));
  }

  @Test
  void aMethodThatCannotBeRepeatedStillPasses() {
    ParallelSeeds.Property once =
        seed -> {
          boolean _ = findsOldState(seed);
          assertTrue(Collections.frequency(calls, seed) == 1);
        };

    assertEquals(List.of(), failingSeeds(new Object(), once));
    assertTrue(calls.size() > 3, calls::toString);
  }

  @Test
  void aClassThatMayCheckTotalsRunsEachSeedOnceOnFreshClasses() {
    assertEquals(
        List.of(), failingSeeds(new WithTotals(), seed -> assertFalse(findsOldState(seed))));
    assertEquals(List.of(1L, 2L, 3L), calls);
  }

  @Test
  void thePropertyTurnsReuseOff() {
    System.setProperty(Reuse.PROPERTY, "false");

    assertEquals(List.of(), failingSeeds(new Object(), seed -> assertFalse(findsOldState(seed))));
    assertEquals(List.of(1L, 2L, 3L), calls);
  }

  @Test
  void aMisspelledValueIsRefused() {
    System.setProperty(Reuse.PROPERTY, "of");

    assertThrows(IllegalArgumentException.class, () -> findsOldState(1));
  }

  @Test
  void aPlainLoopReusesClassesOnlyOnRequest() {
    assertEquals(List.of(false, false), List.of(findsOldState(1), findsOldState(2)));
    System.setProperty(Reuse.PROPERTY, "true");
    assertEquals(List.of(false, true), List.of(findsOldState(1), findsOldState(2)));
  }

  @Test
  void noParallelRunGetsTheClassesOfAMethodThatHasNotReturned() {
    System.setProperty(Reuse.PROPERTY, "true");
    List<Boolean> shared = new ArrayList<>();
    ParallelSeeds.Property method =
        seed -> {
          boolean _ = findsOldState(seed);
          Class<?> own = registry.getLast();
          CompletableFuture.runAsync(() -> findsOldState(2)).join();
          shared.add(own.equals(registry.getLast()));
        };

    assertTrue(passes(new Object(), 1, method));

    assertFalse(shared.getFirst());
  }
}
