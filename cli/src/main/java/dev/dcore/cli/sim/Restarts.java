package dev.dcore.cli.sim;

import dev.dcore.cli.command.Output;
import dev.dcore.node.admin.JsonObject;
import java.util.List;
import java.util.SortedSet;

/// The applications, processes, threads or outside calls that one kind of error has ended. They
/// fail no run, but a program whose application never works can pass its checks.
///
/// @param why the first of these failures, in words
/// @param seeds of the runs that had one
record Restarts(String why, long times, SortedSet<Long> seeds) {
  /// Reasons in the text; `--json` has all.
  private static final int REASONS_SHOWN = 5;

  /// Returns the sum, which takes over the seeds of this one.
  Restarts absorb(Restarts other) {
    String first = seeds.first() <= other.seeds.first() ? why : other.why;
    seeds.addAll(other.seeds);
    return new Restarts(first, times + other.times, seeds);
  }

  /// A line for each reason; empty when no application failed.
  static String text(List<Restarts> all, long runs) {
    StringBuilder text = new StringBuilder();
    for (Restarts each : all.subList(0, Math.min(REASONS_SHOWN, all.size()))) {
      text.append("  ").append(Output.count(each.times, "error"));
      if (runs > 1) {
        text.append(" in ").append(Output.count(each.seeds.size(), "run"));
        text.append(", first with seed ").append(each.seeds.getFirst());
      }
      text.append(": ").append(each.why).append('\n');
    }
    if (all.size() > REASONS_SHOWN) {
      text.append("  and errors for ")
          .append(Output.count(all.size() - REASONS_SHOWN, "other reason"))
          .append(", which --json lists\n");
    }
    return text.toString();
  }

  JsonObject json() {
    return new JsonObject().with("why", why).with("times", times).with("seeds", List.copyOf(seeds));
  }
}
