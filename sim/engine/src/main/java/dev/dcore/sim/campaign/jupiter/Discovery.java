package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.base.SuiteFlag;
import dev.dcore.sim.junit.SimulatedTest;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.TestEngine;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;

/// Divides the tests of other engines among ours.
final class Discovery {
  private Discovery() {}

  /// Adds the tests that have [SimulatedTest] to the root, and returns it.
  static TestDescriptor ofAnnotated(EngineDiscoveryRequest request, TestDescriptor root) {
    askJupiter(request, root)
        .ifPresent(all -> TestNode.copy(all, root, Discovery::claimIfAnnotated));
    return root;
  }

  private static boolean claimIfAnnotated(TestNode test) {
    boolean isAnnotated = test.isAnnotated();
    if (isAnnotated) {
      Takeover.claim(test.getUniqueId().toString().replace(SimulatorEngine.ID, Engines.JUPITER));
    }
    return isAnnotated;
  }

  /// Returns the other engines' own trees of all other tests.
  static TestDescriptor ofOrdinary(EngineDiscoveryRequest request, TestDescriptor root) {
    // A `@Suite` asks all engines again, but it is itself one of the tests that are taken over.
    if (root.getUniqueId().getSegments().size() > 1) {
      return root;
    }
    SuiteTree tree = new SuiteTree(root);
    for (TestEngine engine : ServiceLoader.load(TestEngine.class)) {
      if (engine instanceof PortableEngine || isExcluded(engine, request)) {
        continue;
      }
      TestDescriptor tests =
          Engines.discover(engine, request, root.getUniqueId().appendEngine(engine.getId()));
      List.copyOf(tests.getDescendants()).stream()
          .filter(each -> Takeover.isClaimed(SuiteTree.originalId(each).toString()))
          .forEach(TestDescriptor::removeFromHierarchy);
      tests.getChildren().forEach(each -> Takeover.claim(SuiteTree.originalId(each).toString()));
      tree.add(engine, tests);
    }
    SuiteSession.onDiscovered(tree);
    return tree;
  }

  private static boolean isExcluded(TestEngine engine, EngineDiscoveryRequest request) {
    return request instanceof LauncherDiscoveryRequest build
        && Filter.composeFilters(build.getEngineFilters()).apply(engine).excluded();
  }

  private static Optional<TestDescriptor> askJupiter(
      EngineDiscoveryRequest request, TestDescriptor root) {
    try {
      return Optional.of(Engines.discover(Engines.jupiter(), request, root.getUniqueId()));
    } catch (RuntimeException | LinkageError _) {
      // Either the build does not use Jupiter, or Jupiter reports the same problem.
      return Optional.empty();
    }
  }

  /// Objects to a test that the user expects to be simulated, but that would run on real threads.
  static void checkUnclaimed(TestDescriptor test) {
    String engine = TestNode.engineIdOf(test);
    if (engine.equals(SimulatorEngine.ID)) {
      return;
    } else if (!engine.equals(Engines.JUPITER)
        && test.getSource().orElse(null) instanceof MethodSource method
        && isAnnotated(method.getClassName())) {
      throw new IllegalStateException(
          "@SimulatedTest needs JUnit Jupiter, but %s.%s is a test of %s"
              .formatted(method.getClassName(), method.getMethodName(), engine));
    } else if ((test.isTest() || test.mayRegisterTests())
        && !test.getUniqueId().hasPrefix(UniqueId.forEngine(SuiteEngine.ID))
        && SuiteFlag.isSet()) {
      throw new IllegalStateException(
          "%s cannot simulate the tests of %s: add %s to the JUnit engines that the build includes"
              .formatted(SuiteFlag.NAME, engine, SuiteEngine.ID));
    }
  }

  private static boolean isAnnotated(String className) {
    return ReflectionSupport.tryToLoadClass(className)
        .toOptional()
        .filter(type -> type.isAnnotationPresent(SimulatedTest.class))
        .isPresent();
  }
}
