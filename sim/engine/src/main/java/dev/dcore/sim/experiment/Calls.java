package dev.dcore.sim.experiment;

import dev.dcore.sim.costs.Hardware;
import dev.dcore.sim.history.Operation;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Simulates the clients' calls in a load test. It routes each request from its client's region to
/// the nearest running node, returns the response, and records the history for the linearizability
/// check.
final class Calls implements Observer {
  /// A client gives up after this time, and never retries.
  static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  /// The assumed size of a client's request or response.
  private static final int MESSAGE_BYTES = 64;

  private final Simulation simulation;
  private final Hardware hardware;
  private final Subject.RunningSystem system;
  private final List<Call> calls = new ArrayList<>();

  /// For each region, the running nodes with the shortest round trip. The region's requests go to
  /// these nodes in round-robin order.
  private final List<List<SimProcess>> nearest = new ArrayList<>();

  private final int[] roundRobinCounters;

  /// An index into `calls`. Every call before this index has ended.
  private int oldest;

  private int inFlight;
  private String lastFailure = "no node has answered";

  Calls(Hardware hardware, Subject.RunningSystem system) {
    this.simulation = system.simulation();
    this.hardware = hardware;
    this.system = system;
    this.roundRobinCounters = new int[hardware.costs().regions().names().size()];
    simulation.observe(Observer.both(simulation.observer(), this));
    findNearest();
  }

  /// One request.
  final class Call implements Subject.Reply {
    final Request request;
    final int region;
    final long sentNanos = simulation.queue().nowNanos();
    private final SimProcess node;
    private final Consumer<Call> onEnd;
    private boolean ended;
    private boolean isRejected;
    private long answeredNanos = Operation.NEVER;
    private long answer;
    private @Nullable String failure;

    private Call(Request request, int region, SimProcess node, Consumer<Call> onEnd) {
      this.request = request;
      this.region = region;
      this.node = node;
      this.onEnd = onEnd;
    }

    boolean succeeded() {
      return answeredNanos != Operation.NEVER;
    }

    /// Returns why the call failed, or null if it has not failed.
    @Nullable String failure() {
      return failure;
    }

    long latencyNanos() {
      return answeredNanos - sentNanos;
    }

    private void arrive() {
      if (node.running()) {
        system.dispatcher().ask(node, request, this);
      } else {
        isRejected = true;
        fail(node + " is down");
      }
    }

    @Override
    public void answered(long value) {
      reply(
          () -> {
            answer = value;
            answeredNanos = simulation.queue().nowNanos();
            end();
          });
    }

    @Override
    public void rejected(String reason) {
      isRejected = true;
      failed(reason);
    }

    @Override
    public void failed(String reason) {
      reply(() -> fail(reason));
    }

    private void reply(Runnable onArrival) {
      Runnable deliverIfPending =
          () -> {
            if (!ended) {
              onArrival.run();
            }
          };
      simulation.network().reply(node.index(), region, MESSAGE_BYTES, deliverIfPending);
    }

    private void fail(String reason) {
      if (!ended) {
        failure = reason;
        lastFailure = reason;
        end();
      }
    }

    private void end() {
      ended = true;
      inFlight--;
      onEnd.accept(this);
    }
  }

  /// Sends a request from a client in the given region.
  ///
  /// @param onEnd a callback that runs once, when the client has received a response or has given
  ///   up
  void send(Request request, int region, Consumer<Call> onEnd) {
    if (calls.size() == Load.OPERATIONS_MAX) {
      throw new AssertionError(
          "the run has more than 2,000,000 operations: lower the load, or measure for less time");
    }
    List<SimProcess> near = nearest.get(region);
    Call call =
        new Call(request, region, near.get(roundRobinCounters[region]++ % near.size()), onEnd);
    calls.add(call);
    inFlight++;
    // If there is no older call to watch, the timeout timer is not running. Start it.
    if (oldest == calls.size() - 1) {
      simulation.queue().in(TIMEOUT_NANOS, this::expire);
    }
    simulation.network().request(region, call.node.index(), MESSAGE_BYTES, call::arrive);
  }

  /// Fails the calls that have timed out. One timer serves all calls, because they time out in the
  /// order in which they were sent.
  private void expire() {
    for (; oldest < calls.size(); oldest++) {
      Call call = calls.get(oldest);
      long remainingNanos = call.sentNanos + TIMEOUT_NANOS - simulation.queue().nowNanos();
      if (!call.ended && remainingNanos > 0) {
        simulation.queue().in(remainingNanos, this::expire);
        return;
      }
      call.fail(call.node + " did not answer");
    }
  }

  @Override
  public void started(SimProcess process) {
    findNearest();
  }

  /// Fails the node's calls at once, and directs new ones to another node.
  @Override
  public void stopped(SimProcess process) {
    findNearest();
    for (Call call : calls.subList(oldest, calls.size())) {
      if (!call.ended && call.node.equals(process)) {
        simulation.queue().in(0, () -> call.fail(process + " has stopped"));
      }
    }
  }

  private void findNearest() {
    List<SimProcess> running = system.nodes().stream().filter(SimProcess::running).toList();
    List<SimProcess> candidates = running.isEmpty() ? system.nodes() : running;
    nearest.clear();
    for (int region = 0; region < roundRobinCounters.length; region++) {
      int from = region;
      long minRoundTrip =
          candidates.stream().mapToLong(it -> distance(from, it)).min().orElseThrow();
      nearest.add(candidates.stream().filter(it -> distance(from, it) == minRoundTrip).toList());
    }
  }

  private long distance(int region, SimProcess node) {
    int nodeRegion = hardware.regionOf(node.index());
    return hardware.costs().regions().link(region, nodeRegion).roundTripNanos();
  }

  boolean allEnded() {
    return inFlight == 0;
  }

  /// How long the oldest request in flight has waited, or 0 if there is none.
  long longestWaitNanos() {
    return calls.subList(oldest, calls.size()).stream()
        .filter(call -> !call.ended)
        .mapToLong(call -> simulation.queue().nowNanos() - call.sentNanos)
        .findFirst()
        .orElse(0);
  }

  /// The reason for the most recent failure.
  String lastFailure() {
    return lastFailure;
  }

  /// Returns all calls except rejected ones. An operation's client id is the number of its node.
  List<Operation<Request, Long>> history() {
    List<Operation<Request, Long>> history = new ArrayList<>(calls.size());
    for (Call call : calls) {
      if (!call.isRejected) {
        Long answer = call.succeeded() ? call.answer : null;
        int node = call.node.index() + 1;
        history.add(
            new Operation<>(node, call.request, answer, call.sentNanos, call.answeredNanos));
      }
    }
    return history;
  }
}
