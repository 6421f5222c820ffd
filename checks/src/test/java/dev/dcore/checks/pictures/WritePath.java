package dev.dcore.checks.pictures;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Draws the timeline of a write to scale, from the simulator trace in `sim/paths/put.txt`.
final class WritePath {
  private static final Pattern LINE = Pattern.compile("(?m)^ *([\\d.]+) ms (\\w+) +(.*)$");
  private static final int LEFT = 172;
  private static final int RIGHT = 740;
  private static final int CALLER = 40;
  private static final int HALF_BAR = 13;

  private static final List<String> STEPS =
      List.of(
          "Any node accepts the write and forwards it to the leader.",
          "The leader sends the entry to the followers while its own disk syncs it.",
          "A follower acknowledges the entry once it is on its disk.",
          "A majority has the entry on disk, so it is committed. The leader applies it.",
          "The caller gets the result without waiting for the slowest disk.");

  private record Event(double millis, String node, String what) {}

  private final Svg svg = new Svg("The path of a write through three voters", 486);
  private final List<Event> trace;

  /// The lanes from top to bottom: the node that receives the call, the leader, the other follower.
  private final List<String> nodes;

  private WritePath(String text) {
    trace =
        LINE.matcher(text)
            .results()
            .map(line -> new Event(Double.parseDouble(line.group(1)), line.group(2), line.group(3)))
            .toList();
    nodes = trace.stream().map(Event::node).distinct().toList();
  }

  static String draw(String trace) {
    return new WritePath(trace).draw();
  }

  private String draw() {
    lane(CALLER, "caller", "");
    for (String node : nodes) {
      lane(y(node), node.equals(leader()) ? "leader" : "follower", node);
      disk(node);
    }
    messages();
    svg.text("soft small end", 776, 306, "time →");
    for (int i = 0; i < STEPS.size(); i++) {
      badge(i + 1, 36, 342 + 28 * i);
      svg.text("", 58, 342 + 28 * i, STEPS.get(i));
    }
    return svg.toString();
  }

  private void lane(int y, String role, String node) {
    svg.line("rule", LEFT - 42, y, 776, y);
    svg.text(role.equals("leader") ? "bold info" : "bold", 24, y, role);
    if (!node.isEmpty()) {
      svg.text("soft", 96, y, node);
    }
  }

  /// A sync that is still in progress at the end is dashed.
  private void disk(String node) {
    int from = x(event(node, "Sync -> Disk.sync"));
    Optional<Event> durable = find(node, "* raft-durable");
    int to = durable.map(this::x).orElse(RIGHT - 20);
    String style = durable.isPresent() ? "up" : "soft dashed";
    String words =
        durable.isPresent() ? "write and sync the log" : "a slower disk is still syncing";
    svg.box(style, from, y(node) - HALF_BAR, to - from, 2 * HALF_BAR);
    svg.text("middle small", (from + to) / 2, y(node), words);
  }

  private void messages() {
    String called = nodes.getFirst();
    Event submitted = event(called, "Submit");
    Event proposed = event(leader(), "Propose");
    svg.line("arrow", LEFT - 24, CALLER, x(submitted), y(called) - 2);
    svg.text("small", LEFT - 2, CALLER + 32, "put");
    arrow(submitted, 0, proposed, -HALF_BAR);
    badge(1, x(submitted) + 8, y(called) + 44);

    Event sent = event(leader(), "Append -> Transport");
    arrow(sent, -HALF_BAR, event(called, "Received Append =>"), HALF_BAR);
    arrow(sent, HALF_BAR, event(nodes.getLast(), "Received Append =>"), -HALF_BAR);
    step(2, x(sent) + 40, y(called) + 40, "append");
    step(2, x(sent) + 64, y(leader()) + 38, "append");

    Event acknowledged = event(nodes.getLast(), "Appended -> Transport");
    Event heard = event(leader(), "Received Appended");
    arrow(acknowledged, -HALF_BAR, heard, HALF_BAR);
    step(3, x(heard) - 4, y(leader()) + 46, "acknowledge");

    Event committed = event(leader(), "* raft-committed");
    Event completed = event(called, "Completed");
    arrow(event(leader(), "Written -> Transport"), 0, completed, 2);
    badge(4, x(committed), y(leader()));
    svg.text("small", x(committed) + 15, y(leader()) + 12, "commit");
    svg.line("arrow", x(completed), y(called), x(completed) + 24, CALLER + 2);
    badge(5, x(completed) - 10, CALLER + 32);
    svg.text("small end", x(completed) - 26, CALLER + 32, "result");
  }

  private void arrow(Event from, int fromOffset, Event to, int toOffset) {
    svg.line("arrow", x(from), y(from.node()) + fromOffset, x(to), y(to.node()) + toOffset);
  }

  private void step(int number, int x, int y, String words) {
    badge(number, x, y);
    svg.text("small", x + 16, y, words);
  }

  private void badge(int number, int x, int y) {
    svg.dot("info", x, y, 11);
    svg.text("inverse middle bold small", x, y, String.valueOf(number));
  }

  private String leader() {
    return nodes.get(1);
  }

  private int x(Event event) {
    return LEFT + (int) Math.round((RIGHT - LEFT) * event.millis() / trace.getLast().millis());
  }

  private int y(String node) {
    return CALLER + 72 + 82 * nodes.indexOf(node);
  }

  private Event event(String node, String beginning) {
    return find(node, beginning)
        .orElseThrow(
            () -> new AssertionError(node + " has no `" + beginning + "`: adapt the diagram"));
  }

  private Optional<Event> find(String node, String beginning) {
    return trace.stream()
        .filter(event -> event.node().equals(node) && event.what().startsWith(beginning))
        .findFirst();
  }
}
