package dev.dcore.sim.explain.story;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.internal.membership.swim.SwimTrace;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.monitoring.TraceEvent.Level;
import dev.dcore.sim.explain.cause.Phrases;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.spans.Span;
import dev.dcore.sim.explain.spans.Span.Kind;
import dev.dcore.sim.explain.spans.Words;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.DiskActivity;
import dev.dcore.sim.monitoring.events.RunEnded;
import dev.dcore.sim.monitoring.events.Traffic;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.sockets.HttpMessage;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Collects the recent events of a simulated run, and selects those that a failure report prints.
/// The categories are faults, membership and leadership changes, application failures, and *the
/// user's lines*. The user's lines are the output of the program under test, or the trace events of
/// the protocol under test. Nodes are shown by name.
public final class Story implements Observer {
  /// Events from these packages come from dcore itself, and not from the user's code.
  private static final List<String> DCORE_PACKAGES =
      List.of("dev.dcore.kernel.", "dev.dcore.sim.machines.");

  /// The number of recent lines that are shown of each category.
  private static final int EVENTS_KEPT = 12;

  /// The number of recent thread preemptions that are shown. A few suffice, because a minimized run
  /// has only those that cause the failure.
  private static final int PREEMPTIONS_KEPT = 5;

  /// The number of the user's lines that are kept for excerpts: about 2 MB.
  private static final int USER_LINES_KEPT = 10_000;

  /// How many of the user's lines are included before each fault, to show what the affected node
  /// was doing.
  private static final int LINES_BEFORE_FAULT = 2;

  /// An excerpt includes each node's last lines, up to this many per node. The total is limited to
  /// [#NODES_KEPT] times this number.
  private static final int LINES_PER_NODE = 4;

  private static final int NODES_KEPT = 6;

  /// Matches a number or an id, such as an order id, but not a source line number.
  private static final Pattern NUMBER = Pattern.compile("(?<!\\.java:)\\b\\w*\\d\\w*");

  private static final Pattern HTTP_METHOD = Pattern.compile(HttpMessage.METHOD + " ");

  /// One line of the timeline.
  ///
  /// @param number the line's position in the run
  /// @param node the node that the line concerns; for a fault, the victim
  /// @param message the event's description, without the time and the node
  /// @param text the formatted line, including its time
  private record Line(long number, String node, String message, String text) {}

  private final Simulation simulation;
  private final Deque<Line> events = new ArrayDeque<>();
  private final Deque<Line> userLines = new ArrayDeque<>();
  private final Deque<Line> faults = new ArrayDeque<>();
  private final Deque<Line> failures = new ArrayDeque<>();
  private final Deque<Line> diskFaults = new ArrayDeque<>();
  private final Deque<Line> wakeUps = new ArrayDeque<>();

  /// The recent thread preemptions. They do not consume line numbers, so an omitted preemption is
  /// not reported as a gap in an excerpt.
  private final Deque<Line> preemptions = new ArrayDeque<>();

  private long lineCount;
  private Explanation explanation = Explanation.NONE;

  /// The line that gives the date at the end of a program's run. A protocol has none.
  private @Nullable String dateLine;

  public Story(Simulation simulation) {
    this.simulation = simulation;
  }

  /// Returns the most recent lines, oldest first. Each starts with its time.
  public List<String> lately() {
    return mergeCategories(last(userLines.stream(), EVENTS_KEPT)).stream().map(this::text).toList();
  }

  public Explanation explanation() {
    return explanation;
  }

  /// Whether the explanation replaces the excerpt. It does not if the program has only printed, or
  /// if libraries do most of the talking, since their logs then say more.
  public boolean isExplained() {
    List<Span> requests =
        explanation.spans().stream().filter(each -> each.kind() == Kind.REQUEST).toList();
    long opaque =
        requests.stream()
            .filter(each -> each.line() == null && !HTTP_METHOD.matcher(each.text()).lookingAt())
            .count();
    return 2 * opaque <= requests.size()
        && explanation.rows().stream()
            .map(row -> row.span().kind())
            .anyMatch(kind -> kind != Kind.OUTPUT && kind != Kind.FAULT && kind != Kind.PROCESS);
  }

  /// Returns the best short account of a failure: the clues, and then the explanation's rows or
  /// else the excerpt.
  public List<String> account(String failureMessage) {
    List<String> lines = new ArrayList<>(Phrases.clues(explanation));
    lines.addAll(isExplained() ? Phrases.rows(explanation) : excerpt(failureMessage));
    if (isExplained()) {
      Stream.ofNullable(dateLine).forEach(lines::add);
      lines.add(Phrases.KEY);
    }
    return lines;
  }

  /// Like [#excerpt(String, int)], with the default number of the user's lines.
  public List<String> excerpt(String failureMessage) {
    return excerpt(failureMessage, 0);
  }

