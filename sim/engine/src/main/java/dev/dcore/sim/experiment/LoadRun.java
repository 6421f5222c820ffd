package dev.dcore.sim.experiment;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.time.EventQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Runs one load test on running nodes: waits until writes succeed, warms up, and measures the
/// [Load] during a [Window]. In an *open-loop* load, requests arrive at a given rate. In a
/// *closed-loop* load, each client sends its next request when the previous one has ended.
///
/// Each simulated operation costs real time, so the phases are as short as possible. Their lengths
/// are multiples of the *idle latency*, which is the latency of a write from the slowest region
/// without load.
final class LoadRun {
  private static final long PROBE_NANOS_MAX = Duration.ofMinutes(1).toNanos();
  private static final long CLOSED_NANOS_MAX = Duration.ofMinutes(10).toNanos();
  private static final long RECOVERY_NANOS = Duration.ofSeconds(10).toNanos();

  /// A client waits this long after a failure.
  private static final long BACKOFF_NANOS = Duration.ofMillis(10).toNanos();

  /// The minimum length of the warm-up, as a multiple of the idle latency. In a closed loop, the
  /// warm-up also continues until this many requests per client have ended.
  private static final int WARM_UP_ROUNDS = 2;

  /// An open-loop window is extended while the backlog is still changing, but at most by this
  /// factor. A backlog that has not stabilized by then is assumed to grow forever.
  private static final int EXTENSION_FACTOR_MAX = 3;

  /// Minimum number of requests to measure per closed-loop client. Batching makes such clients move
  /// in lockstep, so the window must span several rounds.
  private static final int ROUNDS = 10;

  /// A request is overdue after this many idle latencies.
  private static final int OVERDUE_FACTOR = 2;

  private final Load load;
  private final Simulation simulation;
  private final EventQueue queue;
  private final Hardware hardware;
  private final Subject.Time time;
  private final Calls calls;
  private final Requests requests;
  private final Choice arrivalGaps;
  private final Choice regionChoice;
  private Window window;
  private boolean finished;

  LoadRun(Load load, int keys, Hardware hardware, Subject.RunningSystem system) {
    this.load = load;
    this.simulation = system.simulation();
    Choices choices = simulation.choices("load");
    this.queue = simulation.queue();
    this.hardware = hardware;
    this.time = system.time();
    this.calls = new Calls(hardware, system);
    this.requests = new Requests(load.reads(), keys, load.skew(), choices);
    this.arrivalGaps = choices.choice("gap");
    this.regionChoice = choices.choice("region");
    this.window = new Window(load, hardware, queue.nowNanos(), 0);
  }

  /// The measurements, and the history of operations, which has not been checked for
  /// linearizability yet. It includes the warm-up, which ends at `fromNanos`.
  record Result(LoadResult figures, List<Operation<Request, Long>> history, long fromNanos) {}

  /// Runs all phases of the test.
  ///
  /// @throws AssertionError if no write succeeds even without load
  Result run() {
    long _ = probe(); // The first writes open connections and sessions.
    long idleNanos = probe();
    switch (load.arrivals()) {
      case Load.Open(double rate) -> runOpen(rate, idleNanos);
      case Load.Closed(int clients) -> runClosed(clients, idleNanos);
    }
    finished = true;
    boolean overdue = calls.longestWaitNanos() > OVERDUE_FACTOR * idleNanos;
    Runnable drain = () -> runFor(Calls.TIMEOUT_NANOS + 1, calls::allEnded);
    return new Result(
        window.close(queue.nowNanos(), overdue, drain), calls.history(), window.startNanos);
  }

  /// Sends a write from each region, retrying until it succeeds. Returns the highest latency, which
  /// is the idle latency.
  private long probe() {
    Map<Integer, Long> latencies = new TreeMap<>();
    load.regions().forEach(region -> probe(region, latencies));
    runFor(PROBE_NANOS_MAX, () -> latencies.size() == load.regions().size());
    for (int region : load.regions()) {
      if (!latencies.containsKey(region)) {
        throw new AssertionError(
            "no write from "
                + hardware.costs().regions().names().get(region)
                + " succeeds within a minute, even without load: "
                + calls.lastFailure());
      }
    }
    return latencies.values().stream().reduce(1L, Math::max);
  }

