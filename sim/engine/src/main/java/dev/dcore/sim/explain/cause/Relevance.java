package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Scores how much each [Activity] has to do with a failure. Evidence counts for less the more
/// activities or faults share it, so the same rules work for a shrunk run and for one with many
/// faults.
final class Relevance {
  /// A check or a clue names the activity.
  static final double NAMED = 100;

  /// The activity has a value that the failure's message mentions, or a fault has hit it.
  static final double SUSPECT = 60;

  /// The activity is concurrent with a suspect, shares a value with it, or ends the run.
  private static final double CONTEXT = 24;

  private static final double SHOWN_MIN = 20;

  /// A word that more activities have identifies nothing.
  private static final int SHARERS_MAX = 8;

  /// How many activities each rule adds, and how many suspects get context.
  private static final int FEW = 2;

  /// A fault also counts as hitting what has ended this shortly before.
  private static final long JUST_BEFORE_NANOS = 5_000_000;

  private static final Pattern LINE = Pattern.compile("\\S+\\.java:\\d+");

  private final List<Activity> activities;
  private final Map<Activity, Double> scores = new LinkedHashMap<>();

  /// The activities that have each word. Only the first of a series of polls is listed.
  private final Map<String, List<Activity>> byWord = new TreeMap<>();

  /// The ids in the failure's message that identify activities.
  private final Set<String> mentionedIds = new LinkedHashSet<>();

  Relevance(List<Activity> all) {
    activities = all.stream().filter(each -> !each.actions.isEmpty()).toList();
    for (Activity each : activities) {
      if (each.repeats.getFirst().equals(each)) {
        each.words.forEach(word -> byWord.computeIfAbsent(word, _ -> new ArrayList<>()).add(each));
      }
    }
  }

  double of(@Nullable Activity activity) {
    return scores.getOrDefault(activity, 0.0);
  }

  void add(@Nullable Activity activity, double score) {
    if (activity != null) {
      scores.merge(activity, score, Double::sum);
    }
  }

  /// Returns the activities worth showing, the most relevant first, and the later of two equals
  /// first.
  List<Activity> ranked() {
    return scores.keySet().stream()
        .filter(each -> of(each) >= SHOWN_MIN)
        .sorted(
            Comparator.<Activity>comparingDouble(this::of)
                .thenComparing(Activity::first)
                .reversed())
        .toList();
  }

  /// Scores the values in the failure's message. After the first id, a small number is usually a
  /// count.
  void addMentioned(String failure) {
    for (String word : Words.in(withoutLines(failure)).toList()) {
      List<Activity> sharers = sharersOf(word);
      boolean isId = word.chars().anyMatch(Character::isDigit);
      double score =
          !isId ? CONTEXT : !mentionedIds.isEmpty() && isSmallNumber(word) ? CONTEXT / 2 : SUSPECT;
      sharers.forEach(each -> add(each, score / StrictMath.sqrt(sharers.size())));
      if (isId && !sharers.isEmpty()) {
        mentionedIds.add(word);
      }
    }
  }

  static String withoutLines(String failure) {
    return LINE.matcher(failure).replaceAll("");
  }

  private static boolean isSmallNumber(String word) {
    return word.matches("\\d{1,2}");
  }

  private List<Activity> sharersOf(String word) {
    List<Activity> sharers = byWord.getOrDefault(word, List.of());
    return sharers.size() > SHARERS_MAX ? List.of() : sharers;
  }

  /// Returns the first activities that were under way at a fault's victim, or ran into the fault.
  List<Activity> hitBy(Span fault) {
    String victim = fault.lane().machine();
    List<Activity> met =
        activities.stream()
            .filter(
                each ->
                    each.start().nanos() <= fault.end().nanos()
                        && each.end().nanos() >= fault.start().nanos() - JUST_BEFORE_NANOS)
            .filter(
                each -> !each.isInternal() && (victim.equals("network") || each.involves(victim)))
            .sorted(Comparator.comparing(each -> !each.actions.contains(fault.link())))
            .toList();
    List<Activity> harmed = met.stream().filter(each -> isHarmed(each, fault)).limit(FEW).toList();
    return harmed.isEmpty() ? met.stream().limit(1).toList() : harmed;
  }

