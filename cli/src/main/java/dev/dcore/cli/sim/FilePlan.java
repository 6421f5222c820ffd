package dev.dcore.cli.sim;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.shrink.Attempt;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The [Plan] for a user's protocol or program. It holds all settings of a simulated run except the
/// seed.
///
/// @param source the file's path, as the user typed it
/// @param classPath the class path, as the user typed it; may be empty
/// @param nodes the number of nodes of a protocol, or [#NODES_SET_BY_PROGRAM] for a program
/// @param draws the changes that `--only` and `--forks` make to the run's random choices
record FilePlan(
    SourceFile file,
    String source,
    String classPath,
    int nodes,
    FaultChoice faults,
    Preemption preemption,
    Draws draws)
    implements Plan<FilePlan> {
  static final int DEFAULT_NODES = 5;

  /// The value of `nodes` for a program, which starts its own nodes.
  static final int NODES_SET_BY_PROGRAM = 0;

  /// Creates a plan with the defaults of `dcore sim run`.
  FilePlan(SourceFile file) {
    this(
        file,
        file.source().name(),
        "",
        DEFAULT_NODES,
        FaultChoice.DRAWN,
        Preemption.SYNCHRONIZATION,
        Draws.ALL);
  }

  String name() {
    return file.source().name();
  }

  @Override
  public String subject() {
    return nodes == NODES_SET_BY_PROGRAM ? name() : name() + ", " + Output.count(nodes, "node");
  }

  Trial trial(long seed) {
    return trial(seed, _ -> {});
  }

  /// Returns the parameters of one run with the given seed.
  ///
  /// @param watch a callback that receives the simulation before it starts
  Trial trial(long seed, Consumer<Simulation> watch) {
    return trial(seed, draws.newChoices(), watch);
  }

  private Trial trial(long seed, RunChoices choices, Consumer<Simulation> watch) {
    return new Trial(seed, nodes, faults, choices.forked(draws.forks()), watch);
  }

  @Override
  public FilePlan with(Draws newDraws) {
    return new FilePlan(file, source, classPath, nodes, faults, preemption, newDraws);
  }

  /// Returns an empty list. The run cannot be shortened from outside, because the user's code
  /// controls how long the faults last.
  @Override
  public List<FilePlan> shorter() {
    return List.of();
  }

  /// Shrinks a failing run, that is, searches for a simpler run that still fails. The search first
  /// reuses loaded classes between runs. If its result does not replay with newly loaded classes,
  /// the search is repeated without reuse.
  ///
  /// @param limit the real time that one run may take
  /// @return the shrunk run, or null if the original run passes
  @Nullable Shrunk<FilePlan> shrink(long seed, Duration limit, int jobs) {
    SourceFile freshFile = file.withoutReuse();
    try (RunLimit reused = new RunLimit(file, preemption, limit);
        RunLimit fresh = new RunLimit(freshFile, preemption, limit)) {
      Shrunk<FilePlan> shrunk = Shrunk.of(this, seed, jobs, plan -> plan.runner(seed, reused));
      boolean replays =
          freshFile.equals(file)
              || (shrunk != null && shrunk.smallest().again(runner(seed, fresh)) != null);
      if (replays) {
        return shrunk;
      }
      System.err.println(
          "dcore: warning: the shrunk run does not replay, so shrinking starts over on fresh classes");
      return Shrunk.of(this, seed, jobs, plan -> plan.runner(seed, fresh));
    }
  }

  private Attempt.Run runner(long seed, RunLimit runLimit) {
    return (choices, watch) -> runLimit.run(trial(seed, choices, watch)).violation();
  }

  /// Returns the HTML report of a shrunk run, or null if it could not be recorded.
  ///
  /// @param limit the real time that the run may take
  @Nullable String shrunkPage(long seed, Duration limit) {
    try (RunLimit runLimit = new RunLimit(file.withoutReuse(), preemption, limit)) {
      return ShownRun.of(seed, this, runLimit).page(this, title(seed) + ", shrunk");
    }
  }

  @Override
  public String packageName() {
    return file.packageName();
  }

  /// Returns Java source code that replays the run.
  @Override
  public String statements(long seed) throws CommandFailed {
    String trial =
        "new dev.dcore.sim.service.Trial(\n            "
            + String.join(", ", seed + "L", String.valueOf(nodes), faultsAsSource(), "choices")
            + ", _ -> {})";
    return file.statements(trial, preemption);
  }

  private String faultsAsSource() {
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

  @Override
  public List<String> command(long seed) {
    List<String> words =
        new ArrayList<>(List.of(Launcher.name(), "sim", "run", Output.quoted(source)));
    if (!classPath.isEmpty()) {
      words.addAll(List.of("--class-path", Output.quoted(classPath)));
    }
    if (nodes != DEFAULT_NODES && nodes != NODES_SET_BY_PROGRAM) {
      words.addAll(List.of("--nodes", String.valueOf(nodes)));
    }
    if (!faults.kinds().isEmpty()) {
      String kinds =
          faults.kinds().stream().map(FilePlan::faultName).collect(Collectors.joining(","));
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
    words.addAll(List.of("--seed", String.valueOf(seed)));
    return words;
  }

  /// Returns a fault's name on the command line, such as `power-loss`.
  static String faultName(FaultKind kind) {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
