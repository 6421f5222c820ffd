package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.check.model.Answers;
import dev.dcore.sim.check.model.Subject;
import dev.dcore.sim.history.GrowingHistory;
import dev.dcore.sim.history.HistoryPicture;
import dev.dcore.sim.history.Linearizability;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.history.Verdict;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Simulated clients that send requests to the running nodes, while time passes and faults occur.
/// Created by [SimulatedCluster]. The run fails at the first answer of a service that is not
/// linearizable. A state machine's answers are checked only by [#check], which a test may skip.
///
/// The clients work in *bursts*. All begin at the same instant, so that their requests conflict.
/// Each then goes from node to node without a pause, mostly reading, so that it sees disagreements
/// that last only briefly. A burst also begins whenever a node starts. A client whose request has
/// stalled takes part in the next burst, and asks the nodes that still answer.
///
/// @param <I> the request type
/// @param <O> the response type
@Api
public final class Clients<I, O> {
  private static final long PAUSE_MIN_NANOS = Duration.ofMillis(10).toNanos();
  private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(1).toNanos();

  /// The probability that a client follows an answer with another request.
  private static final double CONTINUES = 0.8;

  /// The share of bursts in which all requests are new. The others begin with new ones, and go on
  /// with reads, which leave a disagreement intact.
  private static final double MIXED_BURSTS = 0.3;

  /// After this time a request's outcome is unknown, and a silent node is asked again. It exceeds
  /// the time for which a node tries to reach the leader.
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(6).toNanos();

  /// How long clients continue, at the end of a run, if none has had an answer.
  private static final int LAST_CHANCE_SECONDS = 60;

  private static final String PROVES_LITTLE = "the clients' history proves little, because ";

  /// The step limit of one check. Reaching it takes a few seconds.
  private static final long STEPS_MAX = 500_000;

  /// Sends a request to a node.
  @FunctionalInterface
  interface Sender<I, O> {
    void ask(SimProcess node, I input, Consumer<O> answer);
  }

  private record Client(int number, Choice node, Choice input, Choice continues) {}

  private final SimulatedCluster cluster;
  private final Function<Choice, I> inputs;
  private final Sender<I, O> sender;
  private final SequentialModel<?, I, O> model;
  private final Answers<?, I> answers;
  private final GrowingHistory<?, I, Object> checked;
  private final List<Client> clients = new ArrayList<>();

  /// All requests. One that is pending or was refused has no output.
  private final List<Operation<I, Object>> history = new ArrayList<>();

  /// The node of each operation, by its client and start time.
  private final Map<String, SimProcess> targets = new LinkedHashMap<>();

  /// For each node that has not answered since the latest request to it, the time of that request.
  private final Map<SimProcess, Long> silentSince = new LinkedHashMap<>();

  private final Set<I> generated = new LinkedHashSet<>();

  /// The latest request that changes nothing. It is safe to repeat, since the test has repeated it.
  private @Nullable I read;

  /// Indexes into [#history].
  private final NavigableSet<Integer> refused = new TreeSet<>();

  /// The recent events at each burst, for a violation that is found only at the end.
  private final NavigableMap<Long, List<String>> events = new TreeMap<>();

  private long burstNanos = -1;
  private boolean stopped;

  /// The latest refusal or unknown outcome.
  private @Nullable Object lastError;

  Clients(
      SimulatedCluster cluster,
      int count,
      Function<Choice, I> inputs,
      Sender<I, O> sender,
      SequentialModel<?, I, O> model) {
    new ClientSetup(count, inputs, model).offer();
    this.cluster = cluster;
    this.inputs = inputs;
    this.sender = sender;
    this.model = model;
    this.answers = new Answers<>(model, history);
    this.checked = new GrowingHistory<>(answers, STEPS_MAX);
    cluster.add(this);
    if (count > 0) {
      start(cluster.simulation(), count);
    }
  }

  private void start(Simulation simulation, int count) {
    for (int i = 1; i <= count; i++) {
      Choices own = simulation.choices("clients").of("client-" + i);
      clients.add(new Client(i, own.choice("node"), own.choice("input"), own.choice("continues")));
    }
    Observer onStart =
        new Observer() {
          @Override
          public void started(SimProcess node) {
            silentSince.remove(node);
            simulation.queue().in(0, () -> burst(true, true));
          }
        };
    simulation.observe(Observer.both(simulation.observer(), onStart));
    scheduleBurst(simulation.choices("clients").choice("bursts"));
  }

