package dev.dcore.io;

import dev.dcore.kernel.contracts.World;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// A `World` in which the shared test suites wait in real time.
public abstract class RealWorld implements World {
  @Override
  public final boolean await(BooleanSupplier condition) {
    return RealTime.await(condition);
  }

  @Override
  public final void pass(Duration time) {
    RealTime.pass(time);
  }
}
