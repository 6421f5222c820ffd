package dev.dcore.bench.membership;

import dev.dcore.kernel.cluster.swim.SwimConfig;
import dev.dcore.sim.measure.CrashDetection;
import dev.dcore.sim.measure.MeasuredCluster;
import dev.dcore.sim.measure.Traffic;
import dev.dcore.sim.measure.UpdateSpread;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/// The membership measurements taken over the life of one simulated cluster. All of them use the
/// same cluster, because bootstrapping a cluster takes most of the run time.
///
/// @param bootstrapNanos the time until all nodes had the same member list; empty on a timeout
/// @param idleBytes the bytes that each node sends per second while the cluster is idle
/// @param idleStreamBytes the part of `idleBytes` that is sent over streams instead of datagrams
/// @param updates how updates spread without packet loss
/// @param lossyUpdates how updates spread with packet loss
/// @param crashes how quickly each crash was detected
record Life(
    OptionalLong bootstrapNanos,
    double idleBytes,
    double idleStreamBytes,
    List<UpdateSpread.Sample> updates,
    List<UpdateSpread.Sample> lossyUpdates,
    List<CrashDetection.Sample> crashes) {
  static final double LOSS = 0.25;

  private static final long BOOTSTRAP_LIMIT_NANOS = Duration.ofMinutes(5).toNanos();

  /// How long to wait before measuring idle traffic, so that gossip about the last joins can die
  /// down.
  private static final long SETTLE_NANOS = Duration.ofSeconds(15).toNanos();

  /// The cluster size, the length of the idle period, and the numbers of updates and crashes to
  /// measure.
  record Plan(int nodes, int idleSeconds, int updates, int lossyUpdates, int crashes) {}

  static Life measure(SwimConfig config, long seed, Plan plan) {
    MeasuredCluster cluster = new MeasuredCluster(seed, plan.nodes, config);
    OptionalLong bootstrap = cluster.bootstrap(BOOTSTRAP_LIMIT_NANOS);
    cluster.simulation().runFor(SETTLE_NANOS);
    Traffic idle = Traffic.over(cluster, Duration.ofSeconds(plan.idleSeconds).toNanos());
    double nodeSeconds = (double) plan.nodes * Math.max(1, plan.idleSeconds);
    List<UpdateSpread.Sample> updates = new UpdateSpread(cluster).run(plan.updates);
    List<UpdateSpread.Sample> lossy = new UpdateSpread(cluster, LOSS).run(plan.lossyUpdates);
    List<CrashDetection.Sample> crashes = new CrashDetection(cluster).run(plan.crashes);
    return new Life(
        bootstrap,
        idle.bytes() / nodeSeconds,
        idle.streamBytes() / nodeSeconds,
        updates,
        lossy,
        crashes);
  }
}