  /// Stops the clients, and waits for the last answers. Their history is then known to be
  /// linearizable: some order of all operations explains every response and respects their
  /// real-time order. If no client has had an answer, they first continue for up to a minute.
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
    caveat().ifPresent(cluster::warn);
    List<Operation<I, Object>> effective = new ArrayList<>(history);
    refused.reversed().forEach(index -> effective.remove((int) index));
    require(
        checksAtOnce()
            ? checked::recheck
            : () -> Linearizability.check(answers, effective, STEPS_MAX));
  }

  /// Returns why the history proves little, although it has answers.
  Optional<String> caveat() {
    if (!clients.isEmpty() && !answers.hasValues()) {
      return Optional.of(PROVES_LITTLE + "every answer was null");
    }
    return model instanceof MachineModel
            && history.stream()
                .noneMatch(it -> it.returned() && ((MachineModel.Request) it.input()).command())
        ? Optional.of(PROVES_LITTLE + "no command succeeded")
        : Answers.neverAnswered(history)
            .map(kind -> PROVES_LITTLE + "no request " + kind + " was answered");
  }

  long sent() {
    return history.size();
  }

  long answered() {
    return history.stream().filter(Operation::returned).count();
  }

  private boolean checksAtOnce() {
    return !(model instanceof MachineModel);
  }

  private boolean hasAnswer() {
    return clients.isEmpty() || answered() > 0;
  }

  private void scheduleBurst(Choice choice) {
    Runnable next =
        () -> {
          burst(false, !choice.chance(MIXED_BURSTS));
          scheduleBurst(choice);
        };
    if (!stopped) {
      cluster.simulation().queue().in(choice.between(PAUSE_MIN_NANOS, PAUSE_MAX_NANOS), next);
    }
  }

  /// @param readsFirst whether each client begins with [#read], instead of a new request
  /// @param readsNext the same for its further requests
  private void burst(boolean readsFirst, boolean readsNext) {
    if (burstNanos < cluster.nowNanos()) {
      burstNanos = cluster.nowNanos();
      if (!checksAtOnce()) {
        events.put(burstNanos, cluster.lately());
      }
      for (Client client : clients) {
        send(client, client.node.below(cluster.nodes().size()), readsFirst, readsNext);
      }
    }
  }

  /// Sends a request to the first node from `position` on that is worth asking.
  private void send(Client client, int position, boolean reads, boolean readsNext) {
    List<SimProcess> nodes = new ArrayList<>(cluster.nodes());
    Collections.rotate(nodes, -position);
    SimProcess node = nodes.stream().filter(this::isWorthAsking).findFirst().orElse(null);
    if (stopped || node == null) {
      return;
    }
    I request = reads && read != null ? read : generate(client);
    long now = cluster.nowNanos();
    long burst = burstNanos;
    int index = history.size();
    history.add(Operation.unknown(client.number, request, now));
    answers.add(request, null);
    targets.put(client.number + " " + now, node);
    silentSince.put(node, now);
    var call = checked.invoked(client.number, request, now);
    Runnable next =
        () -> {
          if (burst == burstNanos && client.continues.chance(CONTINUES)) {
            send(client, node.index() + 1, readsNext, readsNext);
          }
        };
    sender.ask(
        node,
        request,
        answer -> {
          silentSince.remove(node);
          if (cluster.nowNanos() - now < TIMEOUT_NANOS) {
            onAnswer(index, call, Answers.of(answer));
            // At the same instant, the two operations would count as concurrent.
            cluster.simulation().queue().in(1, next);
          }
        });
  }

  private I generate(Client client) {
    I request = inputs.apply(client.input);
    if (checksAtOnce() && !generated.add(request) && checked.changesNothing(request)) {
      read = request;
    }
    return request;
  }

  /// Avoiding silent nodes limits the requests in flight, on which the cost of the check depends.
  private boolean isWorthAsking(SimProcess node) {
    Long since = silentSince.get(node);
    long now = cluster.nowNanos();
    return node.running() && (since == null || since == now || now - since >= TIMEOUT_NANOS);
  }

  private void onAnswer(int index, GrowingHistory<?, I, Object>.Call call, Object answer) {
    if (Answers.isRefusal(answer)) {
      lastError = answer;
      refused.add(index);
      if (checksAtOnce()) {
        require(call::refused);
      }
    } else if (Answers.isUnknown(answer)) {
      lastError = answer;
    } else {
      Operation<I, Object> sent = history.get(index);
      long now = cluster.nowNanos();
      history.set(
          index, new Operation<>(sent.client(), sent.input(), answer, sent.invokedNanos(), now));
      answers.add(sent.input(), answer);
      if (checksAtOnce()) {
        require(() -> call.returned(answer, now));
      }
    }
  }

  private void require(Supplier<Verdict> check) {
    cluster.setCheckingHistory(true);
    Verdict verdict = check.get();
    cluster.setCheckingHistory(false);
    switch (verdict) {
      case Verdict.Linearizable _ -> {}
      case Verdict.Violation violation ->
          throw cluster.failure(
              HistoryPicture.text(answers, violation, this::whereAndUntil)
                  + eventsAround(violation),
              null);
      case Verdict.Unknown _ ->
          throw cluster.failure("the history is too long to check: use fewer clients", null);
    }
  }

  private String eventsAround(Verdict.Violation violation) {
    var around = events.ceilingEntry(violation.operations().get(violation.stuck()).returnedNanos());
    return around == null || around.getValue().isEmpty()
        ? ""
        : "\n  the events at that time:\n" + String.join("\n", around.getValue());
  }

  private String whereAndUntil(Operation<I, Object> operation) {
    SimProcess node = targets.get(operation.client() + " " + operation.invokedNanos());
    return operation.returned()
        ? String.format(Locale.ROOT, ", at %s until %.3f", node, operation.returnedNanos() / 1e9)
        : ", at " + node;
  }
}
