package dev.dcore.sim.explain.cause;

import dev.dcore.sim.explain.spans.Explanation.Clue;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Finds the well-known kinds of trouble in a run. Each method returns all cases, the earliest
/// first.
final class Clues {
  /// How many earlier updates of a table are compared with each update.
  private static final int UPDATES_COMPARED = 50;

  private record Update(Activity activity, Span span, Map<String, String> key, Span.Time commit) {}

  private Clues() {}

  /// Finds the exceptions that ended the user's code and that no future handed out, each once.
  static List<Clue> deaths(List<Span> spans) {
    Map<String, Clue> distinct = new LinkedHashMap<>();
    for (Span each : spans) {
      if (each.kind() == Kind.DEATH && each.hasFailed() && each.line() != null) {
        distinct.putIfAbsent(
            each.line(),
            new Clue("on " + each.lane().machine() + ", " + Phrases.located(each), List.of(each)));
      }
    }
    return List.copyOf(distinct.values());
  }

  /// Finds the changes of files that were not synced when a power loss damaged those files.
  static List<Clue> unsyncedWrites(List<Span> spans) {
    List<Clue> clues = new ArrayList<>();
    for (Span each : spans) {
      Span loss = each.link();
      if (each.kind() == Kind.FILE && loss != null) {
        String text =
            "not synced before the power loss at %s s: %s %s"
                .formatted(
                    Phrases.seconds(loss.start().nanos()),
                    each.lane().machine(),
                    Phrases.located(each));
        clues.add(new Clue(text, List.of(each, loss)));
      }
    }
    return clues;
  }

  static Clue overtaking(Span preemption, Span other, long moreThreads) {
    String text =
        "overtaken: while %s %s, %s %s%s%s"
            .formatted(
                preemption.lane(),
                Phrases.located(preemption),
                other.caller().lane(),
                other.kind() == Kind.STATEMENT ? "runs " : "",
                Phrases.located(other),
                moreThreads == 0
                    ? ""
                    : " (the nearest of " + (moreThreads + 1) + " threads that run)");
    return new Clue(text, List.of(preemption, other));
  }

  /// Finds lost updates: an activity reads a row, another commits a change to it, and the first
  /// then sets the same column to a constant.
  static List<Clue> staleWrites(List<Activity> activities) {
    Map<String, List<Update>> byTable = new TreeMap<>();
    for (Activity activity : activities) {
      for (Span each : activity.actions) {
        Span.Time commit = Sql.commitOf(each);
        if (Sql.is(each, "update") && Sql.writes(each) && commit != null) {
          Update update = new Update(activity, each, Sql.key(each), commit);
          Sql.tables(each).stream()
              .limit(1)
              .forEach(table -> byTable.computeIfAbsent(table, _ -> new ArrayList<>()).add(update));
        }
      }
    }
    List<Clue> clues = new ArrayList<>();
    byTable.forEach(
        (table, updates) -> {
          updates.sort(Comparator.comparingLong(each -> each.commit.order()));
          for (int i = 0; i < updates.size(); i++) {
            Update write = updates.get(i);
            updates.subList(Math.max(0, i - UPDATES_COMPARED), i).reversed().stream()
                .filter(
                    each ->
                        each.key.equals(write.key)
                            && each.span.lane().machine().equals(write.span.lane().machine()))
                .findFirst()
                .filter(each -> !each.activity.equals(write.activity))
                .flatMap(lost -> staleWrite(table, write, lost))
                .ifPresent(clues::add);
          }
        });
    return clues;
  }

  private static Optional<Clue> staleWrite(String table, Update write, Update lost) {
    List<Span> reads =
        write.activity.actions.stream()
            .filter(
                each ->
                    Sql.is(each, "select")
                        && each.id() < write.span.id()
                        && Sql.tables(each).contains(table))
            .filter(each -> Sql.key(each).entrySet().containsAll(write.key.entrySet()))
            .toList();
    if (reads.isEmpty() || !reads.getFirst().end().isBefore(lost.commit)) {
      return Optional.empty();
    }
    Span read = reads.getFirst();
    Map<String, String> columns = Sql.assignments(write.span);
    columns.keySet().retainAll(Words.in(lost.span.text().toLowerCase(Locale.ROOT)).toList());
    columns.keySet().removeAll(write.key.keySet()); // A compare-and-set is not stale.
    Span reread = reads.getLast();
    if (lost.commit.isBefore(reread.end())) {
      // An ORM's merge reads the row again, and then writes the old values back all the same.
      columns
          .values()
          .removeIf(value -> !read.returned().contains(value) || reread.returned().contains(value));
    }
    if (columns.isEmpty()) {
      return Optional.empty();
    }
    String text =
        "stale write: %s reads %s%s%s, then %s commits a change to it%s, and then the first overwrites that with %s%s"
            .formatted(
                requestOf(write.span),
                table,
                write.key.isEmpty() ? "" : " " + pairs(write.key),
                Phrases.inParentheses(read.line()),
                requestOf(lost.span),
                Phrases.inParentheses(lost.span.line()),
                pairs(columns),
                Phrases.inParentheses(write.span.line()));
    return Optional.of(new Clue(text, List.of(write.span, read, lost.span)));
  }

  private static String pairs(Map<String, String> columns) {
    return columns.entrySet().stream().map(Object::toString).collect(Collectors.joining(", "));
  }

  /// Names the request or job for which a span works, without its body, or else its thread.
  static String requestOf(Span span) {
    for (Span each = span; each != null; each = each.parent()) {
      if (each.kind() == Kind.HANDLER || each.kind() == Kind.CALL) {
        return Phrases.of(each).replaceFirst("(/\\S*) \".*", "$1");
      } else if (each.kind() == Kind.ATTEMPT) {
        return each.text().replaceFirst(": .*", "");
      }
    }
    return span.caller().lane().toString();
  }
}