  private static boolean isHarmed(Activity activity, Span fault) {
    return activity.hasTrouble()
        || (activity.start().isBefore(fault.start())
            && activity.end().nanos() >= fault.end().nanos());
  }

  void addHit(List<Span> faults) {
    Map<Activity, Double> hits = new LinkedHashMap<>();
    for (Span fault : faults) {
      hitBy(fault)
          .forEach(
              each -> hits.merge(each, isHarmed(each, fault) ? SUSPECT : SUSPECT / 2, Math::max));
    }
    hits.forEach((each, score) -> add(each, score / StrictMath.sqrt(faults.size())));
  }

  /// Scores the polls that got a new answer while another machine had a fault. That is how a
  /// successor takes a lease, a lock or a job.
  void addChangesDuring(List<Span> faults) {
    last(
            each ->
                each.endsPoll
                    && !each.hasTrouble()
                    && faults.stream().anyMatch(fault -> takesOver(each, fault)),
            FEW)
        .forEach(each -> add(each, CONTEXT));
  }

  private static boolean takesOver(Activity activity, Span fault) {
    return !activity.machine().equals(fault.lane().machine())
        && fault.start().isBefore(activity.start())
        && activity.start().nanos() <= fault.end().nanos();
  }

  /// Scores what surrounds the best suspects, and then how the run ends.
  void addContext(boolean hangs) {
    Set<Activity> context = new LinkedHashSet<>();
    List<Activity> suspects =
        ranked().stream().filter(each -> each.repeats.size() == 1).limit(FEW).toList();
    for (Activity suspect : suspects) {
      if (2 * of(suspect) < of(suspects.getFirst())) {
        break;
      }
      activities.stream()
          .filter(
              each ->
                  !each.equals(suspect)
                      && each.overlaps(suspect)
                      && !Collections.disjoint(each.resources, suspect.resources))
          .sorted(Comparator.comparing(each -> each.repeats.size() > 1))
          .limit(FEW + 1)
          .forEach(context::add);
      suspect.words.stream()
          .filter(word -> !isSmallNumber(word) && word.chars().anyMatch(Character::isDigit))
          .flatMap(word -> sharersOf(word).stream())
          .distinct()
          .filter(each -> !each.equals(suspect))
          .limit(FEW)
          .forEach(context::add);
    }
    if (suspects.isEmpty()) {
      context.addAll(lastConcurrentPair());
    }
    last(each -> each.machine().equals("main"), suspects.isEmpty() ? 2 * FEW : 1)
        .filter(each -> !isOtherRound(each, suspects))
        .forEach(context::add);
    last(Relevance::logsError, 1).filter(_ -> suspects.isEmpty() || hangs).forEach(context::add);
    last(each -> !each.machine().equals("main") && !each.isInternal(), FEW)
        .filter(_ -> suspects.isEmpty() || hangs)
        .forEach(context::add);
    context.forEach(each -> add(each, CONTEXT));
  }

  /// Whether the test has only repeated a suspect's call with an id that the failure is not about.
  private boolean isOtherRound(Activity activity, List<Activity> suspects) {
    return !mentionedIds.isEmpty()
        && Collections.disjoint(activity.words, mentionedIds)
        && !activity.hasTrouble()
        && activity.repeats.size() == 1
        && suspects.stream()
            .map(Activity::first)
            .anyMatch(
                each ->
                    Objects.equals(each.line(), activity.first().line())
                        && !each.text().equals(activity.first().text()));
  }

  private List<Activity> lastConcurrentPair() {
    List<Activity> users = activities.stream().filter(each -> !each.resources.isEmpty()).toList();
    for (int i = users.size() - 1; i > 0; i--) {
      if (users.get(i).overlaps(users.get(i - 1))) {
        return users.subList(i - 1, i + 1);
      }
    }
    return List.of();
  }

  private Stream<Activity> last(Predicate<Activity> filter, int count) {
    return activities.reversed().stream()
        .filter(filter)
        .limit(count)
        .map(each -> each.repeats.getFirst());
  }

  private static boolean logsError(Activity activity) {
    return activity.actions.stream()
        .anyMatch(
            each ->
                each.kind() == Kind.OUTPUT
                    ? Words.isError(each.text())
                    : each.kind() == Kind.DEATH && each.lane().number() == 0);
  }
}
