package dev.dcore.sim.junit;

import dev.dcore.sim.campaign.runner.Findings;
import dev.dcore.sim.campaign.runner.MethodTarget;
import dev.dcore.sim.campaign.runner.TestCampaign;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;

/// The campaign of a [Seeds] method. It warns where that form of test can hide a program's bug, or
/// cause a failure.
///
/// @param instances the test's enclosing instances, and last the test instance
record SeedsCampaign(List<Object> instances, String method, Properties properties) {
  /// @param replay see [Seeds#replay]
  /// @throws AssertionError with the report, if the campaign fails
  void run(List<Long> seeds, ParallelSeeds.Property property, String replay) {
    String type = instances.getLast().getClass().getName();
    MethodTarget target =
        new MethodTarget(
            type.substring(type.lastIndexOf('.') + 1).replace('$', '.') + "." + method,
            property,
            Reuse.isRequested() || instances.stream().noneMatch(Fixtures::hasLifecycle),
            replay.isEmpty() ? null : seed -> replay + " " + seed);
    OutsideThreads outside = new OutsideThreads();
    new TestCampaign(type, method, target, properties)
        .run(seeds, findings -> review(findings, outside));
  }

  private void review(Findings findings, OutsideThreads outside) {
    Consumer<String> warn = problem -> findings.addWarning(Caveat.ofTestForm(problem).name());
    if (findings.isProgram() && findings.totals().runs() > 1) {
      Fixtures.sharedBySeeds(instances).ifPresent(warn);
    }
    if (findings.isProgram() && findings.failed() > 0) {
      outside
          .firstActive()
          .map(
              it ->
                  "the real thread \""
                      + it
                      + "\" was active, so a library may have handed it work that left the simulation")
          .ifPresent(warn);
    }
  }
}
