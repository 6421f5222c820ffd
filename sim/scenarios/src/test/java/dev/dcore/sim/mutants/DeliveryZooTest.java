package dev.dcore.sim.mutants;

import dev.dcore.sim.delivery.DeliveryRun;
import java.util.List;

/// Mutants of reliable delivery. A run with crashes must detect each one.
final class DeliveryZooTest extends ZooTest {
  private static final ZooTable TABLE =
      new ZooTable(
          "sim/mutants/delivery.md",
          DeliveryZooTest.class,
          """
          # Mutants: reliable messages

          How many seeds the simulator needs to find each deliberate bug in reliable delivery. In each seed, three nodes exchange 223 messages through crashes, power losses, message loss, delays and partitions. `>200` means that the first 200 seeds do not find the bug. [Test strategy](../../docs/internals/test-strategy.md#mutants) explains mutants.
          """,
          List.of(new ZooTable.Sort("seeds", DeliveryRun.class, ZooTable.SEEDS)),
          "");

  DeliveryZooTest() {
    super(TABLE, DeliveryMutants.ALL, DeliveryRun.class);
  }
}
