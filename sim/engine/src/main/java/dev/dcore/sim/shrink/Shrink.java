package dev.dcore.sim.shrink;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.campaign.seeds.Workers;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Minimizes a failing run by delta debugging (Zeller and Hildebrandt, IEEE TSE 28(2), 2002). A
/// *surprise* is a random draw that deviates from a fault-free run, such as a crash or a delayed
/// message. This class removes surprises ([RunChoices#only]), large groups first, as long as the
/// run still fails for the same reason.
@Internal
public final class Shrink {
  /// The largest number of surprises that a person can still reason about. A result with more
  /// surprises gets a second shrinking pass, and a kind of surprise that occurs more often counts
  /// as noise.
  private static final int READABLE_SURPRISES_MAX = 25;

  /// The fraction of the budget after which [#removeNoise] gives up.
  private static final double NOISE_BUDGET_FRACTION = 0.25;

  /// The cluster sizes that [#fewestNodes] tries.
  private static final List<Integer> FEWER_NODES = List.of(5, 8, 13);

  /// Matches the surprises that only a program has, in the schedule of its threads and packets.
  private static final Pattern SCHEDULE = Pattern.compile("^world/(tcp/|.*(preemption/|/turn\\b))");

  private static final Pattern NUMBER = Pattern.compile("\\d+");

  private final Attempt.Run run;
  private final int jobs;
  private final DoubleSupplier budgetUsed;
  private final Consumer<Attempt> progress;

  /// The short candidates that have not failed, with their time limits. The passes repeat many of
  /// them.
  private final Map<List<String>, Long> rejected = new LinkedHashMap<>();

  private Attempt smallest;

  private Shrink(
      Attempt.Run run,
      int jobs,
      DoubleSupplier budgetUsed,
      Attempt first,
      Consumer<Attempt> progress) {
    this.run = run;
    this.jobs = jobs;
    this.budgetUsed = budgetUsed;
    this.progress = progress;
    this.smallest = first;
  }

  /// Shrinks a run, with at most `jobs` concurrent runs.
  ///
  /// @param budgetUsed a function that returns how much of the budget (time or runs) has been used,
  ///   as a fraction. Once it reaches 1, no new run starts.
  /// @param progress a callback that receives the original run, and then each smaller one
  /// @return the smallest failing run found, or null if the original run passes
  public static @Nullable Attempt of(
      Attempt.Run run, int jobs, DoubleSupplier budgetUsed, Consumer<Attempt> progress) {
    Attempt first = Attempt.untilEnd(run);
    if (first.reason().isEmpty()) {
      return null;
    }
    progress.accept(first);
    Shrink shrink = new Shrink(run, jobs, budgetUsed, first, progress);
    if (first.surprises().stream().anyMatch(SCHEDULE.asPredicate())) {
      shrink.removeFromProgram();
    }
    shrink.shrink(true);
    Attempt smallest = shrink.smallest;
    if (smallest.surprises().size() > READABLE_SURPRISES_MAX && shrink.hasBudget()) {
      shrink.smallest = first;
      shrink.shrink(false);
    }
    return shrink.smallest.surprises().size() < smallest.surprises().size()
        ? shrink.smallest
        : smallest;
  }

  /// Returns the size of a smaller cluster that fails for the same reason with the same seed, or
  /// else `nodes`. A smaller cluster runs faster, and has a shorter timeline.
  ///
  /// @param runs creates the run for a number of nodes
  public static int fewestNodes(int nodes, IntFunction<Attempt.Run> runs) {
    List<Integer> fewer = FEWER_NODES.stream().filter(each -> each < nodes).toList();
    String reason = fewer.isEmpty() ? "" : Attempt.untilViolation(runs.apply(nodes)).reason();
    return fewer.stream()
        .filter(_ -> !reason.isEmpty())
        .filter(each -> Attempt.untilViolation(runs.apply(each)).reason().equals(reason))
        .findFirst()
        .orElse(nodes);
  }

  /// Removes surprises until no more can be removed or the budget is spent.
  ///
  /// @param trimAfterFailure whether to first drop the surprises that occur after the failure. The
  ///   two settings can lead to different local minima
  private void shrink(boolean trimAfterFailure) {
    removeNoise();
    if (trimAfterFailure && hasBudget()) {
      int _ = adoptFirstFailing(List.of(smallest.surprises()), smallest.endNanos());
    }
    int before;
    do {
      before = smallest.surprises().size();
      removeGroups(Shrink::kind);
      removeGroups(Shrink::scope);
      removeGroups(Shrink::label);
      removeGroups(UnaryOperator.identity());
      removeRestarts();
    } while (smallest.surprises().size() < before && hasBudget());
  }

  /// Takes the steps that teach the most about a program first, since its runs may be so slow that
  /// the budget allows only a few. Most failures need either one fault or one preemption.
  private void removeFromProgram() {
    List<Predicate<String>> filters =
        List.of(
            _ -> false,
            Shrink::isOfFault,
            each -> !isOfFault(each),
            SCHEDULE.asPredicate().negate());
    for (Predicate<String> kept : filters) {
      List<String> rest = smallest.surprises().stream().filter(kept).toList();
      if (rest.size() < smallest.surprises().size() && hasBudget()) {
        int _ = adoptFirstFailing(List.of(rest), Long.MAX_VALUE);
      }
    }
    removeGroups(Shrink::scope);
  }

  private static boolean isOfFault(String surprise) {
    return !surprise.startsWith("world/") || surprise.contains("/disk/");
  }

