package dev.dcore.sim.campaign;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recognizes the exceptions with which test frameworks skip a test. It compares names, because the
/// frameworks are optional, and a run may have its own copy of their classes.
public final class Assumption {
  private static final List<String> TYPES =
      List.of(
          "org.opentest4j.TestAbortedException",
          "org.junit.internal.AssumptionViolatedException",
          "org.testng.SkipException");

  private Assumption() {}

  public static boolean hasFailed(@Nullable Throwable thrown) {
    Class<?> type = thrown == null ? null : thrown.getClass();
    while (type != null && !TYPES.contains(type.getName())) {
      type = type.getSuperclass();
    }
    return type != null;
  }
}
