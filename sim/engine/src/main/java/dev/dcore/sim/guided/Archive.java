package dev.dcore.sim.guided;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.runtime.Forks;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chooses which simulation a [GuidedSearch] runs next. Each run reports the *abstract states* that
/// it reached, such as a pair of consecutive events (see [Coverage]). For each state, the archive
/// remembers how many runs reached it, and which of those runs is the best one to continue from.
///
/// The next run either uses a new seed, or is a *fork*. A fork replays an earlier run up to a rare
/// state, and then continues with different random choices (Ecoffet et al., "First return, then
/// explore", Nature 590, 2021). Rare states get most of the runs, as rare paths do in AFLFast
/// (Böhme et al., CCS 2016).
final class Archive {
  /// Minimum fraction of runs that use a new seed instead of a fork. Only a new seed varies the
  /// choices made at the start, such as the configuration. The minimum also limits the wasted
  /// effort if forks do not help.
  private static final double SEEDS_SHARE_MIN = 1 / 3.0;

  /// The number of runs after which half of new runs are forks. The share of forks grows gradually,
  /// because at first every state looks rare.
  private static final double WARM_UP_RUNS = 20;

  /// The number of states sampled to choose one fork. Sampling keeps the cost independent of the
  /// archive's size, and a sample this large nearly always includes rare states.
  private static final int SAMPLE = 512;

  /// A fork may branch off some time before its state was reached. That time is the run's length
  /// divided by `2^k`, for a random k up to this maximum. Both extremes are useful: rewinding by
  /// seconds changes the faults, and rewinding by milliseconds changes the outcome of a race.
  private static final int HALVINGS_MAX = 12;

  /// The lower bound on the remaining fraction of a run in [Parent#score]. Without it, a state that
  /// was reached near or after the end of fault injection would hardly ever be chosen.
  private static final double REMAINING_FRACTION_MIN = 0.1;

  /// Maximum number of forks in one run, so that its replay command stays a few lines long.
  private static final int FORKS_MAX = 24;

  /// A run that can be replayed to reach a state.
  private static final class Parent {
    final Variant variant;
    // When fault injection ended in this run, or when the run ended if it had no faults.
    final long horizonNanos;

    /// The number of times this run has been forked.
    int children;

    Parent(Variant variant, long horizonNanos) {
      this.variant = variant;
      this.horizonNanos = horizonNanos;
    }

    /// Scores a fork of this run at this time. The score is high if much of the run remains, and if
    /// the run has rarely been forked.
    double score(long atNanos) {
      double remainingFraction =
          Math.max(REMAINING_FRACTION_MIN, 1 - atNanos / (horizonNanos + 1.0));
      return remainingFraction * remainingFraction / StrictMath.sqrt(1 + children);
    }
  }

  private static final class State {
    Parent parent;
    long atNanos;

    /// How often this state was reached or chosen for a fork. Visits while a fork is still
    /// replaying its parent are not counted.
    long visits;

    State(Parent parent, long atNanos) {
      this.parent = parent;
      this.atNanos = atNanos;
    }

    double weight() {
      return parent.score(atNanos) / ((double) visits * visits);
    }
  }

  private final @Nullable State[] bySlot = new State[Coverage.SLOTS];
  private final Map<View, List<State>> byView = new EnumMap<>(View.class);
  private final Choice random;
  private long nextSeed;
  private long runs;

  Archive(long firstSeed) {
    this.nextSeed = firstSeed;
    this.random = Choices.seeded(firstSeed, "guided").choice("next");
  }

  int states() {
    return byView.values().stream().mapToInt(List::size).sum();
  }

  /// Chooses a run that has not been chosen before.
  Variant next() {
    double seedsShare = Math.max(SEEDS_SHARE_MIN, WARM_UP_RUNS / (WARM_UP_RUNS + runs));
    runs++;
    if (byView.isEmpty() || random.chance(seedsShare)) {
      return new Variant(nextSeed++, Forks.NONE);
    }
    State from = pickRareState();
    from.visits++;
    from.parent.children++;
    Variant parent = from.parent.variant;
    return new Variant(parent.seed(), parent.forks().then(Math.max(1, forkNanos(from)), runs));
  }

  /// Chooses when a fork diverges from its parent, from three equally likely options:
  ///
  /// - just after the state was reached, to continue from it
  /// - just before the state was reached, to vary the first reaction to it
  /// - some time earlier, in case the parent run narrowly missed a bug
  private long forkNanos(State from) {
    return switch (random.below(3)) {
      case 0 -> from.atNanos + 1;
      case 1 -> from.atNanos - from.atNanos % Forks.STEP_NANOS;
      default -> from.atNanos - (from.parent.horizonNanos >> random.between(2, HALVINGS_MAX));
    };
  }

  /// Picks a kind of coverage ([View]) uniformly, and then one of its states by weight, from a
  /// random sample. Picking among all states at once would give nearly all forks to the largest
  /// view, whose states are the least informative.
  private State pickRareState() {
    List<State> states = List.copyOf(byView.values()).get(random.below(byView.size()));
    State chosen = states.getFirst();
    double total = 0;
    for (int i = 0; i < SAMPLE; i++) {
      State state = states.get(random.below(states.size()));
      double weight = state.weight();
      total += weight;
      chosen = random.chance(weight / total) ? state : chosen;
    }
    return chosen;
  }

  /// Records what a run has reached.
  void add(Variant variant, Coverage coverage) {
    if (variant.forks().size() >= FORKS_MAX) {
      return;
    }
    Parent parent = new Parent(variant, coverage.horizonNanos());
    for (Coverage.Reached reached : coverage.reached()) {
      State state = bySlot[reached.slot()];
      if (state == null) {
        state = new State(parent, reached.atNanos());
        bySlot[reached.slot()] = state;
        byView.computeIfAbsent(reached.view(), _ -> new ArrayList<>()).add(state);
      } else if (parent.score(reached.atNanos()) > state.parent.score(state.atNanos)) {
        state.parent = parent;
        state.atNanos = reached.atNanos();
      }
      state.visits++;
    }
  }
}
