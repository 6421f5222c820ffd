package dev.dcore.sim.picture;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.internal.base.tracing.Remark;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.sim.explain.spans.Explanation;
import dev.dcore.sim.explain.state.ServicesOfNodes;
import dev.dcore.sim.explain.state.StateLog;
import dev.dcore.sim.monitoring.events.ApplicationFailure;
import dev.dcore.sim.monitoring.events.DiskActivity;
import dev.dcore.sim.monitoring.events.Traffic;
import dev.dcore.sim.picture.Moment.Kind;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.transport.NetworkTap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records the events, messages, faults and violations of a simulated run as [Moment]s, which
/// [RunPage] and [RunText] render.
@Internal
public final class Recording implements Observer, NetworkTap {
  /// Maximum number of messages and detail events to keep, about 200 MB. The oldest are dropped
  /// first, which happens only in long runs of large clusters.
  private static final int FREQUENT_MAX = 1_000_000;

  /// The number of most recent thread preemptions that are shown as notable events. Earlier
  /// preemptions are shown as details.
  private static final int PREEMPTIONS_NOTABLE = 12;

  private static final String KERNEL = "dev.dcore.kernel.";
  private static final Pattern PROTOCOL_SUFFIX = Pattern.compile("(Trace|Messages?)$");

  /// Matches the time at the start of a checker's message.
  private static final Pattern TIME = Pattern.compile("^(?:at )?(\\d+\\.\\d+) s:? ");

  /// Matches the last line of a linearizability violation, which names the offending operation.
  private static final Pattern OPERATION = Pattern.compile("(\\d+\\.\\d+) client .*\\s*$");

  /// The timeline groups entries by protocol name, such as `Raft`. A program's output, application
  /// failures and log messages belong to no protocol, so they are grouped under this name.
  private static final String OUTPUT = "Output";

  private static final String STOPPED = "is down";

  /// The temporary node index of a program's `main` method, which gets the timeline's last row.
  /// [#moments] replaces it with the real index, once the number of nodes is known.
  private static final int MAIN = -2;

  private final Simulation simulation;
  private final FrameReader frames = new FrameReader();
  private final Set<String> userProtocols = new TreeSet<>();
  private final Map<Integer, Moment> openDowntimes = new TreeMap<>();
  private final Map<Integer, Moment> openLeaderships = new TreeMap<>();

  /// Infrequent entries, such as faults, which are never dropped.
  private final List<Moment> rare = new ArrayList<>();

  private final Deque<Moment> frequent = new ArrayDeque<>();
  private final Deque<Moment> preemptions = new ArrayDeque<>();
  private Explanation explanation = Explanation.NONE;
  private @Nullable StateRecorder states;
  private long dropped;
  private boolean showMainRow;

  private Recording(Simulation simulation) {
    this.simulation = simulation;
  }

  /// Starts recording a simulation.
  public static Recording of(Simulation simulation) {
    Recording recording = new Recording(simulation);
    simulation.observe(Observer.both(simulation.observer(), recording));
    simulation.network().tap(NetworkTap.both(simulation.network().tap(), recording));
    return recording;
  }

  /// Records a violation that a checker has found.
  ///
  /// @param violation the checker's message. If it contains a timestamp, the violation appears at
  ///   that time in the timeline, and otherwise at the current time
  public void broken(String violation) {
    Matcher time = TIME.matcher(violation);
    String text = time.replaceFirst("");
    Matcher operation = OPERATION.matcher(violation);
    long nanos = operation.find() ? nanos(operation) : time.reset().find() ? nanos(time) : now();
    add(Kind.BROKEN, Moment.NO_NODE, Moment.NO_NODE, nanos, nanos, "", text);
  }

  private static long nanos(Matcher time) {
    return Math.round(Double.parseDouble(time.group(1)) * 1e9);
  }

  /// Returns everything recorded so far, sorted by start time.
  List<Moment> moments() {
    List<Moment> moments = new ArrayList<>(rare);
    moments.addAll(preemptions);
    // Add the downtime of nodes that are still down. A program closes all its nodes when it ends,
    // which is not an outage, so skip the nodes that were closed at this very instant.
    openDowntimes.values().stream()
        .filter(each -> each.fromNanos() < now() || each.fromNanos() == 0)
        .forEach(each -> moments.add(each.until(now())));
    Map<Integer, List<Moment>> downtimes = new TreeMap<>();
    moments.stream()
        .filter(each -> each.kind() == Kind.DOWN)
        .forEach(each -> downtimes.computeIfAbsent(each.node(), _ -> new ArrayList<>()).add(each));
    frequent.forEach(
        each ->
            moments.add(
                arrivesDuring(each, downtimes.getOrDefault(each.peer(), List.of()))
                    ? each.lost()
                    : each));
    openLeaderships.values().forEach(each -> moments.add(each.until(now())));
    moments.sort(Comparator.comparingLong(Moment::fromNanos).thenComparing(Moment::kind));
    moments.replaceAll(each -> each.withText(simulation.named(each.text())));
    moments.replaceAll(each -> each.renumbered(MAIN, simulation.processes().size()));
    return moments;
  }

