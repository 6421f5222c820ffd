package dev.dcore.node.configuration;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.context.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
class SettingStateTest {
  @Test
  void aSettingSaysThatItsValueIsNotKnownUntilTheStoreHasAnswered() {
    SettingState<Integer> limit =
        new SettingState<>(Runnable::run, "k", new SettingValues<>(Integer.class, 9), _ -> "");
    assertFalse(limit.known());
    assertTrue(limit.problem().startsWith("the value is not known yet"), limit.problem());

    boolean _ = limit.apply(null);

    assertTrue(limit.known());
    assertEquals("", limit.problem());
  }

  @Test
  void theDefaultIsNotAnnouncedAgainWhenTheStoreAnswersLateThatThereIsNoValue() throws Exception {
    SettingGroup group = new SettingGroup("k", Scheduler.SYSTEM);
    SettingState<Integer> limit =
        new SettingState<>(group::run, "k", new SettingValues<>(Integer.class, 9), _ -> "");
    group.add(limit);
    List<Integer> heard = new CopyOnWriteArrayList<>();
    var _ = limit.onChange(heard::add);

    group.apply(0, null);
    group.apply(1, limit.encode(5));
    group.apply(2, null);

    CompletableFuture<List<Integer>> all = new CompletableFuture<>();
    group.run(() -> all.complete(heard));
    assertEquals(List.of(9, 5, 9), all.get(1, TimeUnit.MINUTES));
  }

  @Test
  void aListenerThatIsClosedBeforeItsFirstCallIsNeverCalled() {
    List<Runnable> pending = new ArrayList<>();
    SettingState<Integer> limit =
        new SettingState<>(pending::add, "k", new SettingValues<>(Integer.class, 9), _ -> "");
    List<Integer> heard = new ArrayList<>();

    limit.onChange(heard::add).close();
    pending.forEach(Runnable::run);
    limit.notifyListeners();

    assertEquals(List.of(), heard);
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
