package dev.dcore.sim.service;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.internal.ports.IdentityFiles;
import dev.dcore.kernel.internal.store.KvMachine;
import dev.dcore.kernel.internal.store.NamedMachines;
import dev.dcore.kernel.internal.store.UserMachine;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.service.Service;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.kernel.store.StateMachine;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.sim.base.Counts;
import dev.dcore.sim.base.Warnings;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.chaos.FaultSchedule;
import dev.dcore.sim.check.NotCheckable;
import dev.dcore.sim.check.model.Subject;
import dev.dcore.sim.explain.state.ServicesOfNodes;
import dev.dcore.sim.explain.state.StateLog;
import dev.dcore.sim.explain.story.Story;
import dev.dcore.sim.history.SequentialModel;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.evidence.Count;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Nemesis;
import dev.dcore.sim.scenario.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A cluster of complete nodes that runs your services and state machine in virtual time, under
/// faults that a seed determines. Confined to one thread.
///
/// ```java
/// @Seeds(100)
/// void noSeatIsSoldTwice(long seed) {
///   SimulatedCluster cluster = SimulatedCluster.replicated(seed, 3, Seats::new);
///   cluster.always("at most 30 seats are sold", () -> ...);
///   Clients<?, ?> clients = cluster.clients(5, draw -> BUY, draw -> HOW_MANY);
///   cluster.runWithFaults(Duration.ofSeconds(30));
///   clients.check();
/// }
/// ```
///
/// When a run fails, the call that is advancing time throws an [AssertionError] with the seed, the
/// virtual time and the preceding events.
@Api
public final class SimulatedCluster {
  private static final Duration STARTUP_TIME = Duration.ofSeconds(5);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

  /// The timeout of a call, during which the node tries to reach the leader.
  private static final long CALL_NANOS = Duration.ofSeconds(5).toNanos();

  /// The amount of log after which a replica takes a checkpoint. It is small, so that replicas also
  /// recover from checkpoints and snapshots, and not only from the log.
  private static final long CHECKPOINT_BYTES = 16 << 10;

  /// The share of queries among a client's operations.
  private static final double QUERY_FRACTION = 0.3;

  private static final Outcome UNANSWERED = new Outcome.Indeterminate("the node did not answer");

  private final Simulation simulation;
  private final Trial trial;
  private final @Nullable Supplier<? extends StateMachine> machine;

  /// Non-null if the model checker is running the test. Nothing is simulated then. Instead, the
  /// test's calls record its services and properties in this object, for the checker to explore.
  private final @Nullable Subject subject;

  /// The campaign's view of this run, if it belongs to one.
  private final Optional<TrialScope> scope;

  private final Story story;
  private final SampledProperties properties;
  private final EnumSet<FaultKind> excluded = EnumSet.copyOf(FaultPlan.ON_REQUEST);
  private final Map<SimProcess, List<Service>> services = new LinkedHashMap<>();
  private volatile boolean checkingHistory;
  private final List<Clients<?, ?>> clients = new ArrayList<>();

  /// Whether the test has listed all its faults.
  private boolean restricted;

  private List<Service.Factory> factories = List.of();
  private final Map<Long, List<Object>> appliedEffects = new TreeMap<>();
  private final Churn churn;
  private final List<FaultSchedule> schedules = new ArrayList<>();

  SimulatedCluster(
      Trial trial, @Nullable Supplier<? extends StateMachine> machine, @Nullable Subject subject) {
    this.subject = subject;
    this.simulation = new Simulation(subject == null ? trial.seed() : 0, trial.choices(), true);
    simulation.log().allowCrashes(false);
    this.trial = trial;
    this.machine = machine;
    this.story = new Story(simulation);
    this.churn = new Churn(simulation, trial.nodes(), this::addNode);
    this.properties = new SampledProperties(simulation.queue(), reason -> failure(reason, null));
    simulation.observe(Observer.both(story, new OversizedMessages()));
    trial.watch().accept(simulation);
    this.scope = TrialScope.of(trial);
    scope.ifPresent(it -> it.onStarted(this));
  }

