package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Lane;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The spans that a reader takes in together: a request of the test with all that it caused, an
/// attempt at a job, or one round of a background thread's work. Activities are shown or hidden as
/// a whole.
final class Activity {
  /// A thread that is idle for longer begins a new round.
  private static final long IDLE_NANOS = 50_000_000;

  /// This many equal activities in a row are a poll. Two are more likely a retry.
  static final int POLLS_MIN = 3;

  final List<Span> spans = new ArrayList<>();

  /// The spans that are not [mere scheduling][#isScheduling].
  final List<Span> actions = new ArrayList<>();

  final Set<String> words = new TreeSet<>();

  /// The tables, keys and locks that it uses, and the machines on which it handles requests.
  final Set<String> resources = new TreeSet<>();

  /// The polls of which this is one, or else only this activity.
  List<Activity> repeats = List.of(this);

  /// Whether it is the first to get another answer than the poll before it.
  boolean endsPoll;

  private final Set<String> rootPlaces = new TreeSet<>();
  private Span.Time end;

  private Activity(Span first) {
    end = first.end();
  }

  /// Groups the spans, in the order of their starts. Faults and restarts belong to no activity.
  static List<Activity> of(List<Span> spans) {
    List<Activity> all = new ArrayList<>();
    Map<Span, Activity> byRoot = new TreeMap<>();
    Map<Lane, Activity> rounds = new LinkedHashMap<>();
    for (Span span : spans) {
      boolean isHandled = span.kind() == Kind.DEATH && !span.hasFailed();
      if (span.kind() == Kind.FAULT || span.kind() == Kind.PROCESS || isHandled) {
        continue;
      }
      Span root = span.root();
      Activity activity = byRoot.get(root);
      if (activity == null) {
        activity = rounds.get(root.caller().lane());
        if (activity == null || !activity.continuesWith(root)) {
          activity = new Activity(root);
          all.add(activity);
          rounds.put(root.caller().lane(), activity);
        }
        activity.rootPlaces.add(placeOf(root));
        byRoot.put(root, activity);
      }
      activity.add(span);
    }
    findPolls(all);
    return all;
  }

  static boolean isScheduling(Span span) {
    return span.kind() == Kind.STEPS || span.kind() == Kind.PREEMPTION;
  }

  /// A thread that gets to a place again is in a loop. All calls of the test count as one place.
  private static String placeOf(Span root) {
    boolean isOfTest =
        root.kind() == Kind.CALL
            || (root.kind() == Kind.REQUEST && root.lane().machine().equals("main"));
    return isOfTest ? "test" : root.kind() + " " + root.line();
  }

  private boolean continuesWith(Span root) {
    boolean followsAtOnce = root.start().nanos() - end.nanos() < IDLE_NANOS;
    boolean isJob = root.kind() == Kind.ATTEMPT || spans.getFirst().kind() == Kind.ATTEMPT;
    return followsAtOnce && !isJob && (isScheduling(root) || !rootPlaces.contains(placeOf(root)));
  }

  private void add(Span span) {
    spans.add(span);
    // A server's thread still has its last context when it wakes for the next request.
    boolean isAfterwards = isScheduling(span) && span.start().nanos() - end.nanos() > IDLE_NANOS;
    end = end.isBefore(span.end()) && !isAfterwards ? span.end() : end;
    if (!isScheduling(span)) {
      actions.add(span);
    }
    span.values().forEach(value -> Words.in(value).forEach(words::add));
    if (span.kind() == Kind.STATEMENT) {
      resources.addAll(Sql.tables(span));
      Sql.key(span).values().forEach(value -> Words.in(value).forEach(words::add));
    } else if (span.key() != null) {
      resources.add(span.key());
    } else if (span.kind() == Kind.GRANT) {
      resources.add(span.text());
    } else if (span.kind() == Kind.HANDLER) {
      resources.add(span.lane().machine() + ":");
    }
  }

  /// Finds the series of activities that ask the same, one after the other, and get the same
  /// answer.
  private static void findPolls(List<Activity> all) {
    Map<String, List<Activity>> latest = new TreeMap<>();
    List<List<Activity>> series = new ArrayList<>();
    for (Activity each : all) {
      String question = each.machine() + signature(List.of(each.first()), false);
      List<Activity> same = latest.get(question);
      if (same == null
          || !signature(same.getLast().actions, true).equals(signature(each.actions, true))) {
        each.endsPoll = same != null && same.size() >= POLLS_MIN;
        same = new ArrayList<>();
        series.add(same);
        latest.put(question, same);
      }
      same.add(each);
    }
    series.stream()
        .filter(same -> same.size() >= POLLS_MIN)
        .forEach(same -> same.forEach(each -> each.repeats = same));
  }

  /// Output is compared without its timestamps.
  private static List<String> signature(List<Span> actions, boolean withResults) {
    return actions.stream()
        .map(
            each ->
                each.kind() == Kind.OUTPUT
                    ? each.text().replaceAll("\\d+:\\d\\d:[\\d.,]+", "")
                    : each.text()
                        + each.arguments()
                        + each.line()
                        + (withResults ? each.result() + each.returned() : ""))
        .toList();
  }

  Span first() {
    return (actions.isEmpty() ? spans : actions).getFirst();
  }

  String machine() {
    return first().caller().lane().machine();
  }

  Span.Time start() {
    return spans.getFirst().start();
  }

  Span.Time end() {
    return end;
  }

  boolean overlaps(Activity other) {
    return start().isBefore(other.end) && other.start().isBefore(end);
  }

  boolean involves(String machine) {
    return actions.stream()
        .anyMatch(
            each ->
                each.lane().machine().equals(machine)
                    || each.caller().lane().machine().equals(machine));
  }

  boolean hasTrouble() {
    return actions.stream().anyMatch(each -> each.hasFailed() || each.isOpen());
  }

  /// Whether it consists only of what a library logs or stores on its own.
  boolean isInternal() {
    return actions.stream()
        .allMatch(
            each ->
                each.line() == null && (each.kind() == Kind.OUTPUT || each.kind() == Kind.FILE));
  }
}
