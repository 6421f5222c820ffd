package dev.dcore.sim.threads;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.program.Simulated;
import java.util.List;
import org.junit.jupiter.api.Test;

/// On other systems, the simulator may fall back on stack walks.
@Needs("linux")
final class NativeThreadTest {
  private static final class Outer {
    static final List<Boolean> SEEN =
        List.of(NativeThread.mayBeInInitializer(), Inner.SEEN, NativeThread.mayBeInInitializer());
  }

  private static final class Inner {
    static final boolean SEEN = NativeThread.mayBeInInitializer();
  }

  private static final class Failing {
    static final int VALUE = List.<Integer>of().getFirst();
  }

  @Test
  void onlyAThreadInAnInitializerNeedsAStackWalk() {
    Simulated.run(
        1,
        () -> {
          assertFalse(NativeThread.mayBeInInitializer());
          assertEquals(List.of(true, true, true), Outer.SEEN);
          assertThrows(ExceptionInInitializerError.class, () -> assertEquals(0, Failing.VALUE));
          assertFalse(NativeThread.mayBeInInitializer());
        });
  }
}