  /// Starts nodes n1 to nN, which join through n1, and runs them for five virtual seconds.
  ///
  /// @param services the services to run on every node
  public static SimulatedCluster start(long seed, int nodes, Service.Factory... services) {
    return TrialScope.trial(seed, nodes).start(services);
  }

  /// Like [#start], but the nodes also form a group that replicates a state machine. The run fails
  /// if the state machine throws or behaves nondeterministically.
  ///
  /// @param machine a factory for the state machine. It must return a new instance each time,
  ///   because no object may survive the restart of a process
  public static SimulatedCluster replicated(
      long seed, int nodes, Supplier<? extends StateMachine> machine, Service.Factory... services) {
    return TrialScope.trial(seed, nodes).replicated(machine, services);
  }

  /// Like [#replicated(long, int, Supplier, Service.Factory...)], but runs named state machines
  /// alongside the key-value store. Address them with [#to].
  public static SimulatedCluster replicated(
      long seed,
      int nodes,
      Map<String, Supplier<? extends StateMachine>> machines,
      Service.Factory... services) {
    Supplier<StateMachine> combined =
        () -> {
          SortedMap<String, StateMachine> named = new TreeMap<>();
          machines.forEach((name, factory) -> named.put(name, factory.get()));
          return new NamedMachines(new KvMachine(StoreLimits.DEFAULT), named);
        };
    return replicated(seed, nodes, combined, services);
  }

  /// Addresses a command or query to the state machine with this name.
  public static byte[] to(String machine, byte[] body) {
    return NamedMachines.request(machine, body);
  }

  SimulatedCluster start(List<Service.Factory> services) {
    if (subject != null) {
      if (machine != null) {
        throw new NotCheckable(
            "the model checker supports services, not a replicated state machine");
      }
      subject.start(services);
      for (int node = 0; node < trial.nodes(); node++) {
        simulation.add("modelled", "n" + (node + 1), List.of("n1")).standFor(subject.node(node));
      }
      return this;
    }
    factories = services;
    simulation.observer().noted(new ServicesOfNodes(this::runningServices));
    for (int node = 0; node < trial.nodes(); node++) {
      addNode().start();
    }
    runFor(STARTUP_TIME);
    return this;
  }

  /// Adds the next node. One that joins late does not vote.
  private SimProcess addNode() {
    int number = nodes().size() + 1;
    SimProcess node = simulation.add("simulated", "n" + number, List.of("n1"));
    if (machine != null) {
      List<NodeId> voters =
          LongStream.rangeClosed(1, trial.nodes()).mapToObj(i -> new NodeId(0, i)).toList();
      WatchedMachine watched = new WatchedMachine(machine, appliedEffects, this::fail);
      GroupConfig group = GroupConfig.of(voters).withCheckpointBytes(CHECKPOINT_BYTES);
      node.configure(node.config().withGroup(group.withMachine(new UserMachine(watched))));
    }
    node.disk().load(IdentityFiles.of(new NodeId(0, number)));
    List<Service> started = new ArrayList<>();
    services.put(node, started);
    node.services(
        factories.stream().map(it -> WatchedHost.around(it, simulation, started)).toList());
    return node;
  }

  /// If the model checker is running the test, records the declaration and returns true. In an
  /// ordinary simulation, does nothing and returns false.
  boolean recordIfModelChecking(Consumer<Subject> declaration) {
    if (subject != null) {
      declaration.accept(subject);
    }
    return subject != null;
  }

  private void requireSimulated(String method) {
    if (subject != null) {
      throw new NotCheckable(
          "the model checker does not support calling " + method + " on the cluster");
    }
  }

  /// Returns the most recent events, one per line, as they are printed when the run fails.
  public List<String> lately() {
    return story.lately();
  }