  /// Whether a message arrives while its receiver is down.
  private static boolean arrivesDuring(Moment message, List<Moment> downtimes) {
    long arrives = message.toNanos();
    return downtimes.stream()
        .anyMatch(each -> each.fromNanos() <= arrives && arrives < each.toNanos());
  }

  /// Returns the protocol that the timeline page selects initially. This is the protocol of the
  /// user's own services, or the program's output if there are no such services. Returns an empty
  /// string if there are several candidates or none.
  String initialProtocol() {
    if (userProtocols.isEmpty() && rare.stream().anyMatch(each -> each.protocol().equals(OUTPUT))) {
      return OUTPUT;
    }
    return userProtocols.size() == 1 ? userProtocols.iterator().next() : "";
  }

  /// Whether a message belongs to one of the user's services.
  boolean isUserMessage(Moment message) {
    return userProtocols.contains(message.protocol());
  }

  /// Returns the number of messages and details that were dropped to limit memory.
  long dropped() {
    return dropped;
  }

  /// Returns the labels of the timeline's rows, in index order.
  List<String> nodes() {
    Stream<String> nodes = simulation.processes().stream().map(SimProcess::name);
    return (showMainRow ? Stream.concat(nodes, Stream.of("main")) : nodes).toList();
  }

  /// Returns a program's spans, and the cause of its failure.
  Explanation explanation() {
    return explanation;
  }

  @Override
  public void noted(TraceEvent event) {
    if (event instanceof Explanation ofRun) {
      explanation = ofRun;
    } else if (event instanceof ServicesOfNodes services) {
      states = new StateRecorder(simulation, frames, services.lookup());
    }
  }

  /// Returns how the fields of a protocol's services changed. It is empty for a program.
  StateLog states() {
    return states == null ? new StateLog(simulation::named) : states.log();
  }

  /// Returns the fields of a protocol's services, by node.
  public Map<String, Map<String, String>> state() {
    return states().state();
  }

  long now() {
    return simulation.queue().nowNanos();
  }

  private void add(
      Kind kind, int node, int peer, long from, long to, String protocol, String text) {
    add(new Moment(kind, node, peer, from, to, protocol, text));
  }

  private void add(Moment moment) {
    if (!moment.kind().isFrequent()) {
      rare.add(moment);
      return;
    }
    frequent.add(moment);
    if (frequent.size() > FREQUENT_MAX) {
      frequent.remove();
      dropped++;
    }
  }

  private void note(Kind kind, SimProcess process, String protocol, String text) {
    StateRecorder.Effect effect = states == null ? null : states.effectOfEvent();
    add(new Moment(kind, process.index(), Moment.NO_NODE, now(), now(), protocol, text, effect));
  }

  @Override
  public void started(SimProcess process) {
    Moment downtime = openDowntimes.remove(process.index());
    rare.add((downtime == null ? down(process, 0) : downtime).until(now()));
  }

  @Override
  public void stopped(SimProcess process) {
    Moment last = rare.isEmpty() ? null : rare.getLast();
    Moment newDowntime = down(process, now());
    boolean stoppedByFault =
        last != null
            && last.kind() == Kind.FAULT
            && last.node() == newDowntime.node()
            && last.fromNanos() == newDowntime.fromNanos();
    // If a fault has just stopped the node, show the fault and the downtime as one entry.
    openDowntimes.put(
        process.index(),
        stoppedByFault ? newDowntime.withText(rare.removeLast().text()) : newDowntime);
    endLeadership(process);
    if (states != null) {
      states.onStopped(process);
    }
  }

  private static Moment down(SimProcess process, long since) {
    return new Moment(
        Kind.DOWN,
        process.index(),
        Moment.NO_NODE,
        since,
        since,
        "",
        since == 0 ? "has not started" : STOPPED);
  }

