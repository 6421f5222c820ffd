package dev.dcore.sim.mutants;

import dev.dcore.sim.scale.Overloads;
import java.util.List;
import java.util.function.LongFunction;

/// One of the [Overloads], which take turns by seed.
public final class OverloadRun implements LongFunction<List<String>> {
  @Override
  public List<String> apply(long seed) {
    return (switch (Math.floorMod(seed, 3)) {
          case 1 -> Overloads.stall(seed);
          case 2 -> Overloads.failover(seed, 60);
          default -> Overloads.start(seed, 48);
        })
        .violations();
  }
}
