package dev.dcore.sim.product;

import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.chaos.FaultPlan;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.overload.QueueChecker;
import dev.dcore.sim.overload.Slowness;
import dev.dcore.sim.overload.Starvation;
import dev.dcore.sim.product.Procedures.Procedure;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Faults;
import dev.dcore.sim.scenario.Scenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The `main` of one run of [ProductScenario]. It randomly picks the workloads, and the maintenance
/// procedures that a simulated operator performs, such as a restore or a key rotation. It then
/// starts the cluster and runs the scenario. After the faults, all pending work must complete, and
/// every workload operation must succeed once more on every node.
final class ProductRun {
  /// Each run picks one of these as the fraction of handlers and lock holders that are very slow.
  private static final List<Double> SLOW_WORK_FRACTIONS = List.of(0.0, 0.03, 0.15);

  /// No call to a node should block this long.
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);

  /// The heap that nodes see in a short run of a small cluster. The store's quota is an eighth of
  /// it, so the operator can fill the store quickly.
  private static final long HEAP_BYTES = 4 << 20;

  /// How long the nodes together can work without filling a store of that size.
  private static final long WORK_SECONDS_PER_HEAP = 200;

  /// The operator could not fill the store of a larger heap.
  private static final int HEAP_FACTOR_MAX = 40;

  private enum Feature {
    LOCKS(Locks::new),
    PERMITS(Permits::new),
    REGISTERS(Registers::new),
    TRANSFERS(Transfers::new),
    JOBS(Jobs::new),
    TOPICS(Topics::new),
    CHANNELS(Channels::new),
    ROOMS(Rooms::new),
    SINGLETON(Singleton::new),
    LIMITS(Limits::new),
    SERVICES(Services::new);

    @SuppressWarnings("ImmutableEnumChecker") // A constructor has no state.
    final Function<RunState, FeatureWorkload> workload;

    Feature(Function<RunState, FeatureWorkload> workload) {
      this.workload = workload;
    }
  }

  private final ProductScenario.Settings settings;
  private final Simulation simulation = World.current().simulation();
  private final Choice random = simulation.choices("product").choice("setup");
  private final RunState runState =
      new RunState(
          simulation.queue(), SLOW_WORK_FRACTIONS.get(random.below(SLOW_WORK_FRACTIONS.size())));
  private final Map<String, FeatureWorkload> workloads = new LinkedHashMap<>();
  private final Starvation starvation;
  private @Nullable Faults faults;
  private List<Procedure> allowedProcedures = List.of(Procedure.values());

  /// The size to which [#enlarge] grows the cluster, or 0.
  private int members;

  private boolean endsSlowly;

  ProductRun(ProductScenario.Settings settings) {
    this.settings = settings;
    this.starvation = new Starvation(simulation, settings.faultNanos() > 0);
    simulation.observe(Observer.both(simulation.observer(), runState));
    for (Feature feature : select(List.of(Feature.values()))) {
      workloads.put(feature.name().toLowerCase(Locale.ROOT), feature.workload.apply(runState));
    }
    // Use a separate random stream. Taking one more number from the main stream would change every
    // run, and invalidate the seeds that the mutation tests have recorded.
    if (!settings.swarm() || simulation.choices("product").choice("ordered").chance(0.25)) {
      workloads.put("pipelines", new Pipelines());
    }
    if (!settings.swarm() || simulation.choices("product").choice("listed").chance(0.15)) {
      workloads.put("tickets", new Tickets(runState));
    }
    if (!settings.swarm() || simulation.choices("product").choice("keyed-jobs").chance(0.25)) {
      workloads.put("keyed-jobs", new KeyedJobs(runState));
    }
    if (!settings.swarm() || simulation.choices("product").choice("rates").chance(0.25)) {
      workloads.put("rates", new Rates(runState));
    }
  }

  /// Selects the features or procedures of this run. Normally it selects all of them. In swarm
  /// testing, it selects a non-empty random subset of about a third.
  private <T> List<T> select(List<T> all) {
    T alwaysIncluded = all.get(random.below(all.size()));
    List<T> chosen = new ArrayList<>();
    for (T each : all) {
      if (random.chance(0.25) || each.equals(alwaysIncluded) || !settings.swarm()) {
        chosen.add(each);
      }
    }
    return chosen;
  }

  /// The replacement of machines has a separate random stream too, for the recorded seeds' sake.
  private List<Procedure> selectProcedures() {
    List<Procedure> others = new ArrayList<>(allowedProcedures);
    boolean mayReplace = others.remove(Procedure.REPLACE_MACHINES);
    if (others.isEmpty()) {
      return allowedProcedures;
    }
    List<Procedure> chosen = select(others);
    if (mayReplace
        && (!settings.swarm() || simulation.choices("product").choice("replaces").chance(0.3))) {
      chosen.add(Procedure.REPLACE_MACHINES);
    }
    return chosen;
  }

  /// Replaces the randomly chosen workloads with the given ones, and disables all maintenance
  /// procedures.
  void only(Function<RunState, List<FeatureWorkload>> chosen) {
    workloads.clear();
    chosen.apply(runState).forEach(each -> workloads.put("workload-" + workloads.size(), each));
    allowedProcedures = List.of();
  }

  /// Leaves out a workload, so that the seeds which mutants recorded without it keep their runs.
  void without(String workload) {
    workloads.remove(workload);
  }

  /// Adds a schedule to the workloads. Runs without it keep the seeds that mutants have recorded.
  void addSchedule() {
    if (!settings.swarm() || simulation.choices("product").choice("scheduled").chance(0.25)) {
      workloads.put("ticks", new Ticks(runState));
    }
  }

  /// Restricts the operator to this procedure.
  void only(Procedure procedure) {
    allowedProcedures = List.of(procedure);
  }

  /// Enables encryption, and adds learners and members without a replica, up to this cluster size.
  void enlarge(int size) {
    members = size;
  }

  /// Ends the run with a [SlowFailover], whatever its seed.
  void endSlowly() {
    endsSlowly = true;
  }

  /// Replaces the randomly chosen workloads with clients of etcd's API. Restores are disabled,
  /// because these clients cannot tell which writes a restore undoes.
  void etcd() {
    workloads.clear();
    workloads.put("etcd-clients", new EtcdClients(runState));
    allowedProcedures =
        allowedProcedures.stream().filter(each -> each != Procedure.RESTORE).toList();
  }

  /// Returns how often each workload operation succeeded.
  Map<String, Integer> work() {
    return runState.counts();
  }

  /// Returns how often each maintenance procedure was performed.
  Map<String, Integer> procedures() {
    return faults == null ? new LinkedHashMap<>() : faults.counts();
  }

  void run() throws IOException, InterruptedException {
    World.current().memory(heapBytes());
    World.current().waitLimit(WAIT_LIMIT);
    QueueChecker queues = new QueueChecker(2 * budget().logBytes());
    simulation.observe(Observer.both(simulation.observer(), queues));
    boolean choosesVoters = random.chance(0.3);
    List<Procedure> chosen = selectProcedures();
    choosesVoters |=
        chosen.contains(Procedure.REPLACE_MACHINES)
            && simulation.choices("product").choice("hands-over").chance(0.5);
    Deployment deployment =
        new Deployment(runState, choosesVoters ? settings.nodes() : 0, this::install);
    if (members > 0 || chosen.contains(Procedure.ROTATE_KEYS)) {
      deployment.enableEncryption();
    }
    // Start a new cluster, and wait until all nodes agree on the members and the leader.
    deployment.bootstrap(settings.nodes(), random.chance(0.5));
    Eventually.await("the cluster does not start", deployment::findDisagreement);
    if (members > 0
        || (chosen.contains(Procedure.RESTORE)
            && simulation.choices("product").choice("embedded").chance(0.6))) {
      deployment.embed();
      deployment.fillUp(members);
      Eventually.await("the further members do not join", deployment::findDisagreement);
    }

    // This plan contains no faults, and only defines when the fault period begins and ends. The
    // random faults come from beginRandomFaults.
    long now = simulation.queue().nowNanos();
    FaultPlan emptyPlan =
        new FaultPlan(now, now + settings.faultNanos(), 1, 0, 0, 0, List.of(), List.of());
    Faults period = Faults.of(simulation, emptyPlan, false);
    faults = period;
    Procedures operator = new Procedures(simulation, period, runState, deployment, chosen);
    starvation.arm(period, now, now + settings.faultNanos());
    Slowness slowness = new Slowness(simulation, period, settings.faultNanos() > 0);
    slowness.arm(now, now + settings.faultNanos());
    var _ =
        new Scenario()
            .nemesis(_ -> beginRandomFaults())
            .checker(
                () -> {
                  block(() -> checkRecovery(deployment, slowness));
                  return List.of();
                })
            .run(period, () -> block(() -> operate(operator)));
    queues.violation().ifPresent(words -> FeatureWorkload.check(false, "%s", words));
  }

  /// The workloads keep their receipts and messages, so more work needs a larger store.
  private long heapBytes() {
    Duration time = Duration.ofNanos(Math.max(settings.faultNanos(), settings.runNanos()));
    long workSeconds = time.toSeconds() * Math.max(members, settings.nodes());
    return HEAP_BYTES
        * Math.clamp(Math.ceilDiv(workSeconds, WORK_SECONDS_PER_HEAP), 1, HEAP_FACTOR_MAX);
  }

  private MemoryBudget budget() {
    return new MemoryBudget(heapBytes());
  }

  private void beginRandomFaults() {
    // Some runs inject no faults, in order to check the stronger guarantees that maintenance, such
    // as a graceful stop, gives in a fault-free cluster.
    if (settings.faultNanos() > 0 && (!settings.swarm() || random.chance(0.7))) {
      World.current().programFaults().begin(Duration.ofNanos(settings.faultNanos()));
    }
  }

  private void operate(Procedures operator) throws IOException, InterruptedException {
    if (settings.faultNanos() > 0) {
      operator.work(Duration.ofNanos(settings.faultNanos()));
      World.current().programFaults().end();
    }
    Thread.sleep(
        Duration.ofNanos(Math.max(0, settings.runNanos() - simulation.queue().nowNanos())));
  }

  /// @throws AssertionError if the cluster does not recover
  private void checkRecovery(Deployment deployment, Slowness slowness) throws InterruptedException {
    runState.enter(RunState.Stage.QUIESCING);
    Eventually.await("after the faults", () -> checkFinalState(deployment));
    runState.enter(RunState.Stage.LAST_ROUND);
    Eventually.await("after the faults", () -> unfinished(deployment));
    Eventually.await("in the final check", () -> checkFinalState(deployment));
    if (starvation.isChosen()) {
      var _ = starvation.limitAll();
      StallUnderLoad.check(deployment);
    }
    if (slowness.isChosen() || endsSlowly) {
      new SlowFailover(deployment, runState, slowness, budget()).check();
      Eventually.await("after the slowness", () -> checkFinalState(deployment));
    }
  }

  @FunctionalInterface
  private interface Blocking {
    void run() throws IOException, InterruptedException;
  }

  /// Runs a blocking step, and rethrows its checked exceptions as unchecked. Virtual time advances
  /// while the step blocks.
  private static void block(Blocking step) {
    try {
      step.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the scenario was interrupted", e);
    }
  }

  private void install(Incarnation incarnation, NodeBuilder node) {
    install(runState, workloads, incarnation, node);
  }

  /// Adds each workload to a node, as an application with that name.
  static void install(
      RunState runState,
      Map<String, FeatureWorkload> workloads,
      Incarnation incarnation,
      NodeBuilder node) {
    Simulation simulation = World.current().simulation();
    workloads.forEach(
        (name, workload) -> {
          ApplicationSpec spec = workload.spec(name);
          Choice choice =
              simulation.choices("product").of("life-" + incarnation.number).choice(name);
          String start = "start the application " + name;
          if (!spec.isPlaced()) {
            incarnation.unfinished.add(start);
          }
          node.application(
              new Application() {
                @Override
                public ApplicationSpec spec() {
                  return spec;
                }

                @Override
                public ApplicationRun start(ApplicationContext context) {
                  ApplicationRun run =
                      workload.start(new Load(runState, incarnation, context, choice));
                  incarnation.unfinished.remove(start);
                  return run;
                }
              });
        });
  }

  private Optional<String> checkFinalState(Deployment deployment)
      throws DcoreException, InterruptedException {
    Optional<String> pending = deployment.findDisagreement();
    for (FeatureWorkload workload : workloads.values()) {
      pending = pending.isEmpty() ? workload.checkFinalState(deployment.incarnations()) : pending;
    }
    return pending;
  }

  private Optional<String> unfinished(Deployment deployment) {
    for (Incarnation incarnation : deployment.incarnations()) {
      if (!incarnation.unfinished.isEmpty()) {
        String task = incarnation.unfinished.first();
        String reason =
            runState.lastFailure(incarnation, task).map(e -> ": " + e.getMessage()).orElse("");
        return Optional.of(incarnation + " cannot " + task + reason);
      }
    }
    return Optional.empty();
  }
}
