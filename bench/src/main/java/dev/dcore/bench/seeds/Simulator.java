package dev.dcore.bench.seeds;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Runs `dcore sim run` from one checkout, one seed at a time, and measures each seed's cost.
///
/// @param flags extra JVM flags
record Simulator(Path root, String flags, Consumer<String> progress) {
  private static final Duration SEED_TIMEOUT = Duration.ofMinutes(10);

  /// The number of extra seeds to request. They keep the JVM running until its CPU time and memory
  /// have been read, even if the last measured seeds fail.
  private static final int SPARE_SEEDS = 3;

  /// The cost of simulating a range of seeds.
  ///
  /// @param cpuSeconds the CPU time that the whole JVM spent on each seed. It is sampled whenever a
  ///   seed passes, so there is no entry for a failed seed or for the seed after it
  /// @param residentMib the resident memory after the last seed
  record Costs(Map<Integer, Double> cpuSeconds, double residentMib) {}

  /// Runs a range of seeds in a new JVM. If the simulator repeats a seed, only the first run is
  /// measured.
  Costs run(Program program, int first, int last) throws TestbedFailed, InterruptedException {
    Queue<String> lines = new ConcurrentLinkedQueue<>();
    List<String> command = command(program, first, last - first + 1 + SPARE_SEEDS);
    Path log = program.file().resolveSibling("sim.out");
    try (Child jvm = Child.start("the simulation of " + program.name(), command, log, lines::add)) {
      Map<Integer, Double> seconds = new TreeMap<>();
      double previousCpuSeconds = 0;
      int highestPassedSeed = first - 1;
      while (highestPassedSeed < last) {
        int seed = Child.await("a passing seed", SEED_TIMEOUT, List.of(jvm), () -> nextSeed(lines));
        double totalCpuSeconds = Machine.cpuSeconds(jvm.pid());
        if (seed == highestPassedSeed + 1) {
          seconds.put(seed, totalCpuSeconds - previousCpuSeconds);
          progress.accept(
              String.format(
                  Locale.ROOT, "seed %d took %.1f s", seed, totalCpuSeconds - previousCpuSeconds));
        }
        previousCpuSeconds = totalCpuSeconds;
        highestPassedSeed = Math.max(highestPassedSeed, seed);
      }
      return new Costs(seconds, Machine.residentMib(jvm.pid()));
    }
  }

  private static Optional<Integer> nextSeed(Queue<String> lines) {
    for (String line = lines.poll(); line != null; line = lines.poll()) {
      if (line.startsWith(Program.PASSED)) {
        return Optional.of(Integer.valueOf(line.substring(Program.PASSED.length())));
      }
    }
    return Optional.empty();
  }

  private List<String> command(Program program, int first, int runs) {
    List<String> command = simRun(root, flags, program.file(), program.classPath());
    command.addAll(List.of("--seed", String.valueOf(first), "--runs", String.valueOf(runs)));
    return command;
  }

  /// Returns a command line. It limits the JVM to one processor so that seeds run sequentially.
  static List<String> simRun(Path root, String flags, Path file, String classPath) {
    List<String> command = new ArrayList<>(List.of("env", "DCORE_NO_BUILD=1"));
    command.add("JAVA_HOME=" + System.getProperty("java.home"));
    command.add("DCORE_JVM_FLAGS=-XX:ActiveProcessorCount=1 " + flags);
    command.addAll(List.of(root.resolve("dcore").toString(), "sim", "run", file.toString()));
    command.addAll(List.of("--class-path", classPath, "--timeout", SEED_TIMEOUT.toMinutes() + "m"));
    return command;
  }
}
