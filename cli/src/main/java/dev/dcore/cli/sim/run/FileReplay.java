package dev.dcore.cli.sim.run;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.ReplayTest;
import dev.dcore.cli.sim.source.SourceFile;
import dev.dcore.sim.campaign.runner.Shrunk;
import dev.dcore.sim.campaign.runner.TargetPlan;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.Preemption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Writes the command or the test that replays a run of a source file.
final class FileReplay {
  private FileReplay() {}

  /// Returns the command line without the seed.
  ///
  /// @param source the file's path, as the user typed it
  /// @param classPath the class path, as the user typed it; may be empty
  static String command(
      String source, String classPath, int nodes, FaultChoice faults, Preemption preemption) {
    List<String> words =
        new ArrayList<>(List.of(Launcher.name(), "sim", "run", Output.quoted(source)));
    if (!classPath.isEmpty()) {
      words.addAll(List.of("--class-path", Output.quoted(classPath)));
    }
    if (nodes != TargetPlan.DEFAULT_NODES && nodes != TargetPlan.NODES_SET_BY_PROGRAM) {
      words.addAll(List.of("--nodes", String.valueOf(nodes)));
    }
    if (!faults.kinds().isEmpty()) {
      String kinds =
          faults.kinds().stream().map(TargetPlan::faultName).collect(Collectors.joining(","));
      words.addAll(List.of("--faults", kinds));
    }
    switch (faults.strength()) {
      case MIXED -> {}
      case NONE -> words.addAll(List.of("--faults", "none"));
      case LIGHT, HEAVY -> words.addAll(List.of("--strength", faults.strength().toString()));
    }
    if (preemption != Preemption.SYNCHRONIZATION) {
      words.addAll(List.of("--preempt", preemption.toString()));
    }
    return String.join(" ", words);
  }

  static ReplayTest test(SourceFile file, Shrunk shrunk) throws CommandFailed {
    TargetPlan plan = shrunk.plan();
    String trial =
        "new dev.dcore.sim.service.Trial(\n            "
            + String.join(
                ", ", "seed", String.valueOf(plan.nodes()), asSource(plan.faults()), "choices")
            + ", _ -> {})";
    return new ReplayTest(file.packageName(), shrunk, file.statements(trial, plan.preemption()));
  }

  private static String asSource(FaultChoice faults) {
    String name = FaultChoice.class.getName();
    if (faults.equals(FaultChoice.DRAWN)) {
      return name + ".DRAWN";
    }
    String kinds =
        faults.kinds().stream()
            .map(kind -> FaultKind.class.getName() + "." + kind.name())
            .collect(Collectors.joining(", "));
    String strength = name + ".Strength." + faults.strength().name();
    return "new " + name + "(List.of(" + kinds + "), " + strength + ")";
  }
}
