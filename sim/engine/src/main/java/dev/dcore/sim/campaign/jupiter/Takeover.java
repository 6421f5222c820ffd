package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.Jdk;
import dev.dcore.sim.base.SuiteFlag;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.launcher.PostDiscoveryFilter;

/// Removes from other engines the tests that our engines have claimed. If a build excludes the
/// [SimulatorEngine], its tests stay with Jupiter and fail there, so no test is dropped silently.
@SuppressWarnings("exports") // Only JUnit calls it.
public final class Takeover implements PostDiscoveryFilter {
  /// JUnit asks all engines and then applies its filters, on one thread.
  private static final ThreadLocal<Set<String>> CLAIMED = ThreadLocal.withInitial(TreeSet::new);

  /// @param id the ID of a test or a container in its own engine
  static void claim(String id) {
    CLAIMED.get().add(id);
  }

  static boolean isClaimed(String id) {
    return CLAIMED.get().contains(id);
  }

  @Override
  public FilterResult apply(TestDescriptor node) {
    try {
      takeOver(node);
      return FilterResult.included(null);
    } catch (IllegalStateException objection) {
      if (SuiteFlag.IS_UNDER_GRADLE) { // It fails the build, but hides the exception.
        SuiteFlag.console().println("dcore: " + objection.getMessage());
      }
      throw objection;
    }
  }

  private static void takeOver(TestDescriptor node) {
    Optional<String> obstacle = new SuiteEngine().obstacle();
    if (obstacle.isPresent()) {
      throw new IllegalStateException(obstacle.get());
    } else if (!Jdk.isSupported()) {
      return;
    }
    // A filter can exclude only single tests, which not all of JUnit 4's runners support.
    for (TestDescriptor child : new ArrayList<>(node.getChildren())) {
      if (release(child)) {
        child.getDescendants().forEach(Takeover::release);
        node.removeChild(child);
      }
    }
    Discovery.checkUnclaimed(node);
  }

  private static boolean release(TestDescriptor node) {
    return CLAIMED.get().remove(node.getUniqueId().toString());
  }
}
