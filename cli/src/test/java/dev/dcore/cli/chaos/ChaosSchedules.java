package dev.dcore.cli.chaos;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/// Chooses seeds for `dcore chaos random`.
public final class ChaosSchedules {
  private ChaosSchedules() {}

  /// Returns the seeds, starting at `first`, whose schedules have at least `faults` faults, of more
  /// than one kind.
  public static LongStream seedsWithFaults(
      long first, int faults, List<String> agents, Duration duration) {
    return LongStream.iterate(first, seed -> seed + 1)
        .filter(
            seed -> {
              List<ChaosSchedule.Step> steps = ChaosSchedule.of(seed, agents, duration).steps();
              return steps.size() >= faults
                  && steps.stream().map(step -> step.fault().getClass()).distinct().count() > 1;
            });
  }
}
