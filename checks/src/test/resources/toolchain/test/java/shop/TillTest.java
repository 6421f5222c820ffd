package shop;

import dev.dcore.sim.junit.SimulatedTest;
import org.junit.jupiter.api.*;

class TillTest {
  @Test
  void sellsOnTwoThreads() throws InterruptedException {
    Till.Cash till = new Till.Cash();
    Thread other = Thread.ofPlatform().start(till::sell);
    till.sell();
    other.join();
  }

  @Test
  void sells() {
    new Till.Cash().sell();
  }

  @SimulatedTest(seeds = 1)
  void isAnnotated() {}
}
