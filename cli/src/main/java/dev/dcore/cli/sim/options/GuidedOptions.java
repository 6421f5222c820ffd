package dev.dcore.cli.sim.options;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.reports.GuidedReport;
import dev.dcore.sim.campaign.Progress;
import dev.dcore.sim.guided.GuidedSearch;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// A picocli mixin for `--guided`, which runs a coverage-guided search ([GuidedSearch]).
public final class GuidedOptions {
  private static final Duration TIME_DEFAULT = Duration.ofMinutes(1);

  @Option(
      names = "--guided",
      description =
          "Searches for a failure by branching new runs from rarely reached states (for 1m "
              + "by default). Running ordinary seeds with --for and --fail-fast finds bugs sooner.")
  private boolean guided;

  public boolean isEnabled() {
    return guided;
  }

  /// Rejects `--guided` if `replays` is true, meaning that `--only` or `--forks` was given.
  public void check(boolean replays) throws CommandFailed {
    require(!guided || !replays, "--only and --forks replay one run: leave out --guided");
  }

  /// Runs the search, and shows its progress.
  ///
  /// @param runs the maximum number of runs, or null to run until the time limit
  public GuidedReport search(
      long firstSeed,
      @Nullable Integer runs,
      @Nullable Duration time,
      int jobs,
      GuidedSearch.Run run) {
    Duration limit = time == null && runs == null ? TIME_DEFAULT : time;
    Progress progress = new Progress();
    long startNanos = System.nanoTime();
    GuidedSearch.Status finalStatus =
        GuidedSearch.run(
            firstSeed,
            runs == null ? Long.MAX_VALUE : runs,
            jobs,
            run,
            status -> {
              progress.show(
                  String.format(
                      Locale.ROOT, "%,d runs, %,d states", status.runs(), status.states()));
              return limit == null
                  || Duration.ofNanos(System.nanoTime() - startNanos).compareTo(limit) < 0;
            });
    progress.clear();
    return new GuidedReport(firstSeed, finalStatus, (System.nanoTime() - startNanos) / 1e9);
  }
}
