package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.base.Plural;
import java.util.List;
import java.util.SortedSet;

/// Counts the occurrences of one kind of error across simulated runs. These are exceptions that
/// terminated an application, a process, a thread or an external call without failing the run. They
/// are reported because a program can pass its checks even though its application keeps crashing
/// and restarting.
///
/// @param why a description of the first such error
/// @param seeds the seeds of the runs in which the error occurred
public record Restarts(String why, long times, SortedSet<Long> seeds) {
  /// How many kinds of error the text shows; `--json` lists all.
  private static final int REASONS_SHOWN = 5;

  /// Merges two counts. The result reuses and modifies this record's set of seeds.
  Restarts merge(Restarts other) {
    String first = seeds.first() <= other.seeds.first() ? why : other.why;
    seeds.addAll(other.seeds);
    return new Restarts(first, times + other.times, seeds);
  }

  /// Formats the errors with one line for each kind. Returns an empty string if there are none.
  static String text(List<Restarts> errors, long runs, Dialect dialect) {
    StringBuilder text = new StringBuilder();
    for (Restarts each : errors.subList(0, Math.min(REASONS_SHOWN, errors.size()))) {
      text.append("  ").append(Plural.of(each.times, "error"));
      if (runs > 1) {
        text.append(" in ").append(Plural.of(each.seeds.size(), "run"));
        text.append(", first with seed ").append(each.seeds.getFirst());
      }
      text.append(": ").append(each.why).append('\n');
    }
    if (errors.size() > REASONS_SHOWN) {
      text.append("  and errors for ")
          .append(Plural.of(errors.size() - REASONS_SHOWN, "other reason"))
          .append(dialect.either(", which --json lists\n", "\n"));
    }
    return text.toString();
  }
}
