package dev.dcore.bench.figures;

import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The resources that a set of processes used during a timed run. A thread that exits during the
/// run counts only in `cpuSeconds`, because Linux discards its other counters.
///
/// @param compilerSeconds the part of `cpuSeconds` spent in the JIT compilers
/// @param wakeUps voluntary context switches
public record Usage(double cpuSeconds, double compilerSeconds, long wakeUps) {
  static final Usage NONE = new Usage(0, 0, 0);

  @FunctionalInterface
  interface Meter {
    Reading start(List<Long> pids) throws TestbedFailed;
  }

  @FunctionalInterface
  public interface Reading {
    Usage sinceStart() throws TestbedFailed;
  }

  /// Starts measuring these processes. This is the [Meter] used outside tests.
  public static Reading start(List<Long> pids) throws TestbedFailed {
    Map<Long, Usage> usageAtStart = byThread(pids);
    return () ->
        byThread(pids).entrySet().stream()
            .map(each -> each.getValue().minus(usageAtStart.getOrDefault(each.getKey(), NONE)))
            .reduce(NONE, Usage::plus);
  }

  /// Returns usage by thread id. A process's total CPU time is attributed to its main thread.
  static Map<Long, Usage> byThread(List<Long> pids) throws TestbedFailed {
    Map<Long, Usage> usageByThread = new HashMap<>();
    for (long pid : pids) {
      for (Machine.Task task : Machine.tasks(pid)) {
        // Matches HotSpot's "C2 CompilerThread0" and similar names, which Linux truncates to 15
        // characters.
        double compiler = task.name().endsWith(" CompilerThre") ? task.cpuSeconds() : 0;
        double process = task.id() == pid ? Machine.cpuSeconds(pid) : 0;
        usageByThread.put(task.id(), new Usage(process, compiler, task.wakeUps()));
      }
    }
    return usageByThread;
  }

  Usage plus(Usage other) {
    return new Usage(
        cpuSeconds + other.cpuSeconds,
        compilerSeconds + other.compilerSeconds,
        wakeUps + other.wakeUps);
  }

  private Usage minus(Usage other) {
    return plus(new Usage(-other.cpuSeconds, -other.compilerSeconds, -other.wakeUps));
  }

  public double compilerShare() {
    return cpuSeconds == 0 ? 0 : compilerSeconds / cpuSeconds;
  }
}