  /// Tries to replace all faults, and then each, with the beginning of [Lives].
  private void removeRestarts() {
    List<List<String>> faults = new ArrayList<>(groups(Shrink::scope));
    faults.removeIf(group -> !isOfFault(group.getFirst()));
    faults.addFirst(faults.stream().flatMap(List::stream).toList());
    for (List<String> removed : faults) {
      for (List<String> candidate : Lives.without(removed, smallest)) {
        if (!hasBudget()) {
          return;
        } else if (adoptFirstFailing(List.of(candidate), Long.MAX_VALUE) >= 0) {
          removeRestarts();
          return;
        }
      }
    }
  }

  private boolean hasBudget() {
    return budgetUsed.getAsDouble() < 1;
  }

  /// Returns a surprise's name with all numbers masked, which groups similar surprises across
  /// nodes.
  private static String kind(String surprise) {
    return NUMBER.matcher(surprise).replaceAll("#");
  }

  /// Returns a surprise's label. A surprise's name consists of a slash-separated label, a `#`, and
  /// the draw's sequence number.
  private static String label(String surprise) {
    int separator = surprise.lastIndexOf('#');
    return separator < 0 ? surprise : surprise.substring(0, separator);
  }

  /// Returns a surprise's label without its last path segment. Surprises with the same scope belong
  /// together, for example to one fault or to one node's network.
  private static String scope(String surprise) {
    return surprise.substring(0, Math.max(0, surprise.lastIndexOf('/')));
  }

  /// Tries to remove the *noise* in one step: all frequent kinds of surprises, such as message
  /// delays. This changes the timing so much that the failure may disappear. To get more chances of
  /// reproducing it, the method also tries variants that each omit one more [#scope].
  private void removeNoise() {
    List<String> rest = new ArrayList<>();
    for (List<String> kind : groups(Shrink::kind)) {
      if (kind.size() <= READABLE_SURPRISES_MAX) {
        rest.addAll(kind);
      }
    }
    if (rest.size() == smallest.surprises().size()) {
      return;
    }
    List<String> scopes = new ArrayList<>(rest.stream().map(Shrink::scope).distinct().toList());
    scopes.addFirst(""); // The first variant omits only the noise.
    int start = 0;
    while (start < scopes.size() && budgetUsed.getAsDouble() < NOISE_BUDGET_FRACTION) {
      List<List<String>> candidates = new ArrayList<>();
      for (String omittedScope : scopes.subList(start, Math.min(scopes.size(), start + jobs))) {
        candidates.add(rest.stream().filter(each -> !scope(each).equals(omittedScope)).toList());
      }
      if (adoptFirstFailing(candidates, Long.MAX_VALUE) >= 0) {
        return;
      }
      start += candidates.size();
    }
  }

  /// Tries to remove groups of surprises: all of them, then each half, each quarter, and so on.
  private void removeGroups(UnaryOperator<String> group) {
    List<List<String>> groups = groups(group);
    int size = groups.size();
    while (size > 0) {
      int start = 0;
      while (start < groups.size() && hasBudget()) {
        Attempt before = smallest;
        start = removeGroups(groups, start, size);
        groups = smallest.equals(before) ? groups : groups(group);
      }
      size = size == 1 ? 0 : Math.min((size + 1) / 2, groups.size());
    }
  }

  private List<List<String>> groups(UnaryOperator<String> group) {
    Map<String, List<String>> groups = new LinkedHashMap<>();
    for (String each : smallest.surprises()) {
      groups.computeIfAbsent(group.apply(each), _ -> new ArrayList<>()).add(each);
    }
    return List.copyOf(groups.values());
  }

  /// Tries several removals of `size` groups in parallel, starting at index `start`. If more than
  /// one still fails, the one with the lowest index wins, so the result does not depend on the
  /// number of jobs.
  ///
  /// @return the index of the group at which to continue
  private int removeGroups(List<List<String>> groups, int start, int size) {
    List<List<String>> candidates = new ArrayList<>();
    for (int from = start; from < groups.size() && candidates.size() < jobs; from += size) {
      List<String> remaining = new ArrayList<>();
      groups.subList(0, from).forEach(remaining::addAll);
      groups
          .subList(Math.min(from + size, groups.size()), groups.size())
          .forEach(remaining::addAll);
      candidates.add(remaining);
    }
    int found = adoptFirstFailing(candidates, smallest.endNanos());
    return start + (found < 0 ? candidates.size() : found) * size;
  }

  /// Runs these candidates, and adopts the first that still fails for the same reason.
  ///
  /// @return the index of that candidate, or -1 if there is none
  private int adoptFirstFailing(List<List<String>> candidates, long limitNanos) {
    if (candidates.stream().allMatch(each -> rejected.getOrDefault(each, -1L) >= limitNanos)) {
      return -1;
    }
    List<Attempt> attempts =
        Workers.run(
            jobs,
            ParallelSeeds.range(0, candidates.size()),
            i -> Attempt.of(run, candidates.get((int) i), limitNanos));
    for (int i = 0; i < attempts.size(); i++) {
      if (attempts.get(i).reason().equals(smallest.reason())) {
        smallest = attempts.get(i);
        progress.accept(smallest);
        return i;
      } else if (candidates.get(i).size() <= READABLE_SURPRISES_MAX) {
        rejected.put(candidates.get(i), limitNanos);
      }
    }
    return -1;
  }
}
