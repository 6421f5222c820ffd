package dev.dcore.launched;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.machines.World;
import dev.dcore.sim.program.Simulated;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Outside the module's package, whose classes all runs share.
final class DriverSearchTest {
  static final class Main {
    public static void main(String[] arguments) throws SQLException {
      Class<?> driver = DriverManager.getDriver("jdbc:postgresql://db/test?password=x").getClass();
      assertEquals(Main.class.getClassLoader(), driver.getClassLoader());
    }
  }

  @Test
  void aMainWithItsOwnClassesFindsItsDriverInEveryRun() {
    for (int seed = 1; seed <= 2; seed++) {
      Simulated.run(
          seed,
          () -> {
            Simulated.launch(Main.class.getName());
            assertEquals(List.of(), World.current().warnings());
          });
    }
  }
}
