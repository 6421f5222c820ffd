package dev.dcore.sim.program;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.internal.base.ShownText;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.loading.ClassPath;
import dev.dcore.sim.loading.Delegating;
import dev.dcore.sim.loading.MainMethod;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.machines.OutsideCalls;
import dev.dcore.sim.machines.Overtime;
import dev.dcore.sim.machines.ProcessMachine;
import dev.dcore.sim.machines.ProgramFaults;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.monitoring.evidence.Evidence;
import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.scenario.RunResult;
import dev.dcore.sim.service.Trial;
import dev.dcore.sim.service.TrialScope;
import dev.dcore.sim.threads.Carrier;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Runs ordinary Java in the simulator. Its threads, sockets, files and clocks use virtual time,
/// and suffer random faults that the seed determines. The same seed always produces the same run.
///
/// ```java
/// @SimulatedTest
/// void noOrderIsLost() throws Exception {
///   Simulated.machine("shop").start(Shop.class, "--port=8080").awaitPort(8080);
///   // Call http://shop:8080/ while faults strike, then:
///   Simulated.heal();
///   // Check the orders.
/// }
/// ```
///
/// A run fails if:
///
/// - any thread throws an [AssertionError], even one that is [caught][#allowCaughtAssertions];
/// - a thread outside a machine's process ends with an exception;
/// - a call would escape the simulation;
/// - threads deadlock, or the program exceeds [#waitLimit] or [#turnLimit].
///
/// Several runs may execute concurrently.
@Api
public final class Simulated {
  /// A program's `main`.
  @FunctionalInterface
  public interface Program {
    /// Runs in virtual time. An exception fails the run.
    void run() throws Exception;
  }

  /// What a program does with its cluster.
  @FunctionalInterface
  public interface Body {
    /// Runs in virtual time, with a cluster that has been started. An exception fails the run.
    void run(LocalCluster cluster) throws Exception;
  }

  /// The result of a run.
  ///
  /// @param why a one-sentence description of the failure; empty if the run passed
  /// @param details the failure's stack traces, or why the run was skipped; may be empty
  /// @param traceHash a hash of the run's events, which is equal for runs that behaved identically
  /// @param nanos the elapsed virtual time
  /// @param faults the number of faults that had an effect, by kind
  /// @param lately the last events of the run, one per line
  public record Outcome(
      String why,
      String details,
      String traceHash,
      long nanos,
      long events,
      Map<FaultKind, Integer> faults,
      List<String> lately) {
    /// Returns whether a failed assumption ended the run. That does not count as a failure.
    public boolean skipped() {
      return why.isEmpty() && !details.isEmpty();
    }
  }

  /// The polling interval of [#await]. Conditions often call a server, so faster polling would slow
  /// the run down.
  private static final long POLL_NANOS = 500_000_000;

  /// Much software keeps a date as the nanoseconds since 1970, which overflow in 2262.
  private static final Instant DATE_MAX = Instant.parse("2200-01-01T00:00:00Z");

  /// A campaign keeps every name that [#sometimes] is given.
  private static final int SITUATIONS_MAX = 1_000;

  private Simulated() {}

  /// Starts a [LocalCluster], and runs the body while injecting faults into the cluster.
  ///
  /// @param configure a callback that configures each node, as in [LocalCluster#start(int,
  ///   Consumer)]
  /// @throws AssertionError if the run fails; it includes the seed and the last events
  public static void run(long seed, int nodes, Consumer<NodeBuilder> configure, Body body) {
    run(seed, new OnCluster(nodes, configure, body));
  }

  private record OnCluster(int nodes, Consumer<NodeBuilder> configure, Body body)
      implements Program, Delegating {
    @Override
    public void run() throws Exception {
      body.run(LocalCluster.start(nodes, configure));
    }

    @Override
    public Class<?> target() {
      return body.getClass();
    }
  }

