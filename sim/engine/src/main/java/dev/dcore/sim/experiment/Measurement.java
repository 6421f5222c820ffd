package dev.dcore.sim.experiment;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.costs.Costs;
import dev.dcore.sim.costs.Usage;
import dev.dcore.sim.runtime.Simulation;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The results of one simulated load test. A statistic without any sample is NaN.
///
/// @param seconds the length of the measurement, in virtual time
/// @param throughput successful operations per second
/// @param failed the fraction of operations that failed or timed out, including those that were
///   still in flight when the measurement ended
/// @param firstFailure the reason for the first failure, or null if there was none
/// @param saturated whether an open-loop load exceeded what the nodes could serve. Latencies then
///   grow with the length of the run
/// @param regions the latencies of each client region, by name
/// @param messages the number of messages between nodes per successful operation, including
///   heartbeats and gossip
/// @param bytes the size of those messages, per successful operation
/// @param busiest the resource that is most likely the bottleneck
/// @param outageMillis the longest period without a successful write after the first fault began
/// @param recovered whether that outage was over by the end of the run
@Internal
public record Measurement(
    double seconds,
    double throughput,
    double failed,
    @Nullable String firstFailure,
    boolean saturated,
    Latency latency,
    Latency reads,
    Latency writes,
    Map<String, Latency> regions,
    double messages,
    double bytes,
    Usage busiest,
    double outageMillis,
    boolean recovered) {
  /// Latency statistics of successful operations, in milliseconds.
  public record Latency(double mean, double p50, double p90, double p99) {}

  /// Where an experiment runs, and under which load.
  ///
  /// @param placement the index of each node's region
  public record Setup(Costs costs, List<Integer> placement, Load load) {}

  /// Runs an experiment once. The same arguments give the same results on any machine.
  ///
  /// @param watch receives the simulation before it starts
  /// @throws AssertionError if a node fails, no write succeeds even without load, or the history is
  ///   not linearizable
  public static Measurement take(
      Experiment experiment, Setup setup, long seed, Consumer<Simulation> watch) {
    return LoadResult.take(experiment, setup, seed, watch).figures();
  }
}
