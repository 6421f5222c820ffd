package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.BuildProperty;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.campaign.suite.SuiteOptions;
import dev.dcore.sim.junit.SimulatedTest;
import java.util.List;
import java.util.Optional;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;

/// Divides Jupiter's tests among our engines.
final class Discovery {
  private Discovery() {}

  /// Adds the tests that have [SimulatedTest] to the root, and returns it.
  static TestDescriptor ofAnnotated(EngineDiscoveryRequest request, TestDescriptor root) {
    Optional<TestDescriptor> all = askJupiter(request, root);
    if (all.isPresent()) {
      SoakTag.warnIfExcluded(request, all.get());
      TestNode.copy(all.get(), root, Discovery::claimIfAnnotated);
    }
    return root;
  }

  private static boolean claimIfAnnotated(TestNode test) {
    boolean isAnnotated = test.isAnnotated();
    if (isAnnotated) {
      Takeover.claim(test.getUniqueId(), SimulatorEngine.ID);
    }
    return isAnnotated;
  }

  /// Returns Jupiter's own tree of all other tests, if the user wants them simulated.
  static TestDescriptor ofOrdinary(EngineDiscoveryRequest request, TestDescriptor root) {
    if (!SuiteOptions.areGiven(System.getProperties())) {
      return root;
    }
    TestDescriptor all = askJupiter(request, root).orElse(root);
    for (TestDescriptor each : List.copyOf(all.getDescendants())) {
      if (TestNode.hasMethodSource(each)) {
        if (TestNode.of(each).isAnnotated()) {
          each.removeFromHierarchy();
        } else {
          Takeover.claim(each.getUniqueId(), SuiteEngine.ID);
        }
      }
    }
    return all;
  }

  private static Optional<TestDescriptor> askJupiter(
      EngineDiscoveryRequest request, TestDescriptor root) {
    try {
      return Optional.of(Jupiter.discover(request, root.getUniqueId()));
    } catch (RuntimeException | LinkageError _) {
      // Either the build does not use Jupiter, or Jupiter reports the same problem.
      return Optional.empty();
    }
  }

  /// Objects to a test that the user expects to be simulated, but that another engine, such as
  /// JUnit 4's, would run on real threads.
  static void checkUnclaimed(TestDescriptor test) {
    if (!(test.getSource().orElse(null) instanceof MethodSource method)) {
      return;
    }
    String engine = TestNode.engineOf(test.getUniqueId()).getLastSegment().getValue();
    if (engine.equals(SimulatorEngine.ID) || engine.equals(SuiteEngine.ID)) {
      return;
    } else if (!engine.equals(Jupiter.ID) && isAnnotated(method.getClassName())) {
      throw new IllegalStateException(
          "@SimulatedTest needs JUnit Jupiter, but %s.%s is a test of %s"
              .formatted(method.getClassName(), method.getMethodName(), engine));
    } else if (SuiteOptions.areGiven(System.getProperties())) {
      Warnings.printOnce(
          BuildProperty.SIMULATE
              + (engine.equals(Jupiter.ID)
                  ? " needs the JUnit engine " + SuiteEngine.ID + ": do not exclude it"
                  : " needs JUnit Jupiter, so the tests of " + engine + " are not simulated"));
    }
  }

  private static boolean isAnnotated(String className) {
    return ReflectionSupport.tryToLoadClass(className)
        .toOptional()
        .filter(type -> type.isAnnotationPresent(SimulatedTest.class))
        .isPresent();
  }
}
