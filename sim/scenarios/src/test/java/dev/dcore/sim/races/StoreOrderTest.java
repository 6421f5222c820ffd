package dev.dcore.sim.races;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.samples.OrderedByStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The race detector knows that a write to the store precedes a read that sees it.
@Tag("soak")
class StoreOrderTest {
  @Test
  void aHandOverThroughTheStoreRaisesNoAlarm() throws Exception {
    RaceDetectorTest.assertNoAlarm(OrderedByStore.class.getMethod("signalsAfterItsChange"));
  }

  @Test
  void aChangeAfterTheHandOverIsARace() throws Exception {
    var program = OrderedByStore.class.getMethod("signalsTooEarly");

    String why = RaceDetectorTest.strictly(1, program).why();

    assertTrue(why.startsWith("data race on"), why);
  }
}
