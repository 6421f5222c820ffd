package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Explanation.Row;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/// Explains a failed run on one screen: the [Clues], the faults and preemptions, and the activities
/// with the highest [Relevance].
///
/// A shrunk run has few faults and preemptions, and needs each, so all are shown. Of a run that has
/// many, only those are shown that hit a shown activity.
public final class Cause {
  /// No further activity is added once there are this many rows.
  private static final int ROWS_ENOUGH = 24;

  private static final int FAULTS_MAX = 6;
  private static final int PREEMPTIONS_MAX = 3;
  private static final int DEATHS_MAX = 2;

  /// How many steps of other threads are shown for a preemption.
  private static final int OVERTAKERS_MAX = 3;

  /// Only the latest faults are matched with activities, which takes quadratic time.
  private static final int FAULTS_SCORED = 200;

  private final List<Span> spans;
  private final List<Activity> activities;
  private final Map<Span, Activity> activityOf = new TreeMap<>();
  private final Relevance relevance;
  private final List<Span> faults;
  private final List<Span> preemptions;
  private final List<Clue> clues = new ArrayList<>();
  private final Set<Span> decisive = new TreeSet<>();
  private final Rows rows = new Rows(decisive);
  private final List<Activity> shown = new ArrayList<>();

  private Cause(List<Span> spans) {
    this.spans = spans;
    this.activities = Activity.of(spans);
    this.relevance = new Relevance(activities);
    this.faults = ofKind(Kind.FAULT).reversed().stream().limit(FAULTS_SCORED).toList();
    this.preemptions = ofKind(Kind.PREEMPTION);
    activities.forEach(each -> each.spans.forEach(span -> activityOf.put(span, each)));
  }

  /// @param blamed the calls that a check has found to conflict
  /// @param hang who waits for whom; empty unless the run hangs
  /// @param spans all spans, in the order of their starts
  public static Cause of(String failure, List<Span> blamed, List<Clue> hang, List<Span> spans) {
    Cause cause = new Cause(spans);
    cause.score(failure, blamed, hang);
    cause.showActivities(blamed);
    cause.showFaults();
    cause.showPreemptions();
    return cause;
  }

  public List<Clue> clues() {
    return List.copyOf(clues);
  }

  public List<Row> rows() {
    return rows.labelled();
  }

  private List<Span> ofKind(Kind kind) {
    return spans.stream().filter(each -> each.kind() == kind && !each.isDiscarded()).toList();
  }

  private void score(String failure, List<Span> blamed, List<Clue> hang) {
    blamed.forEach(each -> relevance.add(activityOf.get(each), Relevance.NAMED));
    if (blamed.isEmpty()) {
      relevance.addMentioned(failure);
    }
    relevance.addHit(faults);
    if (preemptions.size() <= PREEMPTIONS_MAX) {
      preemptions.stream()
          .flatMap(each -> Stream.concat(Stream.of(each), suspect(overtakers(each)).stream()))
          .forEach(each -> relevance.add(activityOf.get(each), Relevance.SUSPECT));
    }
    addBest(Clues.staleWrites(activities), 1);
    addBest(closestTo(failure, StoreClues.staleReads(activities)), 1);
    addBest(closestTo(failure, StoreClues.tornWrites(activities, faults)), 1);
    addBest(closestTo(failure, StoreClues.repeatedJobs(activities)), 1);
    addBest(StoreClues.lostLocks(spans), 1);
    addBest(Clues.unsyncedWrites(spans), 1);
    addBest(Clues.deaths(spans), DEATHS_MAX);
    clues.addAll(hang);
    clues.forEach(clue -> decisive.addAll(clue.spans()));
    decisive.stream()
        .map(activityOf::get)
        .distinct()
        .forEach(each -> relevance.add(each, Relevance.NAMED));
    relevance.addChangesDuring(faults);
    relevance.addContext(!hang.isEmpty());
  }

  private static Optional<Span> suspect(Overtakers overtakers) {
    return overtakers.nearest().or(() -> overtakers.spans().stream().findFirst());
  }

  /// Keeps the clues whose first activity has the most words of the failure's message. A customer's
  /// name tells them apart, although too many activities have it to make one a suspect.
  private List<Clue> closestTo(String failure, List<Clue> candidates) {
    List<String> words = Words.in(Relevance.withoutLines(failure)).toList();
    ToLongFunction<Clue> shared =
        clue ->
            Stream.ofNullable(activityOf.get(clue.spans().getFirst()))
                .flatMap(each -> words.stream().filter(each.words::contains))
                .count();
    long most = candidates.stream().mapToLong(shared).max().orElse(0);
    return candidates.stream().filter(each -> shared.applyAsLong(each) == most).toList();
  }

