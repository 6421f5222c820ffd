package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Latencies;
import dev.dcore.bench.kv.KvMeasured;
import java.io.IOException;
import java.time.Duration;

/// A timed benchmark run, called a "turn": one client runs one workload for a given time.
@FunctionalInterface
interface Turn {
  KvMeasured run(Duration time) throws IOException, InterruptedException;

  default KvMeasured warmUp(Duration time) throws IOException, InterruptedException {
    return run(time);
  }

  /// Builds the result of a run that has just finished without errors.
  static KvMeasured measured(Latencies latencies, long beganNanos) {
    long elapsedNanos = System.nanoTime() - beganNanos;
    return new KvMeasured(
        latencies.count(),
        0,
        elapsedNanos,
        latencies.quantile(0.5),
        latencies.quantile(0.99),
        latencies.quantile(1),
        "");
  }
}
