package dev.dcore.sim.leaderless;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToLongFunction;

/// Measures the traffic and the propagation time of a CRDT update, on complete nodes with the
/// default settings and a network without faults. Traffic includes everything that the replicas
/// send during a measurement, such as anti-entropy, but excludes the headers of frames and of lower
/// layers.
final class CrdtSpread {
  private static final long LIMIT_NANOS = Duration.ofMinutes(5).toNanos();
  private static final long POLL_NANOS = Duration.ofSeconds(1).toNanos();

  /// Each value is an 8-byte number followed by this much padding, for a total of 100 bytes.
  private static final int PADDING_BYTES = 92;

  /// The result of one measurement.
  ///
  /// @param secondsToConverge for each update, the time from the call until the update is durable
  ///   on every replica
  record Result(double messagesPerUpdate, double bytesPerUpdate, List<Double> secondsToConverge) {}

  private final Simulation simulation;
  private final List<SimProcess> nodes;
  private final Choice writerChoice;

  /// The start time of each update, indexed by the update's number.
  private final List<Long> startNanos = new ArrayList<>();

  /// The replicas that have received each update.
  private final List<BitSet> holders = new ArrayList<>();

  private final List<Double> seconds = new ArrayList<>();

  /// Starts a cluster, and waits until all its members are replicas.
  CrdtSpread(int size, long seed) {
    MeasuredCluster cluster = new MeasuredCluster(seed, size, SwimConfig.DEFAULT);
    simulation = cluster.simulation();
    nodes = simulation.processes();
    writerChoice = simulation.choices("measure").choice("writer");
    nodes.forEach(
        node -> node.services(List.of(host -> new Leaderless(host, LeaderlessConfig.DEFAULT))));
    Invariant.check(cluster.bootstrap(LIMIT_NANOS).isPresent(), "the cluster did not form");
    for (SimProcess node : nodes) {
      node.ask(new Questions.Subscribe(Data.MAP, entry -> onArrived(node, entry.key())), _ -> {});
    }
    Result _ = measure(1, Duration.ZERO);
    long limit = simulation.queue().nowNanos() + LIMIT_NANOS;
    while (sum(status -> status.roster().size()) < (long) size * size) {
      Invariant.check(simulation.queue().nowNanos() < limit, "the replica lists did not converge");
      simulation.runFor(POLL_NANOS);
    }
  }

  /// Makes updates of distinct keys on random members, and waits until every replica has them.
  Result measure(int updates, Duration interval) {
    long messages = -sum(status -> status.counts().messagesSent());
    long bytes = -sum(status -> status.counts().bytesSent());
    seconds.clear();
    for (int i = 0; i < updates; i++) {
      simulation.queue().in(i * interval.toNanos(), this::update);
    }
    long limit = simulation.queue().nowNanos() + updates * interval.toNanos() + LIMIT_NANOS;
    boolean arrived = simulation.queue().runUntil(() -> seconds.size() == updates, limit);
    Invariant.check(arrived, "an update did not reach every replica");
    messages += sum(status -> status.counts().messagesSent());
    bytes += sum(status -> status.counts().bytesSent());
    return new Result((double) messages / updates, (double) bytes / updates, List.copyOf(seconds));
  }

  private void update() {
    int number = startNanos.size();
    startNanos.add(simulation.queue().nowNanos());
    holders.add(new BitSet());
    Change put = new Change.Put(Bytes.ofLong(number), Data.value(number, PADDING_BYTES));
    nodes
        .get(writerChoice.below(nodes.size()))
        .ask(
            new Questions.Update(Data.MAP, List.of(put), Consistency.ONE, LIMIT_NANOS),
            answer -> Invariant.check(answer.ok(), answer.refusal().sentence()));
  }

  private void onArrived(SimProcess node, byte[] key) {
    int number = Math.toIntExact(Bytes.getLong(key, 0));
    BitSet updatedReplicas = holders.get(number);
    if (!updatedReplicas.get(node.index())) {
      updatedReplicas.set(node.index());
      if (updatedReplicas.cardinality() == nodes.size()) {
        seconds.add((simulation.queue().nowNanos() - startNanos.get(number)) / 1e9);
      }
    }
  }

  private long sum(ToLongFunction<Status> figure) {
    List<Long> perNode = new ArrayList<>();
    for (SimProcess node : nodes) {
      node.ask(new Questions.AskStatus(), answer -> perNode.add(figure.applyAsLong(answer.get())));
    }
    long limit = simulation.queue().nowNanos() + LIMIT_NANOS;
    Invariant.check(
        simulation.queue().runUntil(() -> perNode.size() == nodes.size(), limit),
        "a replica did not report its status");
    return perNode.stream().mapToLong(Long::longValue).sum();
  }
}
