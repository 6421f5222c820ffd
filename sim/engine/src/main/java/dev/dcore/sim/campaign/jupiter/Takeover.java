package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.junit.SimulatedTest;
import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Removes from Jupiter the tests that the [SimulatorEngine] has claimed. If a build excludes that
/// engine, they stay with Jupiter and fail there, so no test is dropped silently.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class Takeover implements PostDiscoveryFilter {
  /// JUnit asks all engines and then applies its filters, on one thread.
  private static final ThreadLocal<Set<String>> CLAIMED = ThreadLocal.withInitial(TreeSet::new);

  static void claim(UniqueId test) {
    CLAIMED.get().add(test.toString());
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    refuseOtherEngines(test);
    return CLAIMED.get().remove(test.getUniqueId().toString())
        ? FilterResult.excluded("it runs in the simulator")
        : FilterResult.included(null);
  }

  /// Another engine, such as JUnit 4's, would ignore the annotation and use real threads.
  private static void refuseOtherEngines(TestDescriptor test) {
    if (test.getSource().orElse(null) instanceof MethodSource method
        && ReflectionSupport.tryToLoadClass(method.getClassName())
            .toOptional()
            .filter(type -> type.isAnnotationPresent(SimulatedTest.class))
            .isPresent()) {
      String engine = TestNode.engineOf(test.getUniqueId()).getLastSegment().getValue();
      if (!engine.equals(Jupiter.ID) && !engine.equals(SimulatorEngine.ID)) {
        throw new IllegalStateException(
            "@SimulatedTest needs JUnit Jupiter, but %s.%s is a test of %s"
                .formatted(method.getClassName(), method.getMethodName(), engine));
      }
    }
  }
}