  /// Runs a program that starts a [LocalCluster], or processes on a [#machine]. Faults never hit
  /// `main` itself, and the run ends when it returns. Inside an existing run, as when `dcore sim
  /// run` calls a test, this method only calls `main`.
  ///
  /// @throws AssertionError if the run fails; it includes the seed and the last events
  public static void run(long seed, Program main) {
    if (Carrier.current() != null) {
      runInside(main);
      return;
    }
    new ProgramRun(TrialScope.trial(seed, 0), main).runForTest();
  }

  private static void runInside(Program main) {
    try {
      main.run();
    } catch (Exception e) {
      Objects.requireNonNull(Carrier.current()).fail(e);
    }
  }

  /// Like [#run(long, Program)], but uses the trial's seed and faults, and returns a failure
  /// instead of throwing it. An interrupt abandons the run.
  public static Outcome attempt(Trial trial, Program main) {
    RunResult run = result(trial, main);
    return new Outcome(
        run.violation(),
        run.details(),
        run.traceHash(),
        run.nanos(),
        run.events(),
        run.faults(),
        run.recentEvents());
  }

  /// Like [#attempt], with all that a campaign needs to know.
  ///
  /// @hidden
  @Internal
  public static RunResult result(Trial trial, Program main) {
    RunResult run = new ProgramRun(trial, main).run();
    if (run.passed()) {
      trial.choices().warnIfStale();
    }
    return run;
  }

  /// Checks determinism by running a trial twice, on freshly loaded classes.
  ///
  /// @return a description of the first difference, or an empty string if there is none
  public static String verify(Supplier<Trial> trials, Supplier<Program> mains) {
    return Reuse.onFreshClasses(() -> Replay.difference(trials, mains));
  }

  /// Returns the machine with this host name in the calling run, and creates it if necessary. Every
  /// process can resolve that name. The test itself has the host name `main`.
  ///
  /// @throws IllegalArgumentException if the name is not a valid host name
  /// @throws IllegalStateException outside a run
  public static SimulatedMachine machine(String name) {
    World world = World.current();
    String host = name.strip().toLowerCase(Locale.ROOT);
    ProcessMachine machine = world.machine(host);
    return world.shared(machine, () -> new SimulatedMachine(host, machine));
  }

  /// Sets the date and time of the calling run, which otherwise begins at 2026-01-01T00:00:00Z.
  ///
  /// @throws IllegalArgumentException if the year is not from 1970 to 2199
  /// @throws IllegalStateException outside a run, or if the run already has a machine or a node
  public static void startAt(Instant date) {
    if (date.isBefore(Instant.EPOCH) || !date.isBefore(DATE_MAX)) {
      throw new IllegalArgumentException("the date must be in the years 1970 to 2199, not " + date);
    }
    World.current().startAt(date);
  }

  /// Like [#startAt], but the seed chooses a time shortly before a day, a month or the year ends,
  /// or before summer time begins or ends. It chooses among those that follow the run's current
  /// date.
  ///
  /// @param zone the calendar's time zone. It does not become the default zone of any process
  /// @param within the longest time until the rollover; the test should last that long
  /// @return the moment of the rollover
  /// @throws IllegalArgumentException if `within` is not positive and less than a day
  /// @throws IllegalStateException outside a run, or if the run already has a machine or a node
  public static Instant startBeforeRollover(ZoneId zone, Duration within) {
    if (!within.isPositive() || within.toDays() > 0) {
      throw new IllegalArgumentException(
          "the time until the rollover must be positive and less than a day, not " + within);
    }
    World world = World.current();
    // The date is the test's input, so shrinking leaves these draws alone.
    Choice random = world.simulation().choices("calendar").choice("rollover");
    Instant rollover = Rollovers.after(world.now(), zone, world.simulation().seed(), random);
    world.startAt(rollover.minusNanos(random.between(1, within.toNanos())));
    return rollover;
  }

