package dev.dcore.node.configuration;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SettingStateTest {
  @Test
  void aSettingSaysThatItsValueIsNotKnownUntilTheStoreHasAnswered() {
    SettingState<Integer> limit =
        new SettingState<>(Runnable::run, "k", new SettingValues<>(Integer.class, 9), _ -> "");
    assertFalse(limit.known());
    assertTrue(limit.problem().startsWith("its value is not known yet"), limit.problem());

    assertTrue(limit.apply(null));

    assertTrue(limit.known());
    assertEquals("", limit.problem());
  }

  @Test
  void aListenerThatDeletesItsKeyDoesNotWaitForItself() throws Exception {
    SettingGroup group = new SettingGroup("k", Scheduler.SYSTEM);
    CompletableFuture<Boolean> returned = new CompletableFuture<>();
    group.run(
        () -> {
          assertDoesNotThrow(() -> group.awaitApplied(1, Duration.ofDays(1)));
          returned.complete(true);
        });
    assertTrue(returned.get(1, TimeUnit.MINUTES));
  }
}
