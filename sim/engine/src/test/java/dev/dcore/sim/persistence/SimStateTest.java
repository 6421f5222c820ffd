package dev.dcore.sim.persistence;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.persistence.state.ByteWrites;
import org.junit.jupiter.api.Test;

final class SimStateTest {
  @Test
  void crashEndsCongestion() {
    SimState state = new SimState(Choices.seeded(1, "state").choice("full"));
    for (int i = 0; i < 10_000 && !state.congested(); i++) {
      state.write(new ByteWrites());
    }
    assertTrue(state.congested());

    state.crash();

    assertFalse(state.congested(), "no unflushed batch is left");
  }
}