  /// Adds the clues whose activities are the most relevant so far.
  private void addBest(List<Clue> candidates, int count) {
    candidates.reversed().stream()
        .sorted(
            Comparator.comparingDouble(
                clue ->
                    -clue.spans().stream()
                        .mapToDouble(each -> relevance.of(activityOf.get(each)))
                        .sum()))
        .limit(count)
        .forEach(clues::add);
  }

  /// Each blamed call gets a row. If a clue explains one of them, only the clues' activities get
  /// more.
  private void showActivities(List<Span> blamed) {
    blamed.forEach(each -> rows.add(each, activityOf.get(each)));
    List<Activity> named = decisive.stream().map(activityOf::get).filter(Objects::nonNull).toList();
    boolean isSolved = blamed.stream().map(activityOf::get).anyMatch(named::contains);
    for (Activity each : relevance.ranked()) {
      if (isSolved && !named.contains(each)) {
        continue;
      }
      boolean standsOut =
          relevance.of(each) >= Relevance.SUSPECT && !each.repeats.getFirst().equals(each);
      if (rows.size() < ROWS_ENOUGH && (standsOut || Collections.disjoint(shown, each.repeats))) {
        shown.add(each);
        shown.stream().filter(each.repeats::contains).forEach(it -> rows.add(it, timesOf(it)));
      }
    }
  }

  /// A poll stands for itself and its repeats, up to the next one that is shown.
  private int timesOf(Activity poll) {
    return 1
        + (int)
            poll.repeats.stream()
                .skip(poll.repeats.indexOf(poll) + 1L)
                .takeWhile(each -> !shown.contains(each))
                .count();
  }

  private void showFaults() {
    List<Span> chosen =
        faults.stream()
            .filter(each -> faults.size() <= FAULTS_MAX || weightOf(each) > 0)
            .sorted(Comparator.comparingDouble(each -> -weightOf(each)))
            .limit(FAULTS_MAX)
            .toList();
    decisive.addAll(chosen);
    for (Span each : chosen) {
      Span target = each.link();
      rows.add(each, target == null ? null : activityOf.get(target));
    }
    long firstNanos = shown.stream().mapToLong(each -> each.start().nanos()).min().orElse(0);
    ofKind(Kind.PROCESS).stream()
        .filter(each -> each.start().nanos() >= firstNanos)
        .filter(
            each ->
                chosen.stream().noneMatch(fault -> fault.start().nanos() == each.start().nanos()))
        .limit(FAULTS_MAX / 2)
        .forEach(each -> rows.add(each, null));
  }

  private double weightOf(Span fault) {
    return (decisive.contains(fault) ? Relevance.NAMED : 0)
        + relevance.hitBy(fault).stream().filter(shown::contains).mapToDouble(relevance::of).sum();
  }

  private void showPreemptions() {
    List<Span> chosen =
        preemptions.size() <= PREEMPTIONS_MAX
            ? preemptions
            : preemptions.reversed().stream()
                .filter(this::mayMatter)
                .sorted(Comparator.comparingLong(each -> -Phrases.nanosOf(each)))
                .limit(PREEMPTIONS_MAX)
                .toList();
    for (Span each : chosen) {
      decisive.add(each);
      Overtakers overtakers = overtakers(each);
      if (chosen.size() == preemptions.size()) {
        overtakers.clue().ifPresent(clues::add);
      }
      int index = Collections.binarySearch(spans, each);
      Stream.of(
              adjacentSteps(each, spans.subList(0, index).reversed()),
              Stream.of(each),
              Stream.concat(overtakers.nearest().stream(), overtakers.spans().stream())
                  .distinct()
                  .filter(it -> it.kind() == Kind.STEPS)
                  .limit(OVERTAKERS_MAX),
              adjacentSteps(each, spans.subList(index + 1, spans.size())))
          .flatMap(part -> part)
          .forEach(span -> rows.add(span, activityOf.get(span)));
    }
  }

  /// Whether a preemption let one shown activity overtake another. In a program without requests or
  /// statements, any thread that is overtaken counts.
  private boolean mayMatter(Span preemption) {
    boolean anyCounts = shown.stream().allMatch(each -> each.resources.isEmpty());
    return preemption.line() != null
        && (anyCounts || shown.contains(activityOf.get(preemption)))
        && overtakers(preemption).spans().stream()
            .anyMatch(each -> anyCounts || shown.contains(activityOf.get(each)));
  }

  /// Returns the first of these spans that the preempted thread has, if that is a list of lines.
  private static Stream<Span> adjacentSteps(Span preemption, List<Span> candidates) {
    return candidates.stream()
        .filter(each -> each.caller().lane().equals(preemption.lane()))
        .limit(1)
        .filter(each -> each.kind() == Kind.STEPS);
  }

  private Overtakers overtakers(Span preemption) {
    return Overtakers.of(preemption, spans, activityOf);
  }
}
