package dev.dcore.cli.sim.measure;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.sim.campaign.seeds.SeedRunner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The result of `dcore sim measure`, which runs every protocol in every [Variant] with every seed.
/// A variant is one combination of parameter values.
///
/// @param points the measurements, one per protocol and variant, ordered by protocol and then by
///   variant. A protocol is included only if it passed all its runs.
/// @param failures the first failure of each protocol that did not pass
record Sweep(List<Variant> variants, List<Long> seeds, List<Point> points, List<Failure> failures) {
  record Failure(String protocol, Variant variant, long seed, String why) {}

  /// Runs the sweep in parallel. The result does not depend on the number of cores.
  ///
  /// @throws CommandFailed if a protocol rejects a variant, or a run times out
  static Sweep run(
      List<Contender> contenders, List<Variant> variants, List<Long> seeds, Duration runTimeout)
      throws CommandFailed {
    validateVariables(contenders, variants);
    // Start all runs of one seed before those of the next. Cheap and expensive runs are then evenly
    // mixed, so the remaining time can be estimated.
    int runsPerSeed = contenders.size() * variants.size();
    Map<Long, Contender.Run> finishedRuns = new ConcurrentSkipListMap<>();
    new SeedRunner(new SeedRunner.Scope(0, (long) runsPerSeed * seeds.size()))
        .run(
            runIndex -> {
              Contender contender =
                  contenders.get((int) (runIndex % runsPerSeed / variants.size()));
              Variant variant = variants.get((int) (runIndex % variants.size()));
              Contender.Run run =
                  contender.run(variant, seeds.get((int) (runIndex / runsPerSeed)), runTimeout);
              finishedRuns.put(runIndex, run);
              return !run.timedOut();
            });
    List<Contender.Run> runs = List.copyOf(finishedRuns.values());
    for (Contender.Run run : runs) {
      if (run.timedOut()) {
        throw new CommandFailed(run.why());
      }
    }
    Sweep sweep = new Sweep(variants, seeds, new ArrayList<>(), new ArrayList<>());
    for (int each = 0; each < contenders.size(); each++) {
      sweep.add(contenders.get(each).name(), runs, each * variants.size(), runsPerSeed);
    }
    return sweep;
  }

  /// Adds a protocol's data points, or its first failure. `runs` is ordered by seed, then by
  /// protocol, then by variant, and `first` is the index of this protocol's first run.
  private void add(String protocol, List<Contender.Run> runs, int first, int runsPerSeed) {
    List<Point> protocolPoints = new ArrayList<>();
    for (Variant variant : variants) {
      int offset = first + protocolPoints.size();
      List<Contender.Run> variantRuns =
          IntStream.range(0, seeds.size())
              .mapToObj(i -> runs.get(offset + i * runsPerSeed))
              .toList();
      for (Contender.Run run : variantRuns) {
        if (run.figures() == null) {
          failures.add(new Failure(protocol, variant, run.seed(), run.why()));
          return;
        }
      }
      protocolPoints.add(
          new Point(
              protocol,
              variant,
              variantRuns.stream().map(run -> Objects.requireNonNull(run.figures())).toList(),
              variantRuns.stream().flatMap(run -> Stream.ofNullable(run.staleness())).toList()));
    }
    points.addAll(protocolPoints);
  }

  /// Checks, before anything runs, that every variable name is known and that every protocol
  /// accepts the values.
  private static void validateVariables(List<Contender> contenders, List<Variant> variants)
      throws CommandFailed {
    TreeSet<String> known = new TreeSet<>(SweepOptions.VARIABLES);
    for (Contender contender : contenders) {
      for (Variant variant : variants) {
        try {
          // A protocol also defines every variable that its `measure` method reads.
          known.addAll(contender.declare(variant).asked());
        } catch (IllegalArgumentException e) {
          throw CommandFailed.usage(String.valueOf(e.getMessage()));
        }
      }
    }
    for (String name : variants.getFirst().values().keySet()) {
      if (!known.contains(name)) {
        throw CommandFailed.unknown("variable", name, List.copyOf(known));
      }
    }
  }

  /// Returns the names of the sweep's variables. The list always ends with `load` or `clients`.
  List<String> variables() {
    return List.copyOf(variants.getFirst().values().keySet());
  }

  boolean varies(String variable) {
    return variants.stream().map(each -> each.values().get(variable)).distinct().count() > 1;
  }

  boolean allowsStale() {
    return variants.getFirst().allowsStale();
  }

  boolean hasFaults() {
    return !variants.getFirst().setup().load().faults().isEmpty();
  }
}
