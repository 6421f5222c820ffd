package dev.dcore.sim.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.sim.junit.Seeds;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("soak")
@Tag("slow")
class CourierPropertyTest {
  @Seeds(60)
  void eachMessageHasItsEffectOnceAndInOrder(long seed) {
    assertEquals(List.of(), new DeliveryRun().apply(seed));
  }
}
