package dev.dcore.cli.sim.run;

import static dev.dcore.cli.sim.options.Usage.require;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.options.Values;
import dev.dcore.cli.sim.options.Variables;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.sim.campaign.runner.RunLimit;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.service.Trial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// One combination of the values that `sim run --vary` lists.
///
/// @param values empty without that option
record Variation(Map<String, String> values) {
  private static final String NODES = "nodes";
  private static final int NODES_MAX = 1_000;

  /// @param nodes the value of `--nodes`, if it was given
  static List<Variation> all(List<String> arguments, @Nullable Integer nodes) throws CommandFailed {
    try {
      Map<String, List<String>> variables = Variables.parse(arguments, List.of(NODES));
      require(
          nodes == null || !variables.containsKey(NODES), "give --nodes or --vary nodes, not both");
      List<Variation> all = new ArrayList<>();
      for (Map<String, String> values : Variables.combinations(variables)) {
        all.add(new Variation(values));
        int count = all.getLast().nodes(nodes);
        require(count >= 1 && count <= NODES_MAX, "--nodes takes 1 to " + NODES_MAX);
      }
      return all;
    } catch (IllegalArgumentException e) {
      throw CommandFailed.usage(String.valueOf(e.getMessage()));
    }
  }

  int nodes(@Nullable Integer option) {
    String varied = values.get(NODES);
    return varied != null
        ? Values.integer(NODES, varied)
        : option != null ? option : TargetPlan.DEFAULT_NODES;
  }

  /// Returns the values that the file reads with `trial.parameter`.
  Map<String, String> parameters() {
    Map<String, String> parameters = new LinkedHashMap<>(values);
    parameters.remove(NODES);
    return parameters;
  }

  /// Returns the options that replay the parameters, each after a space.
  String options() {
    return parameters().entrySet().stream()
        .map(it -> " --vary " + Output.quoted(it.toString()))
        .collect(Collectors.joining());
  }

  /// Runs one seed, and refuses a parameter that it passes without reading. Such a name is
  /// misspelled, and all its values would seem to pass.
  void requireKnown(TargetPlan plan, Duration timeout) throws CommandFailed {
    if (parameters().isEmpty()) {
      return;
    }
    Trial trial = plan.trial(1);
    try (RunLimit limit = new RunLimit(plan, timeout)) {
      if (!limit.run(trial).passed()) {
        return;
      }
    }
    TreeSet<String> known = new TreeSet<>(trial.asked());
    known.add(NODES);
    for (String name : values.keySet()) {
      if (!known.contains(name)) {
        throw CommandFailed.unknown("variable", name, List.copyOf(known));
      }
    }
  }

  /// Adds the values to a report.
  SimReport label(SimReport report) {
    String label =
        values.entrySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
    return values.isEmpty()
        ? report
        : report.with("variables", values).withText(label + ": " + report.text());
  }
}
