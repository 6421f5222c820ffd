package dev.dcore.sim.campaign.seeds;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recognizes the exceptions that test frameworks throw to skip a test whose assumption does not
/// hold. It compares class names instead of using `instanceof`, because the frameworks are optional
/// dependencies, and a simulated run may load its own copy of their classes.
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
