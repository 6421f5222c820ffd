package dev.dcore.cli.cluster;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.SpanConverter;
import dev.dcore.kernel.cluster.planning.Requirements;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that set targets for failure detection. Probe periods and timeouts are derived from
/// them.
final class DetectionOptions {
  private static final double MISTAKES_PER_DAY_DEFAULT = 0.01;

  /// Default packet loss in percent, suitable for a data centre.
  private static final String LOSS_DEFAULT = "1";

  @Option(
      names = "--detect-within",
      paramLabel = "TIME",
      description =
          "Target time for all members to detect 99 of 100 crashes, such as 3s, 800ms or 1m.")
  private @Nullable Duration detectWithin;

  @Option(
      names = "--mistakes-per-day",
      paramLabel = "N",
      description =
          "Acceptable false positives: live members declared dead per day, across the "
              + "cluster (default: "
              + MISTAKES_PER_DAY_DEFAULT
              + ").")
  private @Nullable Double mistakesPerDay;

  @Option(
      names = "--loss",
      paramLabel = "P%",
      description = "Expected packet loss of the network (default: " + LOSS_DEFAULT + "%%).")
  private @Nullable String loss;

  /// Whether any of these options is given.
  boolean anyGiven() {
    return detectWithin != null || mistakesPerDay != null || loss != null;
  }

  /// Derives the probe periods and timeouts that meet the targets.
  ///
  /// @param nodes how many members the cluster has
  Requirements.Plan plan(int nodes) throws CommandFailed {
    Duration within = detectWithin;
    if (within == null) {
      throw CommandFailed.usage("the detection time is missing: add one, like --detect-within 3s");
    }
    try {
      return new Requirements(nodes, within.toNanos(), mistakes(), share(loss())).plan();
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    } catch (Requirements.Refused e) {
      throw new CommandFailed(String.valueOf(e.getMessage()), e);
    }
  }

  /// Returns these options as agent arguments. [#forNodes] adds the cluster size.
  List<String> arguments() {
    Duration within = detectWithin;
    if (within == null) {
      return List.of();
    }
    return List.of(
        "--detect-within",
        SpanConverter.text(within.toMillis()),
        "--mistakes-per-day",
        Double.toString(mistakes()),
        "--loss",
        loss());
  }

  private double mistakes() {
    Double configured = mistakesPerDay;
    return configured == null ? MISTAKES_PER_DAY_DEFAULT : configured;
  }

  private String loss() {
    String expected = loss;
    return expected == null ? LOSS_DEFAULT : expected;
  }

  /// Returns the cluster size to plan for. A single node has nobody to watch, so it plans for the
  /// second that may join.
  static int plannedSize(int nodes) {
    return nodes == 1 ? 2 : nodes;
  }

  /// Returns a copy of `arguments` with the expected cluster size appended.
  static List<String> forNodes(List<String> arguments, int nodes) {
    List<String> extended = new ArrayList<>(arguments);
    extended.addAll(List.of("--expect-nodes", Integer.toString(nodes)));
    return extended;
  }

  /// Parses a percentage into a fraction. For example, "5%" becomes 0.05.
  static double share(String text) {
    String number = text.endsWith("%") ? text.substring(0, text.length() - 1) : text;
    try {
      return Double.parseDouble(number) / 100;
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "--loss takes a percentage such as 5%, not \"" + text + "\"", e);
    }
  }
}