  /// Like [#lately], but adds earlier lines that may explain a failure:
  ///
  /// - a node's last lines before a fault or an application failure;
  /// - each node's last lines and last error;
  /// - lines that mention a number or id from the failure message;
  /// - the last preemptions, and the simulated date.
  ///
  /// A line that starts with `…` instead of a time marks each gap.
  ///
  /// @param failureMessage the failure message; empty if the run passed
  /// @param minUserLines the minimum number of the user's most recent lines to include
  public List<String> excerpt(String failureMessage, int minUserLines) {
    List<Line> relevant =
        failureMessage.isEmpty() ? List.copyOf(userLines) : withShortStackTraces();
    List<Line> selected = new ArrayList<>(last(userLines.stream(), minUserLines));
    selected.addAll(last(relevant.stream(), EVENTS_KEPT));
    if (!failureMessage.isEmpty()) {
      Stream.concat(faults.stream(), failures.stream())
          .forEach(each -> selected.addAll(before(each, relevant)));
      selected.addAll(mentioning(numbers(failureMessage), relevant));
      selected.addAll(lastPerNode(List.copyOf(diskFaults), LINES_PER_NODE));
      selected.addAll(lastPerNode(relevant, LINES_PER_NODE));
      selected.addAll(lastPerNode(relevant.stream().filter(Story::isError).toList(), 1));
    }
    List<String> lines = new ArrayList<>();
    Deque<Line> remainingPreemptions =
        new ArrayDeque<>(failureMessage.isEmpty() ? List.of() : preemptions);
    long next = 0;
    for (Line line : mergeCategories(selected)) {
      long gap = line.number - next;
      if (gap > 0) {
        lines.add("       … " + gap + (gap == 1 ? " line is" : " lines are") + " left out");
      }
      while (!remainingPreemptions.isEmpty()
          && remainingPreemptions.element().number <= line.number) {
        lines.add(text(remainingPreemptions.remove()));
      }
      lines.add(text(line));
      next = line.number + 1;
    }
    remainingPreemptions.forEach(each -> lines.add(text(each)));
    if (dateLine != null && !failureMessage.isEmpty()) {
      lines.add(dateLine);
    }
    return lines;
  }

  /// Returns the user's lines, keeping only the first frame of each stack trace. Whole stack traces
  /// would fill the excerpt.
  private List<Line> withShortStackTraces() {
    List<Line> lines = new ArrayList<>();
    Set<String> withinTrace = new TreeSet<>();
    for (Line line : userLines) {
      if (!Words.isStackFrame(line.message)) {
        withinTrace.remove(line.node);
        lines.add(line);
      } else if (withinTrace.add(line.node)) {
        lines.add(line);
      }
    }
    return lines;
  }

  /// Returns the last lines of each node, so that a verbose node does not crowd out the others.
  private static List<Line> lastPerNode(List<Line> candidates, int maxLines) {
    Map<String, Integer> counts = new TreeMap<>();
    List<Line> lines = new ArrayList<>();
    for (Line line : candidates.reversed()) {
      if (lines.size() < maxLines * NODES_KEPT
          && counts.merge(line.node, 1, Integer::sum) <= maxLines) {
        lines.add(line);
      }
    }
    return lines;
  }

  private static boolean isError(Line line) {
    return Words.isError(line.message);
  }

  /// Returns the affected node's last lines before a fault or failure. A network fault affects all
  /// nodes.
  private List<Line> before(Line fault, List<Line> candidates) {
    boolean affectsAllNodes =
        simulation.processes().stream().noneMatch(each -> each.name().equals(fault.node));
    return last(
        candidates.stream()
            .filter(
                each ->
                    each.number < fault.number
                        && (affectsAllNodes || each.node.equals(fault.node))),
        LINES_BEFORE_FAULT);
  }

  private static List<Line> mentioning(List<String> numbers, List<Line> candidates) {
    return last(
        candidates.stream().filter(each -> !Collections.disjoint(numbers(each.message), numbers)),
        EVENTS_KEPT);
  }

  private static List<String> numbers(String text) {
    return NUMBER.matcher(text).results().map(MatchResult::group).toList();
  }

  private static List<Line> last(Stream<Line> lines, int maxLines) {
    List<Line> all = lines.toList();
    return all.subList(Math.max(0, all.size() - maxLines), all.size());
  }

  /// Merges the given selection of the user's lines with all other categories, in order and without
  /// duplicates.
  private Collection<Line> mergeCategories(List<Line> selected) {
    Collection<Line> lines = new TreeSet<>(Comparator.comparingLong(Line::number));
    List.of(faults, failures, wakeUps, events, selected).forEach(lines::addAll);
    lines.addAll(last(diskFaults.stream(), EVENTS_KEPT));
    return lines;
  }

  private String text(Line line) {
    return simulation.named(line.text);
  }