  /// Returns the virtual time since the run began.
  public long nowNanos() {
    requireSimulated("nowNanos");
    return simulation.queue().nowNanos();
  }

  /// Returns whether a history of operations is being checked right now. Virtual time does not
  /// advance during that check. May be called from any thread.
  ///
  /// @hidden
  @Internal
  public boolean judging() {
    return checkingHistory;
  }

  void setCheckingHistory(boolean checking) {
    checkingHistory = checking;
  }

  /// Advances virtual time, without crashing any node.
  public void runFor(Duration time) {
    if (scope.isPresent() && Thread.currentThread().isInterrupted()) {
      throw new IllegalStateException("the run was interrupted");
    } else if (!recordIfModelChecking(Subject::declare)) {
      simulation.runFor(time.toNanos());
    }
  }

  /// Advances virtual time while injecting faults. Nodes crash, lose power, pause and leave; clocks
  /// drift; disks fail; and the network partitions, and drops, duplicates and reorders messages.
  /// The seed determines which kinds occur and how severe they are. Afterwards all nodes can reach
  /// each other, and are running unless they have crashed permanently.
  public void runWithFaults(Duration time) {
    if (recordIfModelChecking(it -> it.faults(EnumSet.complementOf(excluded)))) {
      return;
    }
    execute(new Scenario().nemesis(Nemesis.RANDOM), time);
  }

  /// Runs a scenario's workloads and nemeses (fault injectors) for the given time. Then ends all
  /// faults, restarts the nodes that are down, and runs the checkers.
  ///
  /// @throws RunFailed if a checker reports a violation
  /// @throws IllegalArgumentException if the time is not positive, or if the scenario has no
  ///   checker and the cluster has neither [#always] invariants nor [Clients]
  public void run(Scenario scenario, Duration time) {
    requireSimulated("run");
    if (!time.isPositive()) {
      throw new IllegalArgumentException("the duration of a scenario must be positive");
    }
    if (!scenario.hasChecker() && !properties.hasInvariants() && clients.isEmpty()) {
      throw new IllegalArgumentException(
          "the scenario checks nothing: add a checker, or call cluster.always first."
              + " If you check the outcome after the run, add .checker(List::of)");
    }
    execute(scenario, time);
  }

  private void execute(Scenario scenario, Duration time) {
    long now = nowNanos();
    long end = now + time.toNanos();
    FaultPlan defaultPlan =
        machine == null ? FaultPlan.over(now, end).returning() : FaultPlan.ofConsensus(now, end);
    Choices draws = simulation.choices("chaos").of("swarm");
    FaultChoice choice = trial.faults();
    if (!excluded.containsAll(FaultPlan.ON_REQUEST) && choice.kinds().isEmpty()) {
      choice = new FaultChoice(named(defaultPlan), choice.strength());
    }
    FaultPlan plan = choice.plan(defaultPlan, excluded, draws);
    Faults faults = new Faults(simulation, schedules.size(), plan, trial.faults(), excluded);
    schedules.add(faults.schedule());
    churn.serve(
        faults.schedule(), it -> !excluded.contains(it) || trial.faults().kinds().contains(it));

    List<String> violations =
        scenario.run(
            faults,
            () -> {
              runFor(time);
              faults.schedule().heal();
            });
    if (!violations.isEmpty()) {
      throw failure(String.join("; ", violations), null);
    }
  }

  /// Returns the kinds of fault to inject, if the test has named one that needs naming.
  private List<FaultKind> named(FaultPlan defaultPlan) {
    return EnumSet.complementOf(excluded).stream()
        .filter(
            it ->
                restricted || defaultPlan.kinds().contains(it) || FaultPlan.ON_REQUEST.contains(it))
        .toList();
  }

  /// Adds these kinds of fault from now on. Use it for those that occur only if they are named,
  /// such as [FaultKind#PERMANENT_CRASH].
  public void withFaults(FaultKind... kinds) {
    List.of(kinds).forEach(excluded::remove);
  }

