package dev.dcore.sim.story;

import dev.dcore.kernel.cluster.swim.SwimTrace;
import dev.dcore.kernel.consensus.RaftTrace;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.monitoring.Remark;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.kernel.monitoring.TraceText;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The last events of a run, for the author of a protocol: faults, what nodes think of each other,
/// and the protocol's own trace events. Nodes are called by their names.
public final class Story implements Observer {
  /// The packages of the events that are not the author's own.
  private static final List<String> PRODUCT =
      List.of("dev.dcore.kernel.", "dev.dcore.sim.machines.");

  private static final int EVENTS_KEPT = 12;

  /// @param number in the order of the run
  private record Line(long number, String text) {}

  private final Simulation simulation;
  private final Deque<Line> events = new ArrayDeque<>();
  private final Deque<Line> ownEvents = new ArrayDeque<>();
  private final Deque<Line> faults = new ArrayDeque<>();
  private long told;

  public Story(Simulation simulation) {
    this.simulation = simulation;
  }

  /// The last lines, oldest first.
  public List<String> lately() {
    return Stream.of(faults, events, ownEvents)
        .flatMap(Deque::stream)
        .sorted(Comparator.comparingLong(Line::number))
        .map(line -> simulation.named(line.text))
        .toList();
  }

  /// The message of a failed run.
  public static String report(long seed, long nanos, String why, List<String> lately) {
    String when = String.format(Locale.ROOT, "seed %d, %.3f s: ", seed, nanos / 1e9);
    return when + why + (lately.isEmpty() ? "" : "\n  before that:\n" + String.join("\n", lately));
  }

  @Override
  public void printed(String line) {
    keep(ownEvents, EVENTS_KEPT, "main", new Remark(line).name());
  }

  private void tell(String node, String what) {
    keep(events, EVENTS_KEPT, node, what);
  }

  /// What several nodes say of one member, one after another, is one line.
  private void tellOf(String member, String what, String by) {
    Line last = events.peekLast();
    String end = " " + member + " " + what + " by ";
    if (last != null && last.text.contains(end)) {
      events.removeLast();
      events.add(new Line(last.number, last.text + ", " + by));
    } else {
      tell(member, what + " by " + by);
    }
  }

  private void keep(Deque<Line> lines, int most, String node, String what) {
    lines.add(new Line(told++, simulation.line(node, what)));
    if (lines.size() > most) {
      lines.remove();
    }
  }

  @Override
  public void started(SimProcess process) {
    if (simulation.queue().nowNanos() > 0) {
      tell(process.name(), "starts");
    }
  }

  @Override
  public void stopped(SimProcess process) {
    tell(process.name(), "stops");
  }

  @Override
  public void struck(Fault fault) {
    keep(faults, EVENTS_KEPT, "fault:", fault.toString());
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    String node = process.name();
    switch (event) {
      case SwimTrace.ViewChanged(String member, String kind, long _, String _) -> {
        switch (kind) {
          case "suspected" -> tellOf(member, "is suspected", node);
          case "died" -> tellOf(member, "is declared dead", node);
          case "left" -> tellOf(member, "is seen to leave", node);
          case "refuted", "revived", "restarted" -> tellOf(member, "is heard again", node);
          default -> {}
        }
      }
      case RaftTrace.RoleChanged(Role role, long term, NodeId _) ->
          tell(node, "is " + role.label() + " in term " + term);
      default -> {
        String type = event.getClass().getName();
        boolean own = event instanceof Remark || PRODUCT.stream().noneMatch(type::startsWith);
        Level least = own ? Level.NOTABLE : Level.WARNING;
        if (event.level().compareTo(least) >= 0) {
          keep(own ? ownEvents : events, EVENTS_KEPT, node, TraceText.of(event));
        }
      }
    }
  }
}
