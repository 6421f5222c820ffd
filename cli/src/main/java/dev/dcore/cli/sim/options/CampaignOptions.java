package dev.dcore.cli.sim.options;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.seeds.SeedList;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import dev.dcore.sim.campaign.seeds.Shard;
import dev.dcore.sim.campaign.seeds.Workers;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin with the options that limit a *campaign*: a series of runs with different seeds.
public final class CampaignOptions {
  private static final int JOBS_MAX = 1_024;

  @Option(
      names = "--for",
      paramLabel = "TIME",
      description =
          "Keeps starting new runs for this long, such as 30m. Runs in progress then finish.")
  private @Nullable Duration time;

  @Option(
      names = "--jobs",
      paramLabel = "N",
      description =
          "Number of concurrent runs (default: one per processor; for a program, at most one per GB of memory).")
  private @Nullable Integer jobs;

  @Option(names = "--fail-fast", description = "Stops starting new runs after the first failure.")
  private boolean failFast;

  public void check() throws CommandFailed {
    require(jobs == null || (jobs >= 1 && jobs <= JOBS_MAX), "--jobs takes 1 to " + JOBS_MAX);
  }

  /// Returns whether the user passed any of these options.
  public boolean isSet() {
    return time != null || jobs != null || failFast;
  }

  public @Nullable Duration time() {
    return time;
  }

  /// Returns the number of concurrent runs.
  ///
  /// @param isProgram whether each run loads a user's program. If so, the available memory also
  ///   limits the default
  public int jobs(boolean isProgram) {
    if (jobs != null) {
      return jobs;
    }
    return isProgram ? Workers.fitting() : Runtime.getRuntime().availableProcessors();
  }

  public SeedRunner.Scope scope(long firstSeed, long seeds, Shard shard, boolean isProgram) {
    return new SeedRunner.Scope(
        SeedList.of(firstSeed, seeds, shard), shard, time, jobs(isProgram), failFast);
  }
}
