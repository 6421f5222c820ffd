package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.check.model.Answers;
import dev.dcore.sim.check.model.Subject;
import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Simulated clients that each send one request at a time, to any running node, while time passes
/// and faults occur. Created by [SimulatedCluster].
///
/// @param <I> the request type
/// @param <O> the response type
@Api
public final class Clients<I, O> {
  private static final long THINK_MEAN_NANOS = Duration.ofMillis(200).toNanos();

  /// How long a client waits for a response. It exceeds the time for which a node tries to reach
  /// the leader.
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(6).toNanos();

  /// How long clients continue, at the end of a run, if none has had an answer.
  private static final int LAST_CHANCE_SECONDS = 60;

  private static final String PROVES_LITTLE = "the clients' history proves little, because ";

  /// The step limit of the linearizability check. Reaching it takes a few seconds.
  private static final long STEPS_MAX = 500_000;

  /// Sends a request to a node.
  @FunctionalInterface
  interface Sender<I, O> {
    void ask(SimProcess node, I input, Consumer<O> answer);
  }

  private final SimulatedCluster cluster;
  private final int count;
  private final Function<Choice, I> inputs;
  private final Sender<I, O> sender;
  private final SequentialModel<?, I, O> model;
  private final List<Operation<I, Object>> history = new ArrayList<>();

  /// The node of each operation, by its client and start time.
  private final Map<String, SimProcess> targets = new LinkedHashMap<>();

  private boolean stopped;

  /// The latest refusal or unknown outcome.
  private @Nullable Object lastError;

  Clients(
      SimulatedCluster cluster,
      int count,
      Function<Choice, I> inputs,
      Sender<I, O> sender,
      SequentialModel<?, I, O> model) {
    this.cluster = cluster;
    this.count = count;
    this.inputs = inputs;
    this.sender = sender;
    this.model = model;
    for (int i = 1; i <= count; i++) {
      new Client(i, cluster.simulation().choices("clients").of("client-" + i)).scheduleNext();
    }
  }

  /// Stops the clients and checks that their history is linearizable: some order of all operations
  /// explains every response and respects their real-time order. If no client has had an answer,
  /// they first continue for up to a minute.
  ///
  /// @throws AssertionError naming the operation that no order can explain, or if there is still no
  ///   answer
  public void check() {
    // During model checking, only register the check here. The model checker runs it as part of its
    // search.
    if (cluster.recordIfModelChecking(Subject::checkClients)) {
      return;
    }
    for (int second = 0; second < LAST_CHANCE_SECONDS && !stopped && !hasAnswer(); second++) {
      cluster.runFor(Duration.ofSeconds(1));
    }
    stopped = true;
    cluster.runFor(Duration.ofNanos(TIMEOUT_NANOS));
    if (!hasAnswer()) {
      throw cluster.failure(
          "the clients' history proves nothing, because no request was answered"
              + (lastError == null ? "" : "; the last error: " + lastError),
          null);
    }
    check(new Answers<>(model, history));
  }

  /// Returns why the history proves little, although it has answers.
  Optional<String> caveat() {
    if (count > 0 && !new Answers<>(model, history).hasValues()) {
      return Optional.of(PROVES_LITTLE + "every answer was null");
    }
    return model instanceof MachineModel
            && history.stream()
                .noneMatch(it -> it.returned() && ((MachineModel.Request) it.input()).command())
        ? Optional.of(PROVES_LITTLE + "no command succeeded")
        : Answers.neverAnswered(history)
            .map(kind -> PROVES_LITTLE + "no request " + kind + " was answered");
  }

  private boolean hasAnswer() {
    return count <= 0 || history.stream().anyMatch(Operation::returned);
  }

  private <S> void check(Answers<S, I> sequential) {
    caveat().ifPresent(cluster::warn);
    cluster.setCheckingHistory(true);
    Verdict verdict = Linearizability.check(sequential, history, STEPS_MAX);
    cluster.setCheckingHistory(false);
    switch (verdict) {
      case Verdict.Linearizable _ -> {}
      case Verdict.Violation violation ->
          throw cluster.failure(
              HistoryPicture.text(sequential, violation, this::whereAndUntil), null);
      case Verdict.Unknown _ ->
          throw cluster.failure(
              "the history is too long to check: use fewer clients or a shorter run", null);
    }
  }

  private String whereAndUntil(Operation<I, Object> operation) {
    SimProcess node = targets.get(operation.client() + " " + operation.invokedNanos());
    return operation.returned()
        ? String.format(Locale.ROOT, ", at %s until %.3f", node, operation.returnedNanos() / 1e9)
        : ", at " + node;
  }

  private final class Client {
    private final int number;
    private final Choice thinkTime;
    private final Choice node;
    private final Choice input;

    /// Identifies the operation in flight, so that a late answer or timeout is ignored.
    private int currentOperationId;

    Client(int number, Choices choices) {
      this.number = number;
      this.thinkTime = choices.choice("think");
      this.node = choices.choice("node");
      this.input = choices.choice("input");
    }

    void scheduleNext() {
      cluster.simulation().queue().in(thinkTime.exponential(THINK_MEAN_NANOS), this::next);
    }

    private void next() {
      SimProcess target = cluster.nodes().get(node.below(cluster.nodes().size()));
      if (stopped) {
        return;
      }
      if (!target.running()) {
        scheduleNext();
        return;
      }
      int current = ++currentOperationId;
      I request = inputs.apply(input);
      long startNanos = cluster.simulation().queue().nowNanos();
      targets.put(number + " " + startNanos, target);
      sender.ask(
          target, request, answer -> complete(current, request, startNanos, Answers.of(answer)));
      cluster
          .simulation()
          .queue()
          .in(TIMEOUT_NANOS, () -> complete(current, request, startNanos, null));
    }

    /// @param answer null after a timeout
    private void complete(int operationId, I request, long startNanos, @Nullable Object answer) {
      if (operationId != currentOperationId) {
        return;
      }
      currentOperationId++;
      if (answer != null && (Answers.isUnknown(answer) || Answers.isRefusal(answer))) {
        lastError = answer;
      }
      if (answer == null || Answers.isUnknown(answer)) {
        history.add(Operation.unknown(number, request, startNanos));
      } else if (!Answers.isRefusal(answer)) {
        long now = cluster.simulation().queue().nowNanos();
        history.add(new Operation<>(number, request, answer, startNanos, now));
      }
      scheduleNext();
    }
  }
}
