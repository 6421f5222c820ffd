package dev.dcore.sim.check.model;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.Effort;
import dev.dcore.sim.check.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The model checker's transition relation: computes which steps are possible in a state, and which
/// states they lead to. Thread-safe.
///
/// A state is an `int[]` ([Layout]) that ends with the messages in flight. Each message is stored
/// as its id shifted left by one, with the low bit set if a crash has broken its connection. A
/// *goal* is a property that must eventually hold. A *group* is a numbered set of interchangeable
/// nodes ([Symmetry]).
///
/// Three reductions shrink the search by omitting steps. If an invariant can be violated, a
/// shortest run that violates it is still found.
///
/// - A step that does nothing except consume a message, a timer or a duplicate is omitted, because
///   it enables nothing new. If there are goals, such deliveries are kept, because a goal can fail
///   when a message arrives too early and is ignored.
/// - Losing a datagram is indistinguishable from never delivering it. So losses are not separate
///   steps. [#finalSteps] applies them all at once, when nothing else can happen.
/// - Partial-order reduction: if two steps of different nodes commute, both orders end in the same
///   state. So the search takes them only in ascending order of their nodes' groups.
///
/// Partial-order reduction loses no state. Consider all shortest runs to a state, and pick the run
/// whose last step is in the highest group. That step could be omitted only if it commuted with a
/// preceding step in an even higher group. But swapping the two would give a shortest run that ends
/// in that higher group, which is a contradiction.
final class Rules {
  /// The value of `lastGroup` if the last step might not commute with others. It disables
  /// partial-order reduction for the next step.
  static final int NO_GROUP = -1;

  final Nodes nodes;
  final Layout layout;
  final Symmetry symmetry;
  final Judge judge;
  final Histories histories;
  final StaleMessages stale;

  private final Subject subject;
  private final Bounds bounds;
  private final Assumptions assumptions;
  private final boolean reductionsEnabled;

  Rules(Subject subject, Bounds bounds, Effort effort, Assumptions assumptions, Nodes nodes) {
    this.subject = subject;
    this.bounds = bounds;
    this.assumptions = assumptions;
    this.reductionsEnabled = effort.independence();
    this.nodes = nodes;
    this.layout = new Layout(bounds.nodes());
    this.symmetry =
        new Symmetry(
            nodes,
            layout,
            (a, b) -> !effort.symmetry() || assumptions.asymmetricPairs().contains(List.of(a, b)));
    this.judge = new Judge(symmetry, layout, effort.memoryBytes());
    this.stale = new StaleMessages(nodes, symmetry, assumptions.neverStaleTypes());
    this.histories = new Histories(subject, nodes);
  }

  long sizeBytes() {
    return nodes.sizeBytes()
        + symmetry.sizeBytes()
        + judge.sizeBytes()
        + histories.sizeBytes()
        + stale.sizeBytes();
  }

  /// Returns all possible sequences of steps that start the nodes, one after another. A sequence
  /// ends early if a node fails to start.
  List<List<Edge>> startupSequences() {
    int[] blank = new int[layout.network()];
    Arrays.setAll(blank, i -> i < bounds.nodes() ? i : 0);
    List<List<Edge>> sequences = new ArrayList<>();
    startRemainingNodes(blank, List.of(), sequences);
    return sequences;
  }

  private void startRemainingNodes(int[] state, List<Edge> run, List<List<Edge>> sequences) {
    if (run.size() == bounds.nodes() || (!run.isEmpty() && run.getLast().failure() != null)) {
      sequences.add(run);
      return;
    }
    List<Edge> starts = new ArrayList<>();
    new Successors(state, NO_GROUP, starts)
        .step(Step.Kind.START, run.size(), Input.START.of(0), -1, 0);
    for (Edge start : starts) {
      startRemainingNodes(
          start.next(), Stream.concat(run.stream(), Stream.of(start)).toList(), sequences);
    }
  }

  /// Adds the steps that a state enables to `edges`.
  ///
  /// @param lastGroup the group of the node whose step first reached the state, or [#NO_GROUP]
  void successors(int[] state, int lastGroup, List<Edge> edges) {
    Successors next = new Successors(state, reductionsEnabled ? lastGroup : NO_GROUP, edges);
    next.addMessageSteps();
    for (int node = 0; node < bounds.nodes(); node++) {
      next.addTimerSteps(node);
      next.addDiskAndClientSteps(node);
      next.addFaultSteps(node);
    }
  }

  /// Returns the step's own failure if it has one, and otherwise the invariant violation in the
  /// resulting state. Returns null if there is neither.
  @Nullable Failure violation(Edge edge) {
    if (edge.failure() != null || assumptions.globalsChange()) {
      return edge.failure();
    }
    Judgement judgement = judge.of(edge.next());
    requireConstant(judgement.globals());
    return judgement.failure();
  }