  private void endLeadership(SimProcess process) {
    Moment leadership = openLeaderships.remove(process.index());
    if (leadership != null) {
      rare.add(leadership.until(now()));
    }
  }

  @Override
  public void struckAgain(Fault fault) {
    struck(fault);
  }

  /// Records an injected fault.
  @Override
  public void struck(Fault fault) {
    int node = nodes().indexOf(fault.victim());
    String subject = fault.victim() + ' ';
    String description =
        node >= 0 && fault.words().startsWith(subject)
            ? fault.words().substring(subject.length())
            : fault.words();
    add(Kind.FAULT, node, Moment.NO_NODE, now(), now() + fault.nanos(), "", description);
  }

  @Override
  public void preempted(@Nullable SimProcess process, String description) {
    showMainRow |= process == null;
    int node = process == null ? MAIN : process.index();
    preemptions.add(
        new Moment(Kind.NOTABLE, node, Moment.NO_NODE, now(), now(), OUTPUT, description));
    if (preemptions.size() > PREEMPTIONS_NOTABLE) {
      Moment old = preemptions.remove();
      add(Kind.DETAIL, old.node(), old.peer(), old.fromNanos(), old.toNanos(), OUTPUT, old.text());
    }
  }

  /// Registers the message types of a custom service, so that its frames can be decoded.
  @Override
  public void speaks(MessageTable<?> messages) {
    frames.add(messages);
  }

  @Override
  public void printed(String line) {
    showMainRow = true;
    add(Kind.NOTABLE, MAIN, Moment.NO_NODE, now(), now(), OUTPUT, new Remark(line).name());
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof Traffic packet) {
      onPacket(packet);
      return;
    }
    Kind kind =
        switch (event.level()) {
          case STEP, DETAIL -> Kind.DETAIL;
          case NOTABLE -> Kind.NOTABLE;
          case WARNING -> Kind.WARNING;
        };
    boolean isProgramOutput =
        event instanceof Remark
            || event instanceof ApplicationFailure
            || event instanceof DiskActivity;
    note(kind, process, isProgramOutput ? OUTPUT : protocolOf(event), TraceText.of(event));
    if (event instanceof RaftTrace.RoleChanged changed) {
      endLeadership(process);
      if (changed.role() == Role.LEADER) {
        String text = "leads term " + changed.term();
        openLeaderships.put(
            process.index(),
            new Moment(Kind.LEADER, process.index(), Moment.NO_NODE, now(), now(), "Raft", text));
      }
    }
  }

  private void onPacket(Traffic packet) {
    showMainRow |= packet.from() < 0 || packet.to() < 0;
    add(
        packet.lost() ? Kind.LOST : Kind.MESSAGE,
        packet.from() < 0 ? MAIN : packet.from(),
        packet.to() < 0 ? MAIN : packet.to(),
        packet.sentNanos(),
        packet.lost() ? packet.sentNanos() : now(),
        packet.level() == TraceEvent.Level.NOTABLE ? OUTPUT : "Sockets",
        packet.name());
  }

  @Override
  public void datagramPasses(int from, int to, byte[] frame, long arrivesNanos) {
    message(from, to, frame, true, now(), arrivesNanos);
  }

  @Override
  public void streamFramePassed(int from, int to, byte[] frame, long sentNanos, long arrivedNanos) {
    message(from, to, frame, false, sentNanos, arrivedNanos);
  }

  private void message(
      int from, int to, byte[] frame, boolean isDatagram, long sent, long arrives) {
    Object message = frames.read(frame, isDatagram);
    if (message != null && !message.getClass().getName().startsWith(KERNEL)) {
      userProtocols.add(protocolOf(message));
    }
    boolean lost = arrives == LOST;
    add(
        new Moment(
            lost ? Kind.LOST : Kind.MESSAGE,
            from,
            to,
            sent,
            lost ? sent : arrives,
            message == null ? "" : protocolOf(message),
            message == null ? "message" : MessageText.of(message),
            lost || states == null ? null : states.effectOf(to, frame, arrives)));
  }

  /// Returns the protocol of an event or message, such as `Raft` for `RaftTrace.Started` and
  /// `RaftMessage.Voted`.
  private static String protocolOf(Object eventOrMessage) {
    Class<?> outer = eventOrMessage.getClass();
    while (outer.getEnclosingClass() != null) {
      outer = outer.getEnclosingClass();
    }
    return PROTOCOL_SUFFIX.matcher(outer.getSimpleName()).replaceFirst("");
  }
}