  private void probe(int region, Map<Integer, Long> latencies) {
    calls.send(
        requests.nextWrite(),
        region,
        call -> {
          if (call.succeeded()) {
            latencies.put(region, call.latencyNanos());
          } else {
            queue.in(BACKOFF_NANOS, () -> probe(region, latencies));
          }
        });
  }

  private void runOpen(double rate, long idleNanos) {
    long minNanos = Math.max(idleNanos, (long) (load.operations() / rate * 1e9));
    sendOpenLoop(Math.round(1e9 / rate));
    runFor(Math.max(WARM_UP_ROUNDS * idleNanos, minNanos / 10), () -> false);
    long maxNanos =
        Math.max(EXTENSION_FACTOR_MAX * minNanos, Window.LATENCIES_PER_WINDOW_MIN * idleNanos);
    measure(idleNanos, minNanos, maxNanos, () -> window.isBalanced(queue.nowNanos(), idleNanos));
  }

  private void sendOpenLoop(long gapMeanNanos) {
    if (!finished) {
      window.onSent();
      int region = load.regions().get(regionChoice.below(load.regions().size()));
      calls.send(requests.next(), region, call -> window.onEnded(call, queue.nowNanos()));
      queue.in(arrivalGaps.exponential(gapMeanNanos), () -> sendOpenLoop(gapMeanNanos));
    }
  }

  private void runClosed(int clients, long idleNanos) {
    for (int region : load.regions()) {
      for (int client = 0; client < clients; client++) {
        queue.in(arrivalGaps.between(0, idleNanos), () -> sendClosedLoop(region));
      }
    }
    long totalClients = (long) clients * load.regions().size();
    runFor(WARM_UP_ROUNDS * idleNanos, () -> false);
    runFor(CLOSED_NANOS_MAX, () -> window.ended() >= WARM_UP_ROUNDS * totalClients);
    long minOperations = Math.max(load.operations(), ROUNDS * totalClients);
    measure(
        idleNanos,
        WARM_UP_ROUNDS * idleNanos,
        CLOSED_NANOS_MAX,
        () -> window.ended() >= minOperations);
  }

  private void sendClosedLoop(int region) {
    if (!finished) {
      window.onSent();
      calls.send(
          requests.next(),
          region,
          call -> {
            window.onEnded(call, queue.nowNanos());
            queue.in(call.succeeded() ? 0 : BACKOFF_NANOS, () -> sendClosedLoop(region));
          });
    }
  }

  /// Runs the measurement window. If the load specifies a window length or faults, these determine
  /// how long it lasts. Otherwise it lasts at least `minNanos`, and then until `isComplete` returns
  /// true or `maxNanos` have passed in total.
  private void measure(long idleNanos, long minNanos, long maxNanos, BooleanSupplier isComplete) {
    window = new Window(load, hardware, queue.nowNanos(), OVERDUE_FACTOR * idleNanos);
    long lastFaultNanos = 0;
    for (TimedFault fault : load.faults()) {
      fault.schedule(simulation);
      lastFaultNanos =
          Math.max(lastFaultNanos, Math.max(fault.from().toNanos(), fault.until().toNanos()));
    }
    if (!load.window().isZero()) {
      runFor(load.window().toNanos(), () -> false);
    } else if (!load.faults().isEmpty()) {
      runFor(lastFaultNanos + RECOVERY_NANOS, () -> false);
    } else {
      runFor(minNanos, () -> false);
      runFor(maxNanos - minNanos, isComplete);
    }
  }

  private void runFor(long nanos, BooleanSupplier until) {
    time.advanceUntil(until, queue.nowNanos() + Math.max(0, nanos));
  }
}