  /// Ends the current random faults, and injects new ones for the given time. Returns immediately.
  /// The last faults can outlast that time by up to 30 seconds, unless [#heal] ends them. See also
  /// [#await].
  ///
  /// @throws IllegalStateException outside a run
  public static void faults(Duration time) {
    if (!time.isPositive() || time.toDays() > 0) {
      throw new IllegalArgumentException(
          "the fault duration must be positive and less than a day, not " + time);
    }
    World.current().programFaults().beginFor(time);
  }

  /// Ends all faults, and waits until the processes and nodes that they stopped are running again.
  /// If called before the first process starts, it disables faults until [#faults] is called.
  ///
  /// @throws IllegalStateException outside a run
  public static void heal() throws InterruptedException {
    ProgramFaults programFaults = World.current().programFaults();
    programFaults.end();
    SimulatedMachine.await(() -> programFaults.left().isZero());
  }

  /// Waits until a condition holds, polling it every half second of virtual time. If the limit
  /// expires first, the run fails with a thread dump of all processes.
  ///
  /// While the test waits only here, a pause or partition may continue for as long as the limit, so
  /// that long leases expire. That time does not count towards the limit.
  ///
  /// @param failure the message of that failure, such as `no leader is elected`
  /// @throws Exception if the condition throws
  /// @throws IllegalArgumentException if the limit is not positive
  /// @throws IllegalStateException outside a run
  public static void await(String failure, Duration limit, Callable<Boolean> condition)
      throws Exception {
    if (!limit.isPositive()) {
      throw new IllegalArgumentException("the limit must be positive, but is " + limit);
    }
    Overtime overtime = World.current().programFaults().overtime();
    try (Overtime.Wait wait = overtime.await(TimeUnit.NANOSECONDS.convert(limit))) {
      while (!condition.call()) {
        long leftNanos = wait.leftNanos();
        if (leftNanos <= 0) {
          AssertionError expired = new AssertionError(failure, SimulatedMachine.expired(limit));
          // A thread pool would swallow it.
          Objects.requireNonNull(Carrier.current()).fail(expired);
          throw expired;
        }
        Thread.sleep(Duration.ofNanos(Math.min(leftNanos, POLL_NANOS)));
      }
    }
  }

  /// States a situation that the campaign must reach, such as `an order is retried`. The campaign
  /// fails unless the condition holds at some call in some seed. A single seed or a single shard
  /// only lists what it has not reached. Both the test and its processes can call this method.
  ///
  /// A call that never executes states nothing. To require that a line is reached, also call this
  /// with `false` at the start of the test.
  ///
  /// @throws IllegalArgumentException if the name is blank, or the run has over 1,000 names
  /// @throws IllegalStateException outside a run
  public static void sometimes(String situation, boolean holds) {
    if (situation.isBlank()) {
      throw new IllegalArgumentException(
          "a situation needs a name, such as \"an order is retried\"");
    }
    Evidence evidence = World.current().evidence();
    evidence.sometimes(ShownText.of(situation), holds);
    if (evidence.reached().size() > SITUATIONS_MAX) {
      throw new IllegalArgumentException(
          "the run names more than " + SITUATIONS_MAX + " situations: keep ids out of their names");
    }
  }

  /// Sets where threads can be preempted in processes started after this call. The default is
  /// [Preemption#SYNCHRONIZATION]. [Preemption#NONE] also applies to code that is already running.
  ///
  /// @throws IllegalStateException outside a run
  public static void preempt(Preemption where) {
    World.current().preempt(Objects.requireNonNull(where));
  }

