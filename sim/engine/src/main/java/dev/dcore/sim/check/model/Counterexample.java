package dev.dcore.sim.check.model;

import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.check.Step;
import dev.dcore.sim.explain.state.ExplainedRun;
import dev.dcore.sim.explain.state.StateLog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Turns a violation that the model checker has found into a readable sequence of steps that leads
/// to it.
final class Counterexample {
  /// A node's id, as `toString` shows it.
  private static final Pattern ID = Pattern.compile("\\b0{31}([1-9])\\b");

  /// An array of bytes, as a record's `toString` shows it.
  private static final Pattern BYTES = Pattern.compile("\\[B@\\p{XDigit}+");

  private Counterexample() {}

  /// Reconstructs a run from a path of stored states.
  ///
  /// States that differ only in the order of their nodes are [symmetric][Symmetry], and the checker
  /// stores only one of them. A state in the path may therefore not be a direct successor of the
  /// previous one. So the run is replayed from the start, each time taking a step whose result is
  /// symmetric to the next stored state.
  ///
  /// @param path the stored states. The last one either violates an `eventually` property, or has
  ///   an outgoing step that fails.
  static CheckResult.Verdict fromPath(Rules rules, List<int[]> path) {
    List<Edge> run = new ArrayList<>();
    for (List<Edge> startup : rules.startupSequences()) {
      if (run.isEmpty() && leadsTo(rules, startup.getLast(), path.getFirst())) {
        run.addAll(startup);
      }
    }
    for (int[] stored : path.subList(1, path.size())) {
      run.add(
          next(rules, run).stream()
              .filter(it -> leadsTo(rules, it, stored))
              .findFirst()
              .orElseThrow());
    }
    int[] last = run.getLast().next();
    // If a run can end in this state, check the `eventually` properties (the goals). `finalSteps`
    // delivers the remaining messages, and is null if a run cannot end here.
    List<Edge> finalSteps = rules.finalSteps(last);
    Failure unmetGoal =
        finalSteps == null ? null : rules.symmetry.judgeGoals(rules.layout.view(last));
    if (finalSteps != null && unmetGoal != null) {
      run.addAll(finalSteps);
      return of(rules, run, unmetGoal);
    }
    for (Edge edge : next(rules, run)) {
      Failure failure = rules.violation(edge);
      if (failure != null) {
        run.add(edge);
        return of(rules, run, failure);
      }
    }
    throw new NotCheckable(
        "a property gave different results in the same state: make it deterministic");
  }

  private static List<Edge> next(Rules rules, List<Edge> run) {
    List<Edge> edges = new ArrayList<>();
    rules.successors(run.getLast().next(), Rules.NO_GROUP, edges);
    return edges;
  }

  private static boolean leadsTo(Rules rules, Edge edge, int[] stored) {
    return edge.failure() == null && Arrays.equals(rules.symmetry.canonical(edge.next()), stored);
  }

  static CheckResult.Verdict of(Rules rules, List<Edge> run, Failure failure) {
    List<Step> steps = new ArrayList<>();
    List<List<String>> changes = new ArrayList<>();
    StateLog states = new StateLog(Counterexample::readable);
    Map<Integer, Deque<Integer>> sendingSteps = new TreeMap<>();
    for (Edge edge : run) {
      if (!steps.isEmpty()) {
        rules.nodes.restore(rules.layout.view(run.get(steps.size() - 1).next()));
      }
      // The index of the step that sent this step's message, or -1 if it involves no message.
      int senderStep = -1;
      if (edge.message() >= 0) {
        Deque<Integer> copies = Objects.requireNonNull(sendingSteps.get(edge.message()));
        senderStep = edge.kind() == Step.Kind.DUPLICATE ? copies.element() : copies.remove();
      }
      for (int message : edge.move() == null ? new int[0] : edge.move().sent()) {
        sendingSteps.computeIfAbsent(message, _ -> new ArrayDeque<>()).add(steps.size());
      }
      steps.add(step(rules, edge, senderStep));
      changes.add(record(rules, steps, states));
    }
    return new CheckResult.Verdict.Violated(
        readable(failure.why()), new ExplainedRun(steps, changes, states), failure.thrown());
  }

  /// Records the fields after the latest step, and describes the changes. It reads all nodes,
  /// because they may share an object.
  private static List<String> record(Rules rules, List<Step> steps, StateLog states) {
    Step step = steps.getLast();
    List<StateLog.Change> changes = new ArrayList<>();
    for (int node = 1; node <= Math.min(rules.layout.nodes(), steps.size()); node++) {
      changes.addAll(states.read("n" + node, rules.nodes.services(node - 1)));
    }
    long nanos = Duration.ofSeconds(steps.size()).toNanos();
    StateLog.Step recorded = new StateLog.Step(nanos, step.toString(), changes);
    states.add(recorded);
    List<String> phrases = recorded.phrases("n" + step.node());
    boolean starts = step.kind() == Step.Kind.START || step.kind() == Step.Kind.RESTART;
    return starts && !phrases.isEmpty() ? List.of(String.join(", ", phrases)) : phrases;
  }

  private static Step step(Rules rules, Edge edge, int senderStep) {
    Nodes nodes = rules.nodes;
    int time = edge.next()[rules.layout.time(edge.node())];
    int peer = -1;
    String detail = "";
    List<String> notes = List.of();
    List<Step.Sent> sent = new ArrayList<>();
    Move.Cause cause = edge.cause();
    Move move = edge.move();
    if (cause != null && move != null) {
      // Execute the step again, which leaves its description in `nodes.turn`.
      nodes.narrate(cause, move);
      time = cause.time();
      peer = Input.kind(cause.input()) == Input.JUDGE ? Input.argument(cause.input()) : -1;
      detail = Objects.requireNonNullElse(nodes.turn.detail, "");
      notes = nodes.turn.notes.stream().map(Counterexample::readable).toList();
      for (int number : move.sent()) {
        Message message = nodes.message(number);
        sent.add(new Step.Sent(message.to() + 1, readable(message.text().get())));
      }
    }
    if (edge.message() >= 0) {
      peer = nodes.message(edge.message()).from();
      detail = nodes.message(edge.message()).text().get();
    }
    long clockNanos = nodes.clocks.nanos(time) - Clocks.START_NANOS;
    // A `Step` numbers nodes from 1, so a peer of -1 (none) becomes 0.
    return new Step(
        edge.kind(),
        edge.node() + 1,
        peer + 1,
        readable(detail),
        senderStep,
        sent,
        notes,
        clockNanos);
  }

  private static String readable(String text) {
    return BYTES.matcher(ID.matcher(text).replaceAll("n$1")).replaceAll("bytes");
  }
}