  /// Excludes these kinds of fault from now on, for a protocol that does not claim to tolerate
  /// them. An excluded fault still occurs if the user explicitly requests it when starting the
  /// simulation.
  public void withoutFaults(FaultKind... kinds) {
    excluded.addAll(List.of(kinds));
  }

  /// Excludes all other kinds of fault from now on; see [#withoutFaults]. A list that was derived
  /// from all kinds, and so has those of sockets, does not ask for permanent crashes, lost disks or
  /// late joins.
  public void onlyFaults(FaultKind... kinds) {
    excluded.addAll(EnumSet.allOf(FaultKind.class));
    withFaults(kinds);
    restricted = true;
    if (List.of(kinds).contains(FaultKind.DNS_FAILURE)) {
      excluded.addAll(FaultPlan.OF_CHURN);
    }
  }

  /// Returns the number of faults that have occurred, by kind.
  public Map<FaultKind, Integer> faults() {
    requireSimulated("faults");
    return Counts.sum(schedules.stream().map(FaultSchedule::fired));
  }

  /// Returns all nodes in numeric order, including those that are not running.
  public List<SimProcess> nodes() {
    return simulation.processes();
  }

  /// Returns the underlying simulation, for direct access to links, clocks, disks and observers.
  public Simulation simulation() {
    requireSimulated("simulation");
    return simulation;
  }

  /// Checks an invariant after every step from now on, and at least every 20 virtual milliseconds.
  /// Use [#services], [#askAll] and [#queryAll] to read the nodes' state. If a check itself
  /// schedules events, as [#queryAll] does, the next check is delayed until the next 20-millisecond
  /// tick.
  ///
  /// @param invariant a description for the failure message
  public void always(String invariant, BooleanSupplier holds) {
    if (!recordIfModelChecking(it -> it.always(invariant, holds))) {
      properties.always(invariant, holds);
    }
  }

  /// Names a situation that some run should reach, to show that the invariants do not hold
  /// vacuously. It is evaluated like [#always]. No single run fails because of it, but `dcore sim
  /// run` and `dcore sim check` report a situation that none of their runs reaches.
  ///
  /// @param situation a description for the report
  public void sometimes(String situation, BooleanSupplier holds) {
    if (!recordIfModelChecking(it -> it.sometimes(situation, holds))) {
      properties.sometimes(situation, holds);
    }
  }

  /// Returns each situation of [#sometimes], and whether this run has reached it.
  public Map<String, Boolean> reached() {
    return properties.reached();
  }

  /// Returns what the run has tested so far.
  Evidence evidence() {
    Evidence evidence = new Evidence();
    reached().forEach(evidence::sometimes);
    for (Clients<?, ?> each : clients) {
      evidence.count(Count.ANSWERED_OPERATIONS, each.answered());
      evidence.count(Count.UNANSWERED_OPERATIONS, each.sent() - each.answered());
    }
    return evidence;
  }

  void add(Clients<?, ?> started) {
    clients.add(started);
  }

  /// Warns that this run proves little. A campaign says for which of its seeds that holds.
  void warn(String text) {
    scope.ifPresentOrElse(
        it -> it.warn(new Caveat(text, Caveat.Kind.WEAK_RUN)), () -> Warnings.printOnce(text));
  }

  /// Advances virtual time until the condition holds, and fails the run if it does not hold within
  /// the given time.
  ///
  /// @param goal a description for the failure message
  public void eventually(String goal, Duration within, BooleanSupplier holds) {
    if (recordIfModelChecking(it -> it.eventually(goal, holds))) {
      return;
    }
    long end = nowNanos() + within.toNanos();
    while (!holds.getAsBoolean()) {
      if (nowNanos() >= end) {
        throw failure("timed out after " + within.toSeconds() + " s waiting until " + goal, null);
      }
      simulation.runFor(SampledProperties.TICK_NANOS);
    }
  }

