package shop;

import org.junit.jupiter.api.Test;

class TwoBugsTest {
  @Test
  void racesAndDeadlocks() throws InterruptedException {
    Till.Cash till = new Till.Cash();
    Object left = new Object();
    Object right = new Object();
    Thread other = Thread.ofPlatform().start(() -> sell(till, left, right));
    sell(till, right, left);
    other.join();
  }

  private static void sell(Till.Cash till, Object outer, Object inner) {
    till.sell();
    synchronized (outer) {
      synchronized (inner) {
        inner.notifyAll();
      }
    }
  }
}