  /// The search initially assumes that global variables keep their initial state, whose id is 0. If
  /// they have changed, this throws so that the search restarts without that assumption.
  private void requireConstant(int globals) {
    if (globals != 0 && !assumptions.globalsChange()) {
      throw new Refuted(Assumptions::withChangingGlobals);
    }
  }

  /// Checks whether a run can end in this state, in which case the goals must hold here. If it can,
  /// returns the steps that deliver or lose all remaining messages without changing any node.
  /// Returns null if the run cannot end here, or if goals are not checked.
  @Nullable List<Edge> finalSteps(int[] state) {
    boolean clientsDone = subject.clients == null || operations(state) == bounds.operations();
    if (!checksGoals() || !clientsDone) {
      return null;
    }
    for (int node = 0; node < bounds.nodes(); node++) {
      Local local = nodes.local(state[node]);
      Local.Status status = local.status();
      if ((!status.up() && !subject.faults.contains(FaultKind.PERMANENT_CRASH))
          || local.dead() != 0
          || !status.timers().isEmpty()
          || !status.saves().isEmpty()) {
        return null;
      }
    }
    List<Edge> finalSteps = new ArrayList<>();
    int losses = state[layout.losses()];
    for (int messageIndex = layout.network(); messageIndex < state.length; messageIndex++) {
      int messageId = state[messageIndex] >> 1;
      int to = nodes.message(messageId).to();
      if (!nodes.local(state[to]).status().up()) {
        continue; // It never arrives.
      } else if (!reductionsEnabled || nodes.message(messageId).stream()) {
        return null;
      }
      Move.Cause cause =
          new Move.Cause(state[to], Input.RECEIVE.of(messageId), 0, state[layout.globals()]);
      Move idle =
          Stream.of(symmetry.moves(cause)).filter(it -> it.isIdle(cause)).findFirst().orElse(null);
      if (idle != null) {
        finalSteps.add(
            new Edge(Step.Kind.DELIVERY, to, messageId, cause, idle, state, false, null));
      } else if (++losses <= bounds.losses()) {
        finalSteps.add(new Edge(Step.Kind.LOSS, to, messageId, null, null, state, false, null));
      } else {
        return null;
      }
    }
    return finalSteps;
  }

  /// Goals are not checked if clocks are modelled: time can always pass, so no state is final.
  private boolean checksGoals() {
    return !subject.goals.isEmpty() && !assumptions.timed();
  }

  private int operations(int[] state) {
    return histories.operations(state[layout.history()]);
  }

  /// Collects the steps from one state.
  private final class Successors {
    private final int[] state;
    private final int lastGroup;
    private final List<Edge> edges;

    Successors(int[] state, int lastGroup, List<Edge> edges) {
      this.state = state;
      this.lastGroup = lastGroup;
      this.edges = edges;
    }

    void addMessageSteps() {
      int previous = Integer.MIN_VALUE;
      for (int messageIndex = layout.network(); messageIndex < state.length; messageIndex++) {
        int rank = layout.rank(state[messageIndex], nodes);
        // Only the first message of a stream can be delivered, and equal datagrams need one step.
        if (rank == previous) {
          continue;
        }
        previous = rank;
        int messageId = state[messageIndex] >> 1;
        Message message = nodes.message(messageId);
        int to = message.to();
        if (status(to).up()) {
          step(Step.Kind.DELIVERY, to, Input.RECEIVE.of(messageId), messageIndex, time(to));
          if (!message.stream() && state[layout.duplicates()] < bounds.duplicates()) {
            step(Step.Kind.DUPLICATE, to, Input.RECEIVE.of(messageId), messageIndex, time(to));
          }
        }
        boolean broken = (state[messageIndex] & 1) != 0;
        boolean losable =
            (message.stream() || !reductionsEnabled) && state[layout.losses()] < bounds.losses();
        if (broken || losable) {
          int[] next = copy(messageIndex, 0);
          next[layout.losses()] += broken ? 0 : 1;
          add(Step.Kind.LOSS, to, messageId, null, null, next, false);
        }
      }
    }

    void addTimerSteps(int node) {
      List<ModelTimers.Due> timers = status(node).timers();
      for (int index = 0; index < timers.size(); index++) {
        ModelTimers.Due due = timers.get(index);
        if ((due.counted() && state[layout.fired(node)] == bounds.timers())
            || (bounds.time() == Bounds.Time.PUNCTUAL
                && due.deadlineNanos() > firstDeadlineNanos())) {
          continue;
        }
        boolean advances =
            assumptions.timed() && due.deadlineNanos() > nodes.clocks.nanos(time(node));
        int time = advances ? nodes.clocks.time(due.deadlineNanos()) : time(node);
        step(Step.Kind.TIMER, node, Input.FIRE.of(index), -1, time);
      }
    }

