package dev.dcore.checks.agents;

import static dev.dcore.kernel.testing.Patience.BUILD_PATIENCE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.service.Trial;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs a [Cluster] with a series of seeds. An agent reloads its classes on every start, so a seed
/// takes about half a minute, and runs fastest without the optimizing compiler.
final class Seeded {
  /// The class path of this build's agents.
  static final String JARS = jarsOf(Path.of("").toAbsolutePath().getParent());

  private static final String PASSES = " passes";

  @FunctionalInterface
  interface Scenario {
    void run(Cluster cluster) throws Exception;
  }

  private Seeded() {}

  /// @param root the root of a built checkout
  static String jarsOf(Path root) {
    return root.resolve("cli/target/lib") + "/*";
  }

  /// @param jars the class path of the agents
  static Simulated.Outcome attempt(long seed, String jars, Scenario scenario) {
    AgentLogs logs = new AgentLogs();
    return Simulated.attempt(
        new Trial(
            seed, 0, FaultChoice.DRAWN, run -> run.observe(Observer.both(run.observer(), logs))),
        () -> scenario.run(new Cluster(logs, jars)));
  }

  /// Runs seeds in a new JVM until the time is up, and asserts that all pass. At least one seed
  /// runs.
  ///
  /// @param oldJars the class path to upgrade from, or empty for no upgrade
  /// @return one line per seed, with its trace hash and its faults
  static List<String> pass(long first, Duration time, String oldJars) throws TestbedFailed {
    List<String> command = new ArrayList<>();
    command.add(Child.ofJdk("java"));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:ReservedCodeCacheSize=240m"));
    command.addAll(List.of("-XX:+UseSerialGC", "-Xmx2g"));
    command.addAll(List.of("-XX:+EnableDynamicAgentLoading", "-Djdk.attach.allowAttachSelf=true"));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Seeded.class.getName()));
    command.addAll(List.of(String.valueOf(first), time.toString(), oldJars));
    String out = Child.run(time.plus(BUILD_PATIENCE), command).out();
    IO.print(out);
    assertFalse(out.isBlank());
    assertTrue(out.lines().allMatch(line -> line.endsWith(PASSES)), out);
    return out.lines().toList();
  }

  /// Stops at the first failure, and prints the events before it.
  ///
  /// @param words the arguments of [#pass]
  public static void main(String[] words) {
    long seed = Long.parseLong(words[0]);
    long deadline = System.nanoTime() + Duration.parse(words[1]).toNanos();
    Scenario scenario =
        words[2].isEmpty() ? Cluster::runUnderFaults : cluster -> cluster.upgradeFrom(words[2]);
    do {
      Simulated.Outcome end = attempt(seed, JARS, scenario);
      var faults = end.faults().entrySet().stream().filter(each -> each.getValue() > 0).toList();
      IO.print("seed " + seed + " " + end.traceHash() + " " + faults);
      if (!end.why().isEmpty()) {
        IO.println(" fails: " + end.why() + "\n" + String.join("\n", end.lately()));
        IO.println(end.details());
        return;
      }
      IO.println(PASSES);
      seed++;
    } while (System.nanoTime() < deadline);
  }
}
