package dev.dcore.sim.coordinators;

import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// A simulation of cluster sharding: nodes assign *resources*, such as shards, to one owner each,
/// through an external key-value server. The nodes crash, pause, drain and lose their connections,
/// while resources are created, deleted, and claimed by several members at once. [OwnerChecker]
/// checks safety throughout. After the faults end, each resource must run on its owner, and all
/// members must see the same placement.
public final class ResourceScenario {

  /// The parameters of one run.
  ///
  /// @param members the number of members
  /// @param claims the number of resource names that all members race to create
  /// @param faultNanos the length of the period in which faults are injected
  public record Settings(long seed, int members, int claims, long faultNanos) {
    /// Returns the default settings, which inject faults.
    public static Settings of(long seed) {
      return new Settings(seed, 5, 20, Duration.ofSeconds(40).toNanos());
    }
  }

  private final Settings settings;
  private final RunChoices log;

  public ResourceScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    this.log = log;
  }

  /// Runs the scenario until it ends or finds a violation. The metrics of a failed run may be 0.
  public RunResult run() {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("starts", 0);
    return Site.run(
        settings.seed,
        settings.members,
        log,
        figures,
        () -> new ResourceUsers(settings).run(figures));
  }
}