  /// Launches a class on the calling thread, as `dcore sim run` does. It calls the class's `main`
  /// method or, if there is none, its only method annotated with `@Seeds`. The class and its
  /// libraries are loaded afresh, so they can be [preempted][#preempt], unlike the test's own code.
  ///
  /// @throws IllegalArgumentException if the caller's class path has no class that can be launched
  /// @throws IllegalStateException outside a run
  public static void launch(String className) throws Exception {
    Class<?> caller =
        StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).getCallerClass();
    World world = World.current();
    ClassPath path = Carrier.outside(() -> ClassPath.of(caller));
    ClassLoader loader = path.forMain(className, world.preemption());
    MainMethod main =
        Carrier.outside(() -> path.has(className))
            ? MainMethod.orSeeded(loader.loadClass(className)).orElse(null)
            : null;
    String problem = main == null ? "there is no such class with a main method" : main.obstacle();
    if (main == null || !problem.isEmpty()) {
      throw new IllegalArgumentException(className + " cannot be launched: " + problem);
    }
    Thread.currentThread().setContextClassLoader(loader);
    main.launch(world.simulation().seed());
  }

  /// Makes one of the test's objects, such as a checker, available to the run's processes through
  /// [#shared]. Faults do not affect the object.
  ///
  /// Each process normally loads its own copy of every class. The object's public class and
  /// interfaces, and their nested classes, are instead shared by all processes. The object's method
  /// signatures should use only these shared types and JDK types.
  ///
  /// @throws IllegalStateException outside a run
  public static void share(String name, Object object) {
    World.current().shares().put(name, object);
  }

  /// Returns the object that the test passed to [#share].
  ///
  /// @throws IllegalArgumentException if there is no such object of that type
  /// @throws IllegalStateException outside a run
  public static <T> T shared(String name, Class<T> type) {
    return World.current().shares().get(name, type);
  }

  /// From now on, an [AssertionError] fails the calling run only if it terminates a thread. By
  /// default it fails the run as soon as it is thrown or completes a future, because servers and
  /// thread pools swallow errors. Awaitility and Mockito's `timeout` work without this call.
  ///
  /// @throws IllegalStateException outside a run
  public static void allowCaughtAssertions() {
    World.current().allowCaughtAssertions();
  }

  /// From now on, a data race fails the calling run, as it does in a `@SimulatedTest`. Otherwise it
  /// is only a warning.
  ///
  /// @throws IllegalStateException outside a run
  public static void failOnRaces() {
    World.current().races().failOn(_ -> true);
  }

  /// From now on, the calling run does not report a data race that is known to be harmless.
  ///
  /// @param name the field, such as `Stats.hits`, or a method that makes one of the two accesses. A
  ///   class or a package stands for all of its members. A field does not stand for the array or
  ///   collection that it refers to
  /// @throws IllegalArgumentException if the name is malformed
  /// @throws IllegalStateException outside a run
  public static void acceptRace(String name) {
    World.current().races().accept(name);
  }

  /// From now on, calls that would leave the simulation throw an `IOException` instead of failing
  /// the run. This covers starting a subprocess, using a Unix domain socket, and contacting a host
  /// that is not a [#machine]. A library that only probes for these can then fall back.
  ///
  /// @throws IllegalStateException outside a run
  public static void failOutsideCalls() {
    OutsideCalls.of(World.current()).letFail();
  }

  /// Limits how long `main` may block in a wait that has no timeout while nodes are running. The
  /// limit is in virtual time, and applies to the rest of the current run. The default is 30
  /// minutes.
  ///
  /// @throws IllegalStateException outside a run
  public static void waitLimit(Duration limit) {
    if (!limit.isPositive()) {
      throw new IllegalArgumentException("the wait limit must be positive, but is " + limit);
    }
    World.current().waitLimit(limit);
  }

  /// Limits the total number of *turns* in the current run. In one turn, a thread runs until it
  /// blocks or is preempted. The default is 20 million.
  ///
  /// @throws IllegalStateException outside a run
  public static void turnLimit(long limit) {
    if (limit <= 0) {
      throw new IllegalArgumentException("the turn limit must be positive, but is " + limit);
    }
    World.current().turnLimit(limit);
  }

  /// Returns the virtual nanoseconds since the run began. Unlike the machines' own clocks, this
  /// clock is the same everywhere and never drifts.
  ///
  /// @throws IllegalStateException outside a run
  public static long nanos() {
    return World.current().simulation().queue().nowNanos();
  }
}
