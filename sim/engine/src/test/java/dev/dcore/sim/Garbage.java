package dev.dcore.sim;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/// Checks that a finished run leaks no memory.
///
/// After `join`, the JVM still references a thread, and through it the whole run, until both that
/// thread and the JVM's service thread have been scheduled again. A garbage collection suspends
/// both threads, so this class sleeps between collections.
public final class Garbage {
  private static final Duration FIRST_PAUSE = Duration.ofMillis(10);

  private Garbage() {}

  public static void assertCollected(List<? extends Reference<?>> references)
      throws InterruptedException {
    assertFalse(references.isEmpty(), "the run recorded no reference");
    for (Duration pause = FIRST_PAUSE;
        pause.compareTo(PATIENCE) < 0;
        pause = pause.multipliedBy(2)) {
      Thread.sleep(pause);
      System.gc();
      if (references.stream().allMatch(each -> each.refersTo(null))) {
        return;
      }
    }
    fail(
        "still in memory: "
            + references.stream().map(Reference::get).filter(Objects::nonNull).toList());
  }
}
