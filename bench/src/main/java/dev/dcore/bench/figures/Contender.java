package dev.dcore.bench.figures;

import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.List;

/// A system that a benchmark ([Contest]) compares with others under the same load. A "turn" is one
/// timed run of the load. A contender that throws gets no further turns.
public interface Contender {
  /// The result of running the load once.
  interface Turn {
    /// The number of successful operations.
    long operations();

    long errors();

    String firstError();

    double perSecond();

    long p50Nanos();

    long p99Nanos();
  }

  String title();

  /// The system's version and relevant settings.
  String version();

  /// Returns the process IDs of the system's servers and of its load generator.
  List<Long> pids() throws TestbedFailed;

  Turn run(Duration time) throws TestbedFailed, InterruptedException;

  /// Prepares a turn, for example by finding the leader. This is not measured.
  default void resume() throws TestbedFailed, InterruptedException {}

  /// Stops any busy polling, to leave the CPU to the other contenders.
  default void pause() throws TestbedFailed, InterruptedException {}
}