  /// Asks a service on one node, and advances virtual time until it answers.
  ///
  /// @return empty if the node is not running or does not answer within ten seconds
  public <A> Optional<A> ask(SimProcess node, Question<A> question) {
    requireSimulated("ask");
    return node.running() ? await(node, answer -> node.ask(question, answer)) : Optional.empty();
  }

  /// Submits a command to the state machine through one node, and advances virtual time until the
  /// call has an outcome.
  public Outcome submit(SimProcess node, byte[] command) {
    return this.<Outcome>await(node, answer -> submit(node, command, answer)).orElse(UNANSWERED);
  }

  /// Like [#submit], but returns immediately. Use it in callbacks that run while the simulation is
  /// already advancing time.
  ///
  /// @param done a callback that receives the outcome once. It is never called if the node stops
  ///   first
  public void submit(SimProcess node, byte[] command, Consumer<Outcome> done) {
    call(node, requestId -> new Command.Submit(requestId, command, CALL_NANOS), done);
  }

  /// Queries the state machine through one node, and advances virtual time until it answers. The
  /// result reflects every command that was acknowledged before the query.
  public Outcome query(SimProcess node, byte[] query) {
    return this.<Outcome>await(node, answer -> query(node, query, answer)).orElse(UNANSWERED);
  }

  /// Like [#query], but returns immediately. Use it in callbacks that run while the simulation is
  /// already advancing time.
  ///
  /// @param done a callback that receives the outcome once. It is never called if the node stops
  ///   first
  public void query(SimProcess node, byte[] query, Consumer<Outcome> done) {
    call(
        node,
        requestId -> new Command.Ask(requestId, query, ReadLevel.LINEARIZABLE, CALL_NANOS),
        done);
  }

  private void call(
      SimProcess node, LongFunction<Command.OfGroup> command, Consumer<Outcome> done) {
    requireSimulated("submit or query");
    if (node.running()) {
      // Call back after the node's step, so that the callback may call the node again.
      node.ask(command, delivery -> simulation.queue().in(0, () -> done.accept(outcome(delivery))));
    } else {
      done.accept(new Outcome.Rejected(node.name() + " is not running"));
    }
  }

  private static Outcome outcome(Delivery delivery) {
    return ((Delivery.Completed) delivery).outcome();
  }

  /// Returns the answers of all nodes that answer immediately, in the order of [#nodes]. No time
  /// passes, so it can be used in [#always].
  public <A> Map<SimProcess, A> askAll(Question<A> question) {
    return immediateAnswers(
        (node, onAnswer) -> {
          if (subject == null) {
            node.ask(question, onAnswer);
          } else {
            subject.ask(node.index(), question, onAnswer);
          }
        });
  }

  /// Returns the nodes' services of the given class, in the order of [#nodes], so that an invariant
  /// can read their fields. A node is skipped if it could not answer a request immediately, for
  /// example because it is down or busy.
  public <S extends Service> List<S> services(Class<S> type) {
    // A loop is faster than a stream, and invariants call this after every step.
    List<S> found = new ArrayList<>();
    for (SimProcess node : nodes()) {
      for (Service each : node.prompt() ? servicesOf(node) : List.<Service>of()) {
        if (type.isInstance(each)) {
          found.add(type.cast(each));
        }
      }
    }
    return Collections.unmodifiableList(found);
  }

  /// Returns one node's service of the given class, even if the node is paused or busy.
  ///
  /// @return empty if the node is down, or has not started the service
  public <S extends Service> Optional<S> service(SimProcess node, Class<S> type) {
    return runningServices(node).stream().filter(type::isInstance).map(type::cast).findFirst();
  }

  private List<Service> runningServices(SimProcess node) {
    return node.running() ? servicesOf(node) : List.of();
  }

  private List<Service> servicesOf(SimProcess node) {
    return subject == null
        ? services.getOrDefault(node, List.of())
        : subject.services(node.index());
  }

