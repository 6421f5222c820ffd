import dev.dcore.sim.junit.SimulatedTest;
import org.junit.jupiter.api.Test;

class SumTest {
  @Test
  void isOrdinary() {}

  @SimulatedTest
  void isSimulated() {}
}
