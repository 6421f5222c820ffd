package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What other activities did during a preemption, on the same machine or in a database.
///
/// @param spans in the order of their starts
record Overtakers(Span preemption, List<Span> spans, Map<Span, Activity> activityOf) {
  /// One entry of a list such as `Till.java:5, 6`.
  private static final Pattern LINE = Pattern.compile("(?:([^\\s:]+):)?(\\d{1,9})");

  /// @param all all spans of the run, in the order of their starts
  static Overtakers of(Span preemption, List<Span> all, Map<Span, Activity> activityOf) {
    List<Span> spans =
        all.subList(Collections.binarySearch(all, preemption) + 1, all.size()).stream()
            .takeWhile(each -> each.start().isBefore(preemption.end()))
            .filter(each -> each.kind() != Kind.PREEMPTION && activityOf.containsKey(each))
            .filter(each -> !each.caller().lane().equals(preemption.lane()))
            .filter(
                each ->
                    each.kind() == Kind.STATEMENT
                        || each.lane().machine().equals(preemption.lane().machine()))
            .toList();
    return new Overtakers(preemption, spans, activityOf);
  }

  /// Returns the change that most likely concerns the preempted thread: one of a table that it
  /// uses, or else the code nearest to its line.
  Optional<Span> nearest() {
    return changes().stream().min(Comparator.comparingInt(this::distance));
  }

  /// Names the nearest change, and counts the other threads, since one of them may be the culprit.
  Optional<Clue> clue() {
    long others = changes().stream().map(each -> each.caller().lane()).distinct().count() - 1;
    return nearest().map(each -> Clues.overtaking(preemption, each, others));
  }

  private List<Span> changes() {
    return spans.stream().filter(each -> each.kind() == Kind.STEPS || Sql.writes(each)).toList();
  }

  private int distance(Span change) {
    if (change.kind() == Kind.STATEMENT) {
      Activity preempted = activityOf.get(preemption);
      return preempted != null && !Collections.disjoint(preempted.resources, Sql.tables(change))
          ? -1
          : Integer.MAX_VALUE;
    }
    int distance = Integer.MAX_VALUE;
    Matcher own = LINE.matcher(String.valueOf(preemption.line()));
    if (own.lookingAt()) {
      String file = "";
      for (Matcher line = LINE.matcher(change.text()); line.find(); ) {
        file = line.group(1) == null ? file : line.group(1);
        if (file.equals(own.group(1))) {
          int apart = Integer.parseInt(line.group(2)) - Integer.parseInt(own.group(2));
          distance = Math.min(distance, Math.abs(apart));
        }
      }
    }
    return distance;
  }
}
