package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.BuildProperty;
import dev.dcore.sim.base.Jdk;
import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Removes from Jupiter the tests that our engines have claimed. If a build excludes the
/// [SimulatorEngine], its tests stay with Jupiter and fail there, so no test is dropped silently.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class Takeover implements PostDiscoveryFilter {
  /// JUnit asks all engines and then applies its filters, on one thread.
  private static final ThreadLocal<Set<String>> CLAIMED = ThreadLocal.withInitial(TreeSet::new);

  static {
    if (!Jdk.isSupported() && System.getProperty(BuildProperty.SIMULATE) != null) {
      System.err.println("dcore: warning: " + Jdk.neededBy(BuildProperty.SIMULATE));
    }
  }

  /// @param test the ID that the test has in one of our engines
  static void claim(UniqueId test, String engine) {
    CLAIMED.get().add(test.toString().replace(engine, Jupiter.ID));
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    if (CLAIMED.get().remove(test.getUniqueId().toString())) {
      return FilterResult.excluded("it runs in the simulator");
    } else if (Jdk.isSupported()) {
      Discovery.checkUnclaimed(test);
    }
    return FilterResult.included(null);
  }
}
