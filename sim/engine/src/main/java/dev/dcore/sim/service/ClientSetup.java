package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.sim.history.SequentialModel;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// What a test has passed to `SimulatedCluster.clients`, so that real clients can do the same.
@Internal
public record ClientSetup(
    int clients, Function<Choice, ?> requests, SequentialModel<?, ?, ?> model) {
  private static final ScopedValue<Boolean> WANTED = ScopedValue.newInstance();

  /// Runs `simulate` until it starts the clients of a service.
  public static Optional<ClientSetup> of(Consumer<Trial> simulate, int nodes) {
    try {
      ScopedValue.where(WANTED, true).run(() -> simulate.accept(new Trial(1, nodes)));
      return Optional.empty();
    } catch (CutShort cut) {
      return Optional.of((ClientSetup) cut.found);
    }
  }

  void offer() {
    if (WANTED.isBound() && !(model instanceof MachineModel)) {
      throw new CutShort(this);
    }
  }
}