    private long firstDeadlineNanos() {
      long first = Long.MAX_VALUE;
      for (int node = 0; node < bounds.nodes(); node++) {
        for (ModelTimers.Due due : status(node).timers()) {
          first = Math.min(first, due.deadlineNanos());
        }
      }
      return first;
    }

    void addDiskAndClientSteps(int node) {
      for (int index : status(node).saves()) {
        step(Step.Kind.SAVE, node, Input.SAVE.of(index), -1, time(node));
      }
      Subject.Clients clients = subject.clients;
      if (clients != null && status(node).up() && operations(state) < bounds.operations()) {
        int waiting = 0;
        for (int each = 0; each < bounds.nodes(); each++) {
          waiting += status(each).operations();
        }
        if (waiting < clients.count()) {
          step(Step.Kind.QUESTION, node, Input.ASK.of(operations(state)), -1, time(node));
        }
      }
    }

    void addFaultSteps(int node) {
      if (!status(node).up()) {
        if (Scope.restarts(subject.faults)) {
          step(
              Step.Kind.RESTART,
              node,
              Input.START.of(0),
              -1,
              timeAfter(node, Clocks.RESTART_NANOS));
        }
      } else if (state[layout.crashes()] < bounds.crashes()) {
        step(Step.Kind.CRASH, node, Input.CRASH.of(0), -1, time(node));
      }
      for (int peer = 0; bounds.suspicions() > 0 && peer < bounds.nodes(); peer++) {
        if ((nodes.local(state[node]).dead() & (1 << peer)) != 0) {
          step(Step.Kind.REVIVAL, node, Input.JUDGE.of(peer), -1, time(node));
        } else if (peer != node
            && status(node).up()
            && state[layout.suspicions()] < bounds.suspicions()) {
          step(Step.Kind.SUSPICION, node, Input.JUDGE.of(peer), -1, time(node));
        }
      }
      // If all nodes share one clock, pausing node 0 covers them all.
      boolean ownClock = node == 0 || bounds.time() == Bounds.Time.FREE;
      if (assumptions.timed() && ownClock && state[layout.pauses()] < bounds.pauses()) {
        int[] next = state.clone();
        next[layout.pauses()]++;
        setTime(next, node, timeAfter(node, Clocks.PAUSE_NANOS));
        add(Step.Kind.PAUSE, node, -1, null, null, next, false);
      }
    }

    /// Gives one input to a node, and adds an edge for each possible outcome.
    ///
    /// @param messageIndex the index of the delivered message in the state array, or -1 if the
    ///   input is not a message
    void step(Step.Kind kind, int node, int input, int messageIndex, int time) {
      int message = messageIndex < 0 ? -1 : state[messageIndex] >> 1;
      boolean mayCommute = mayCommute(kind, node, time);
      // Never omit a delivery whose sender is in the group that took the last step. That step may
      // have sent the message, in which case the two steps cannot be swapped.
      boolean outOfOrder =
          mayCommute
              && symmetry.group(node) < lastGroup
              && (message < 0 || symmetry.group(nodes.message(message).from()) != lastGroup);
      boolean omitIfIdle =
          kind == Step.Kind.DELIVERY
              ? !nodes.message(message).stream() && !checksGoals()
              : kind == Step.Kind.TIMER || kind == Step.Kind.DUPLICATE;
      Move.Cause cause = new Move.Cause(state[node], input, time, state[layout.globals()]);
      for (Move move : symmetry.moves(cause)) {
        Throwable thrown = move.thrown();
        if (thrown != null) {
          Failure failure = new Failure("n" + (node + 1) + " throws " + thrown, thrown);
          edges.add(new Edge(kind, node, message, cause, move, state, false, failure));
          continue;
        }
        requireConstant(move.globals());
        boolean commutes = mayCommute && move.events().isEmpty();
        boolean idle = reductionsEnabled && omitIfIdle && time == time(node) && move.isIdle(cause);
        // Duplicating a datagram has no effect if its receiver ignores it from now on.
        idle |= kind == Step.Kind.DUPLICATE && isStale(move.local(), message);
        if (!idle && !(outOfOrder && commutes)) {
          add(
              kind,
              node,
              message,
              cause,
              move,
              nextState(kind, node, cause, move, messageIndex),
              commutes);
        }
      }
    }

    private boolean mayCommute(Step.Kind kind, int node, int time) {
      if (assumptions.globalsChange()) {
        return false;
      }
      boolean privateTime =
          bounds.time() == Bounds.Time.FREE
              || (bounds.time() == Bounds.Time.SHARED && time == time(node));
      return kind == Step.Kind.DELIVERY
          || kind == Step.Kind.SAVE
          || (kind == Step.Kind.TIMER && privateTime);
    }

