package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.node.ChangeRefused;
import dev.dcore.node.Configuration;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Setting;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A program validates its own changes before the store has registered it for the key's votes.
@ExtendWith(InSimulator.class)
final class OwnValidatorTest {
  private static final String KEY = "limit";

  /// The interrupt ends the wait for the store, as the timeout does when the store starts late.
  private static Setting<Integer> declareWithoutWaiting(Configuration configuration) {
    Thread.currentThread().interrupt();
    Setting<Integer> setting =
        configuration.setting(KEY, Integer.class, 0, value -> value < 0 ? "it is negative" : "");
    boolean _ = Thread.interrupted();
    assertFalse(setting.known());
    return setting;
  }

  private static Configuration start() throws Exception {
    return LocalCluster.start(1).node(1).configuration();
  }

  @Test
  void anInvalidValueIsNotStored() throws Exception {
    Configuration configuration = start();
    Setting<Integer> setting = declareWithoutWaiting(configuration);

    ChangeRefused refused = assertThrows(ChangeRefused.class, () -> setting.set(-1));

    assertEquals("n1 refuses the change of \"limit\": it is negative", refused.getMessage());
    assertEquals(Optional.empty(), configuration.get(KEY));
  }

  @Test
  void aValidValueTakesEffect() throws Exception {
    Setting<Integer> setting = declareWithoutWaiting(start());

    setting.set(1);

    assertEquals(1, setting.get());
  }
}