  /// Formats the error message of a failed run.
  public static String report(
      long seed, long nanos, String failureMessage, List<String> recentLines) {
    String when = String.format(Locale.ROOT, "seed %d, %.3f s: ", seed, nanos / 1e9);
    return when
        + failureMessage
        + (recentLines.isEmpty() ? "" : "\n  before that:\n" + String.join("\n", recentLines));
  }

  @Override
  public void printed(String line) {
    append(userLines, USER_LINES_KEPT, "main", new Remark(line).name());
  }

  @Override
  public void noted(TraceEvent event) {
    if (event instanceof Explanation ofRun) {
      explanation = ofRun;
    } else if (event instanceof RunEnded end) {
      dateLine =
          simulation.line("simulated date:", end.date().truncatedTo(ChronoUnit.MILLIS).toString());
    }
  }

  private void addEvent(String node, String message) {
    append(events, EVENTS_KEPT, node, message);
  }

  /// Records a membership event. Consecutive equal reports from several nodes share one line.
  private void addMemberEvent(String member, String message, String reporter) {
    Line last = events.peekLast();
    String end = " " + member + " " + message + " by ";
    if (last != null && last.text.contains(end)) {
      events.removeLast();
      events.add(new Line(last.number, last.node, last.message, last.text + ", " + reporter));
    } else {
      addEvent(member, message + " by " + reporter);
    }
  }

  private void append(Deque<Line> lines, int maxLines, String node, String message) {
    append(lines, maxLines, new Line(lineCount++, node, message, simulation.line(node, message)));
  }

  private static void append(Deque<Line> lines, int maxLines, Line line) {
    lines.add(line);
    if (lines.size() > maxLines) {
      lines.remove();
    }
  }

  @Override
  public void started(SimProcess process) {
    if (simulation.queue().nowNanos() > 0) {
      addEvent(process.name(), "starts");
    }
  }

  @Override
  public void stopped(SimProcess process) {
    addEvent(process.name(), "stops");
  }

  @Override
  public void struckAgain(Fault fault) {
    struck(fault);
  }

  @Override
  public void struck(Fault fault) {
    String message = fault.toString();
    append(
        faults,
        EVENTS_KEPT,
        new Line(lineCount++, fault.victim(), message, simulation.line("fault:", message)));
  }

  @Override
  public void preempted(@Nullable SimProcess process, String description) {
    String node = process == null ? "main" : process.name();
    append(
        preemptions,
        PREEMPTIONS_KEPT,
        new Line(lineCount, node, description, simulation.line(node, description)));
  }

  @Override
  public void wokeSpuriously(@Nullable SimProcess process, String description) {
    append(wakeUps, PREEMPTIONS_KEPT, process == null ? "main" : process.name(), description);
  }

  private String describe(Traffic packet, SimProcess process) {
    boolean sends = packet.from() == process.index() && packet.to() != process.index();
    int index = sends ? packet.to() : packet.from();
    String peer = index < 0 ? "main" : simulation.processes().get(index).name();
    if (packet.lost()) {
      return (sends ? "cannot deliver %s to %s" : "misses %s from %s")
          .formatted(packet.name(), peer);
    }
    return (sends ? "sends %s to %s" : "gets %s from %s").formatted(packet.name(), peer);
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    String node = process.name();
    switch (event) {
      case SwimTrace.ViewChanged(String member, String kind, long _, String _) -> {
        switch (kind) {
          case "suspected" -> addMemberEvent(member, "is suspected", node);
          case "died" -> addMemberEvent(member, "is declared dead", node);
          case "left" -> addMemberEvent(member, "is seen to leave", node);
          case "refuted", "revived", "restarted" ->
              addMemberEvent(member, "is seen alive again", node);
          default -> {}
        }
      }
      case RaftTrace.RoleChanged(Role role, long term, NodeId _) ->
          addEvent(node, "is " + role.label() + " in term " + term);
      case ApplicationFailure(String description) ->
          append(failures, EVENTS_KEPT, node, description);
      case DiskActivity(String description, Level level) when level == Level.WARNING ->
          append(diskFaults, USER_LINES_KEPT, node, description);
      case Traffic packet -> {
        if (packet.level() == Level.NOTABLE) {
          append(userLines, USER_LINES_KEPT, node, describe(packet, process));
        }
      }
      default -> {
        String type = event.getClass().getName();
        boolean isUserLine =
            event instanceof Remark || DCORE_PACKAGES.stream().noneMatch(type::startsWith);
        Level minLevel = isUserLine ? Level.NOTABLE : Level.WARNING;
        if (event.level().compareTo(minLevel) >= 0) {
          append(
              isUserLine ? userLines : events,
              isUserLine ? USER_LINES_KEPT : EVENTS_KEPT,
              node,
              TraceText.of(event));
        }
      }
    }
  }
}