    private int[] nextState(
        Step.Kind kind, int node, Move.Cause cause, Move move, int messageIndex) {
      int[] sent = move.sent();
      int[] next = copy(kind == Step.Kind.DELIVERY ? messageIndex : -1, sent.length);
      next[node] = move.local();
      next[layout.globals()] = move.globals();
      setTime(next, node, cause.time());
      for (int i = 0; i < sent.length; i++) {
        Message message = nodes.message(sent[i]);
        boolean broken = message.stream() && kind != Step.Kind.START && !status(message.to()).up();
        next[next.length - sent.length + i] = sent[i] << 1 | (broken ? 1 : 0);
      }
      layout.sort(next, next.length - sent.length, nodes);
      if (!move.events().isEmpty()) {
        next[layout.history()] = histories.extend(state[layout.history()], move.events());
      }
      switch (kind) {
        case DUPLICATE -> next[layout.duplicates()]++;
        case SUSPICION -> next[layout.suspicions()]++;
        case TIMER -> {
          boolean counted = status(node).timers().get(Input.argument(cause.input())).counted();
          next[layout.fired(node)] += counted ? 1 : 0;
        }
        case CRASH -> {
          next[layout.crashes()]++;
          breakStreams(next, node);
        }
        case START, DELIVERY, LOSS, SAVE, QUESTION, RESTART, REVIVAL, PAUSE -> {}
      }
      return withoutStale(next, node);
    }

    /// Drops the messages that their receivers will ignore forever ([StaleMessages]). Only a
    /// message from or to the node that took the step can have become stale.
    private int[] withoutStale(int[] next, int node) {
      int length = layout.network();
      for (int messageIndex = length; messageIndex < next.length; messageIndex++) {
        int messageId = next[messageIndex] >> 1;
        Message message = nodes.message(messageId);
        if ((message.to() != node && message.from() != node)
            || !isStale(next[message.to()], messageId)) {
          next[length++] = next[messageIndex];
        }
      }
      return length == next.length ? next : Arrays.copyOf(next, length);
    }

    private boolean isStale(int local, int message) {
      return reductionsEnabled && !assumptions.globalsChange() && stale.isStale(local, message);
    }

    /// Marks the stream messages from or to a crashed node as broken. Each may be lost, or still
    /// arrive.
    private void breakStreams(int[] next, int node) {
      for (int messageIndex = layout.network(); messageIndex < next.length; messageIndex++) {
        Message message = nodes.message(next[messageIndex] >> 1);
        if (message.stream() && (message.from() == node || message.to() == node)) {
          next[messageIndex] |= 1;
        }
      }
    }

    private void add(
        Step.Kind kind,
        int node,
        int message,
        Move.@Nullable Cause cause,
        @Nullable Move move,
        int[] next,
        boolean commutes) {
      Failure failure = histories.failure(next[layout.history()]);
      boolean allStarted = kind != Step.Kind.START || node == bounds.nodes() - 1;
      if (failure == null && assumptions.globalsChange() && allStarted) {
        // Evaluating a property may update a global variable in which the property remembers
        // earlier states. So the evaluation must be part of the step.
        Judgement judgement = judge.of(next);
        next[layout.globals()] = judgement.globals();
        failure = judgement.failure();
      }
      edges.add(new Edge(kind, node, message, cause, move, next, commutes, failure));
    }

    /// Copies the state, removes the entry at `messageIndex` unless that is -1, and appends
    /// `extraEntries` empty entries.
    private int[] copy(int messageIndex, int extraEntries) {
      if (messageIndex < 0) {
        return Arrays.copyOf(state, state.length + extraEntries);
      }
      int[] next = Arrays.copyOf(state, state.length - 1 + extraEntries);
      System.arraycopy(
          state, messageIndex + 1, next, messageIndex, state.length - messageIndex - 1);
      return next;
    }

    private void setTime(int[] next, int node, int time) {
      if (bounds.time() == Bounds.Time.FREE) {
        next[layout.time(node)] = time;
      } else {
        Arrays.fill(next, layout.time(0), layout.time(bounds.nodes()), time);
      }
    }

    private int timeAfter(int node, long nanos) {
      return assumptions.timed() ? nodes.clocks.time(nodes.clocks.nanos(time(node)) + nanos) : 0;
    }

    private int time(int node) {
      return state[layout.time(node)];
    }

    // Returns whether the node is up, and its pending timers, disk writes and client operations.
    private Local.Status status(int node) {
      return nodes.local(state[node]).status();
    }
  }
}
