package dev.dcore.cli.sim.check;

import static java.util.Objects.requireNonNullElse;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.sim.options.Usage;
import dev.dcore.sim.check.Bounds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that limit the search of the model checker, `dcore sim check`. Each option overrides
/// the corresponding bound of the source file that is being checked.
final class BoundOptions {
  private static final String FAULT_DEFAULT_HELP =
      " (default: 1, or 0 if the file excludes that fault).";

  @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes (default: 3).")
  private @Nullable Integer nodes;

  @Option(
      names = "--crashes",
      paramLabel = "N",
      description = "Maximum number of crashes per run" + FAULT_DEFAULT_HELP)
  private @Nullable Integer crashes;

  @Option(
      names = "--losses",
      paramLabel = "N",
      description = "Maximum number of lost messages per run" + FAULT_DEFAULT_HELP)
  private @Nullable Integer losses;

  @Option(
      names = "--duplicates",
      paramLabel = "N",
      description = "Maximum number of duplicated datagrams per run" + FAULT_DEFAULT_HELP)
  private @Nullable Integer duplicates;

  @Option(
      names = "--suspicions",
      paramLabel = "N",
      description = "How many times per run a node may declare another dead (default: 0).")
  private @Nullable Integer suspicions;

  @Option(
      names = "--pauses",
      paramLabel = "N",
      description =
          "Maximum number of pauses per run. In a pause, an hour passes and no timer fires "
              + "(default: 1).")
  private @Nullable Integer pauses;

  @Option(
      names = "--timers",
      paramLabel = "N",
      description = "Maximum number of timers that fire on each node (default: 2).")
  private @Nullable Integer timers;

  @Option(
      names = "--operations",
      paramLabel = "N",
      description = "Total number of client operations per run (default: 3).")
  private @Nullable Integer operations;

  @Option(
      names = "--draws",
      paramLabel = "N",
      description = "Number of values to try for each random choice (default: 4).")
  private @Nullable Integer draws;

  @Option(
      names = "--depth",
      paramLabel = "N",
      description = "Maximum number of steps per run (default: no limit).")
  private @Nullable Integer depth;

  @Option(
      names = "--time",
      paramLabel = "MODEL",
      description =
          "How clocks and timers behave: free, shared or punctual (default: free, or shared if "
              + "the file excludes the fault suspend).")
  private Bounds.@Nullable Time time;

  /// Returns a copy of `fileBounds` in which each option that the user gave replaces the
  /// corresponding bound.
  ///
  /// @param fileBounds the bounds of the file that is being checked
  Bounds applyTo(Bounds fileBounds) throws CommandFailed {
    for (Map.Entry<String, Object> option : explicitOptions().entrySet()) {
      Usage.require(
          !(option.getValue() instanceof Integer number) || number >= 0,
          option.getKey() + " cannot be negative");
    }
    try {
      return new Bounds(
          requireNonNullElse(nodes, fileBounds.nodes()),
          requireNonNullElse(crashes, fileBounds.crashes()),
          requireNonNullElse(losses, fileBounds.losses()),
          requireNonNullElse(duplicates, fileBounds.duplicates()),
          requireNonNullElse(suspicions, fileBounds.suspicions()),
          requireNonNullElse(pauses, fileBounds.pauses()),
          requireNonNullElse(timers, fileBounds.timers()),
          requireNonNullElse(operations, fileBounds.operations()),
          requireNonNullElse(draws, fileBounds.draws()),
          requireNonNullElse(depth, fileBounds.depth()),
          requireNonNullElse(time, fileBounds.time()));
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage("--" + e.getMessage());
    }
  }

  /// Converts the options that the user gave back into command-line arguments.
  List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    explicitOptions()
        .forEach((option, value) -> arguments.addAll(List.of(option, value.toString())));
    return arguments;
  }

  private Map<String, Object> explicitOptions() {
    Map<String, Object> explicitOptions = new LinkedHashMap<>();
    put(explicitOptions, "--nodes", nodes);
    put(explicitOptions, "--crashes", crashes);
    put(explicitOptions, "--losses", losses);
    put(explicitOptions, "--duplicates", duplicates);
    put(explicitOptions, "--suspicions", suspicions);
    put(explicitOptions, "--pauses", pauses);
    put(explicitOptions, "--timers", timers);
    put(explicitOptions, "--operations", operations);
    put(explicitOptions, "--draws", draws);
    put(explicitOptions, "--depth", depth);
    put(explicitOptions, "--time", time);
    return explicitOptions;
  }

  private static void put(
      Map<String, Object> explicitOptions, String option, @Nullable Object value) {
    if (value != null) {
      explicitOptions.put(option, value);
    }
  }
}