  /// Like [#askAll], but queries each replica's local state, which may be stale.
  public Map<SimProcess, byte[]> queryAll(byte[] query) {
    return immediateAnswers(
        (node, onAnswer) ->
            node.ask(
                requestId -> new Command.Ask(requestId, query, ReadLevel.LOCAL, 1),
                delivery -> {
                  if (outcome(delivery) instanceof Outcome.Ok(byte[] body)) {
                    onAnswer.accept(body);
                  }
                }));
  }

  private <A> Map<SimProcess, A> immediateAnswers(BiConsumer<SimProcess, Consumer<A>> ask) {
    Map<SimProcess, A> answers = new LinkedHashMap<>();
    for (SimProcess node : nodes().stream().filter(SimProcess::prompt).toList()) {
      ask.accept(node, answer -> answers.put(node, answer));
    }
    return new LinkedHashMap<>(answers); // Late answers must not reach the caller's map.
  }

  private <A> Optional<A> await(SimProcess node, Consumer<Consumer<A>> ask) {
    AtomicReference<@Nullable A> answer = new AtomicReference<>();
    ask.accept(answer::set);
    long end = nowNanos() + ANSWER_TIMEOUT.toNanos();
    boolean _ = simulation.queue().runUntil(() -> answer.get() != null || !node.running(), end);
    return Optional.ofNullable(answer.get());
  }

  /// Starts clients of the state machine. Their history is checked against an in-memory instance of
  /// the same state machine, so the machine's results must not depend on times, log positions or
  /// versions.
  ///
  /// @param commands a function that generates the next command, using the given source of
  ///   randomness
  /// @param queries a function that generates the next query, which is occasionally sent instead of
  ///   a command
  public Clients<?, Outcome> clients(
      int count, Function<Choice, byte[]> commands, Function<Choice, byte[]> queries) {
    requireSimulated("clients of a state machine");
    return new Clients<>(
        this,
        count,
        draw ->
            draw.chance(QUERY_FRACTION)
                ? new MachineModel.Request(queries.apply(draw), false)
                : new MachineModel.Request(commands.apply(draw), true),
        (node, request, done) -> {
          if (request.command()) {
            submit(node, request.bytes(), done);
          } else {
            query(node, request.bytes(), done);
          }
        },
        new MachineModel(Invariant.present(machine, "no state machine is replicated")));
  }

  /// Starts clients of a service.
  ///
  /// @param questions a function that generates the next request, using the given source of
  ///   randomness
  /// @param model the sequential specification against which the answers are checked
  public <Q extends Question<A>, A> Clients<Q, A> clients(
      int count, Function<Choice, Q> questions, SequentialModel<?, Q, A> model) {
    boolean modelChecking = recordIfModelChecking(it -> it.clients(count, questions, model));
    return new Clients<>(
        this,
        modelChecking ? 0 : count,
        questions,
        (node, question, done) ->
            node.ask(question, answer -> simulation.queue().in(0, () -> done.accept(answer))),
        model);
  }

  private void fail(String reason, @Nullable Throwable cause) {
    Runnable throwFailure =
        () -> {
          throw failure(reason, cause);
        };
    // Throw from a separate event. Inside the node's step, the node would treat the error as its
    // own failure.
    simulation.queue().in(0, throwFailure);
  }

  /// Reports a violation to the observers, and returns the error to throw.
  RunFailed failure(String violation, @Nullable Throwable cause) {
    String reason = simulation.named(violation);
    simulation.observer().violated(reason);
    StateLog states = new StateLog(simulation::named);
    nodes().forEach(node -> states.read(node.name(), runningServices(node)));
    String report = Story.report(simulation.seed(), nowNanos(), reason, story.excerpt(reason));
    return new RunFailed(
        (report + "\n" + states.text(report + " " + reason)).stripTrailing(), reason, cause);
  }
}
