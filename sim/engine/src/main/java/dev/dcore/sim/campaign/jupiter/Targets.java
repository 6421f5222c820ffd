package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.campaign.runner.ProgramTarget;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.loading.ClassPath;
import java.util.List;
import java.util.Map;
import org.junit.platform.engine.EngineDiscoveryRequest;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.EngineDescriptor;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.opentest4j.TestAbortedException;

/// Asks Jupiter for the tests of `dcore sim run`, which runs their campaigns itself.
public final class Targets {
  private Targets() {}

  /// Returns the tests of these classes, which the context class loader must find.
  public static List<ProgramTarget> of(ClassPath path, List<String> classNames) {
    EngineDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(classNames.stream().map(DiscoverySelectors::selectClass).toList())
            .build();
    Map<String, String> settings = Engines.settingsOf(request.getConfigurationParameters());
    TestDescriptor root =
        new EngineDescriptor(UniqueId.forEngine(Engines.JUPITER), Engines.JUPITER);
    TestNode.copy(
        Engines.discover(Engines.jupiter(), request, root.getUniqueId()),
        root,
        test ->
            test.nearest(SimulatedTest.class).isPresent() || test.nearest(Seeds.class).isPresent());
    for (TestDescriptor each : root.getDescendants()) {
      if (each instanceof TestNode method && method.mayRegisterTests()) {
        try {
          method.program(path, settings).invocations().forEach(method::add);
        } catch (TestAbortedException _) {
          // A disabled method has no invocations.
        }
      }
    }
    return root.getDescendants().stream()
        .filter(TestDescriptor::isTest)
        .map(TestNode.class::cast)
        .map(test -> test.program(path, settings).target(test.name()))
        .toList();
  }
}
