package dev.dcore.sim.mutants;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.sim.guided.GuidedSearch;
import dev.dcore.sim.guided.Variant;
import dev.dcore.sim.runtime.Forks;
import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// One search of the replicated store, guided or with independent seeds, for a [MutantLoader] to
/// load anew. Both kinds use the swarm of [ConsensusRun] and one thread. Time is the processor time
/// of the threads that search, so other load on the machine does not count.
public final class SearchRun implements LongFunction<List<Long>> {
  /// @param failures 1 if the last run failed, and else 0
  record Cost(long failures, long runs, long nanos) {
    static final Cost NONE = new Cost(0, 0, 0);

    Cost plus(Cost other) {
      return new Cost(failures + other.failures, runs + other.runs, nanos + other.nanos);
    }
  }

  private final boolean guided;
  private final int nodes;
  private final long runsMax;
  private final long nanosMax;
  private long nanosOfRuns;

  public SearchRun(boolean guided, int nodes, long runsMax, long nanosMax) {
    this.guided = guided;
    this.nodes = nodes;
    this.runsMax = runsMax;
    this.nanosMax = nanosMax;
  }

  /// Performs this search on the loader's classes.
  Cost on(MutantLoader loader, long firstSeed) {
    try {
      @SuppressWarnings("unchecked") // It is the same class, loaded once more.
      var search =
          (LongFunction<List<Long>>)
              loader
                  .loadClass(SearchRun.class.getName())
                  .getConstructor(boolean.class, int.class, long.class, long.class)
                  .newInstance(guided, nodes, runsMax, nanosMax);
      List<Long> cost = search.apply(firstSeed);
      return new Cost(cost.get(0), cost.get(1), cost.get(2));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /// @return the components of a [Cost], in a type that both loaders share
  @Override
  public List<Long> apply(long firstSeed) {
    return guided ? guided(firstSeed) : random(firstSeed);
  }

  private List<Long> guided(long firstSeed) {
    long began = processorNanos();
    GuidedSearch.Status end =
        GuidedSearch.run(
            firstSeed,
            runsMax,
            1,
            (variant, coverage) -> passes(variant, coverage::watch),
            _ -> nanosOfRuns + processorNanos() - began < nanosMax);
    long nanos = nanosOfRuns + processorNanos() - began;
    return List.of(end.failure().stream().count(), end.runs(), nanos);
  }

  private List<Long> random(long firstSeed) {
    long runs = 0;
    boolean passed = true;
    while (passed && runs < runsMax && nanosOfRuns < nanosMax) {
      passed = passes(new Variant(firstSeed + runs++, Forks.NONE), _ -> {});
    }
    return List.of(passed ? 0L : 1L, runs, nanosOfRuns);
  }

  private boolean passes(Variant variant, Consumer<Simulation> watch) {
    long began = processorNanos();
    RunChoices log = RunChoices.plain().forked(variant.forks());
    try {
      return new ConsensusRun.Swarm().run(variant.seed(), nodes, log, watch).passed();
    } catch (Invariant.Violation | IllegalArgumentException _) {
      return false;
    } finally {
      nanosOfRuns += processorNanos() - began;
    }
  }

  private static long processorNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }
}
