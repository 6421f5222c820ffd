package dev.dcore.sim.picture;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.explain.state.StateLog;
import dev.dcore.sim.picture.Moment.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Summarizes a recorded run as text: its faults, leaders, warnings and violations, and all notable
/// events shortly before the first violation.
@Internal
public final class RunText {
  private static final int LINES_MAX = 100;
  private static final int CHANGES_LISTED = 3;
  private static final long LEAD_UP_NANOS = Duration.ofSeconds(1).toNanos();

  private RunText() {}

  /// Returns the summary's lines, or none if nothing happened after the start.
  public static List<String> of(Recording recording) {
    List<Moment> all = recording.moments();
    long violationNanos =
        all.stream()
            .filter(each -> each.kind() == Kind.BROKEN)
            .mapToLong(Moment::fromNanos)
            .min()
            .orElse(Long.MAX_VALUE);
    List<Moment> shown = all.stream().filter(each -> isShown(each, violationNanos)).toList();
    // If there are too many lines, keep those that lead up to the first violation.
    int end = (int) shown.stream().filter(each -> each.fromNanos() <= violationNanos).count();
    int first = Math.max(0, end - LINES_MAX);
    int last = Math.min(shown.size(), first + LINES_MAX);
    List<String> lines = new ArrayList<>();
    if (first > 0) {
      lines.add("  … " + first + " earlier events");
    }
    for (Moment moment : shown.subList(first, last)) {
      String node = moment.node() < 0 ? "" : recording.nodes().get(moment.node());
      lines.add(line(node, moment));
    }
    if (last < shown.size()) {
      lines.add("  … " + (shown.size() - last) + " later events");
    }
    return lines;
  }

  /// Returns the last `limit` messages between the user's services, each with its send time.
  public static List<String> messages(Recording recording, int limit) {
    List<Moment> all =
        recording.moments().stream()
            .filter(each -> each.kind() == Kind.MESSAGE || each.kind() == Kind.LOST)
            .filter(recording::isUserMessage)
            .toList();
    List<String> nodes = recording.nodes();
    return all.subList(Math.max(0, all.size() - limit), all.size()).stream()
        .map(
            each ->
                String.format(
                    Locale.ROOT,
                    "%8.3f %s -> %s %s%s",
                    each.fromNanos() / 1e9,
                    nodes.get(each.node()),
                    nodes.get(each.peer()),
                    each.text(),
                    each.kind() == Kind.LOST ? ", lost" : ""))
        .toList();
  }

  /// Returns the last changes of a protocol's fields, and all fields, as an indented paragraph.
  public static String state(Recording recording) {
    StateLog states = recording.states();
    List<StateLog.Step> steps =
        states.steps().stream().filter(it -> !phrases(it).isEmpty()).toList();
    StringBuilder text = new StringBuilder(steps.isEmpty() ? "" : "  the last changes:\n");
    for (StateLog.Step step :
        steps.subList(Math.max(0, steps.size() - CHANGES_LISTED), steps.size())) {
      text.append(String.format(Locale.ROOT, "%10.3f %s\n", step.nanos() / 1e9, step.cause()));
      phrases(step).forEach(it -> text.append(it.indent(13)));
    }
    return text + states.text(text.toString());
  }

  private static List<String> phrases(StateLog.Step step) {
    return step.phrases(step.changes().getFirst().node());
  }

  private static boolean isShown(Moment moment, long violationNanos) {
    return switch (moment.kind()) {
      case DETAIL, MESSAGE, LOST -> false;
      case NOTABLE ->
          moment.fromNanos() > violationNanos - LEAD_UP_NANOS
              && moment.fromNanos() <= violationNanos;
      case DOWN -> moment.fromNanos() > 0;
      case WARNING, LEADER, FAULT, BROKEN -> true;
    };
  }

  private static String line(String node, Moment moment) {
    long nanos = moment.toNanos() - moment.fromNanos();
    String durationText = nanos == 0 ? "" : String.format(Locale.ROOT, " for %.1f s", nanos / 1e9);
    String subject = node.isEmpty() ? "" : node + " ";
    String mark = moment.kind() == Kind.BROKEN ? "BROKEN: " : "";
    return String.format(
        Locale.ROOT,
        "%8.3f  %s%s%s%s",
        moment.fromNanos() / 1e9,
        mark,
        subject,
        moment.text(),
        durationText);
  }
}
