package dev.dcore.node.internal.coordination.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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
  void aListenerThatIsClosedBeforeItsFirstCallIsNeverCalled() {
    List<Runnable> pending = new ArrayList<>();
    SettingState<Integer> limit =
        new SettingState<>(pending::add, "k", new SettingValues<>(Integer.class, 9), _ -> "");
    boolean _ = limit.apply(null);
    List<Integer> heard = new ArrayList<>();

    limit.onChange(heard::add).close();
    pending.forEach(Runnable::run);
    limit.notifyListeners();

    assertEquals(List.of(), heard);
  }
}
