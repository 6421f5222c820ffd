package dev.dcore.sim.coordinators;

import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// A simulation in which nodes share a service discovery catalogue on an external key-value server.
/// They crash, pause and lose their connections, while services are registered, removed, and change
/// their health. The scenario checks:
///
/// - A removed service never reappears on any node unless it is registered again.
/// - After the faults end, every node sees exactly the registered instances, with their current
///   health, and the store contains nothing else.
public final class CatalogueScenario {

  /// The parameters of one run.
  ///
  /// @param agents the number of nodes
  /// @param faultNanos the length of the period in which faults are injected and services change
  public record Settings(long seed, int agents, long faultNanos) {
    public static Settings of(long seed) {
      return new Settings(seed, 3, Duration.ofSeconds(30).toNanos());
    }
  }

  private final Settings settings;
  private final RunChoices log;

  public CatalogueScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    this.log = log;
  }

  /// Runs the scenario until it ends or finds a violation. The metrics of a failed run may be 0.
  public RunResult run() {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("requests", 0L);
    return Site.run(
        settings.seed,
        settings.agents,
        log,
        figures,
        () -> new CatalogueUsers(settings).run(figures));
  }
}
