package dev.dcore.sim.coordinators;

import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.scenario.RunResult;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// A simulation in which programs contend for a lock, a read-write lock or a semaphore on an
/// external key-value server. Meanwhile, the programs crash, pause and lose their connections.
/// [LockChecker] checks safety throughout. After the faults end, every contender must acquire the
/// lock.
public final class ContentionScenario {

  /// The name of the metric that counts requests per lock acquisition, excluding keep-alives.
  public static final String REQUESTS = "requestsPerGrant";

  /// The parameters of one run.
  ///
  /// @param programs the number of programs, from 1 to 1,000. Each has two contending threads. With
  ///   more than 500 programs the server runs out of watches, so some contenders poll and a run
  ///   takes minutes
  /// @param faultNanos how long faults are injected; 0 for a run without faults
  /// @param crowded whether each program has more threads, and all contend for a semaphore
  public record Settings(long seed, int programs, long faultNanos, boolean crowded) {
    /// Returns the default settings, which inject faults.
    public static Settings of(long seed) {
      return new Settings(seed, 4, Duration.ofSeconds(40).toNanos(), false);
    }

    /// Returns settings in which a semaphore is always full, and faults are injected.
    public static Settings ofCrowd(long seed) {
      return new Settings(seed, 3, Duration.ofSeconds(30).toNanos(), true);
    }
  }

  private final Settings settings;
  private final RunChoices log;

  public ContentionScenario(Settings settings, RunChoices log) {
    this.settings = settings;
    this.log = log;
  }

  /// Runs the scenario until it ends or finds a violation. The metrics of a failed run may be 0.
  public RunResult run() {
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("grants", 0);
    figures.put(REQUESTS, 0L);
    return Site.run(
        settings.seed, settings.programs, log, figures, () -> new LockUsers(settings).run(figures));
  }
}
