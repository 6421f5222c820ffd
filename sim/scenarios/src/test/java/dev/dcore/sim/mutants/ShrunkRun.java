package dev.dcore.sim.mutants;

import dev.dcore.sim.runtime.RunChoices;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.shrink.Attempt;
import dev.dcore.sim.shrink.Shrink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Shrinks a failing run. [Zoo] reloads it for each mutant.
public abstract class ShrunkRun implements LongFunction<List<String>> {
  /// Shrinking stops at this many surprises, which is few enough for a person to follow.
  static final int FEW = 25;

  private static final double RUNS_MAX = 2_000;

  /// A run whose simulation the caller can observe.
  interface Watched {
    /// The default cluster size.
    int nodes();

    RunResult run(long seed, int nodes, RunChoices log, Consumer<Simulation> watch);
  }

  private final Watched watched;

  private ShrunkRun(Watched watched) {
    this.watched = watched;
  }

  /// Shrinks a run of the replicated store.
  public static final class OfConsensus extends ShrunkRun {
    public OfConsensus() {
      super(new ConsensusRun.Buggified());
    }
  }

  /// Shrinks a membership run.
  public static final class OfMembership extends ShrunkRun {
    public OfMembership() {
      super(new MembershipRun.Buggified());
    }
  }

  /// Shrinks a membership run of a small cluster.
  public static final class OfFew extends ShrunkRun {
    public OfFew() {
      super(new MembershipRun.Few());
    }
  }

  /// @return the number of remaining surprises, then a description of the run; empty if it passes
  @Override
  public List<String> apply(long seed) {
    Attempt.Run run = run(seed, Shrink.fewestNodes(watched.nodes(), nodes -> run(seed, nodes)));
    AtomicInteger runs = new AtomicInteger();
    AtomicInteger left = new AtomicInteger(Integer.MAX_VALUE);
    Attempt smallest =
        Shrink.of(
            (choices, watch) -> {
              runs.incrementAndGet();
              return run.run(choices, watch);
            },
            Runtime.getRuntime().availableProcessors(),
            () -> left.get() <= FEW ? 1 : runs.get() / RUNS_MAX,
            smaller -> left.set(smaller.surprises().size()));
    if (smallest == null) {
      return List.of();
    }
    List<String> words = new ArrayList<>(List.of(String.valueOf(smallest.surprises().size())));
    smallest.wholeStory().forEach(each -> words.add(each.toString()));
    return words;
  }

  private Attempt.Run run(long seed, int nodes) {
    return (choices, watch) ->
        watched.run(seed, nodes, choices, watch).violations().stream().findFirst().orElse("");
  }
}
