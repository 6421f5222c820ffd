package dev.dcore.sim.threads;

import java.time.Duration;

/// Measures how long a simulated thread has run without a thread switch, so that the scheduler
/// ([Carrier]) can detect a hang. It normally counts CPU time instead of elapsed time, so that an
/// overloaded machine does not make a run look hung.
final class Standstill {
  /// A thread that uses less than 0.1% of a CPU is considered blocked outside the simulation. Its
  /// CPU time would barely grow, so elapsed time is counted instead. The threshold is above zero
  /// because even a blocked virtual thread may use a little CPU, to poll the monitor that it waits
  /// for.
  private static final int BLOCKED_CPU_DIVISOR = 1_000;

  private long lastStep = -1;
  private long lastCpuNanos;
  private Duration timeSinceSwitch = Duration.ZERO;

  /// Records a sample, and returns the time since the last thread switch.
  ///
  /// @param elapsed the real time since the last call
  /// @param currentStep the run's step counter, which increases at each thread switch
  /// @param cpuNanos the total CPU time of the run's real thread
  Duration after(Duration elapsed, long currentStep, long cpuNanos) {
    Duration used = Duration.ofNanos(cpuNanos - lastCpuNanos);
    boolean usesCpu = used.compareTo(elapsed.dividedBy(BLOCKED_CPU_DIVISOR)) > 0;
    timeSinceSwitch =
        currentStep != lastStep ? Duration.ZERO : timeSinceSwitch.plus(usesCpu ? used : elapsed);
    lastStep = currentStep;
    lastCpuNanos = cpuNanos;
    return timeSinceSwitch;
  }
}
