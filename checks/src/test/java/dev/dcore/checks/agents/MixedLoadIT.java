package dev.dcore.checks.agents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.checks.released.Release;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Preemption;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Compares, in virtual time, clusters that mix release 0.4 and this build with a cluster of 0.4.
/// Each has three voters and a learner. `CommandOrderTest` is the form for `check`.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
class MixedLoadIT {
  private static final List<String> MEMBERS = List.of("n1", "n2", "n3", "n4");

  /// A burst takes few commits, so one more can double its time. A fallback that commits each call
  /// separately takes tens of times as long.
  private static final int SLOWDOWN_MAX = 2;

  @Test
  @Needs("git")
  void noFallbackSlowsAMixedCluster() throws Exception {
    String oldJars = Seeded.jarsOf(Release.of("0.4").root());
    Map<String, Long> before = nanosByLoad(oldJars, MEMBERS);
    List<String> slow = new ArrayList<>();
    for (List<String> old : List.of(List.of("n4"), List.of("n3"), MEMBERS.subList(0, 3))) {
      nanosByLoad(oldJars, old)
          .forEach(
              (load, nanos) -> {
                double ratio = (double) nanos / before.get(load);
                String line = "%s with old %s: %.2f times as long".formatted(load, old, ratio);
                IO.println(line);
                if (ratio > SLOWDOWN_MAX) {
                  slow.add(line);
                }
              });
    }
    assertEquals(List.of(), slow);
  }

  private static Map<String, Long> nanosByLoad(String oldJars, List<String> old) {
    Map<String, Long> nanos = new TreeMap<>();
    List<String> turns = new ArrayList<>();
    Simulated.run(
        1,
        () -> {
          Simulated.heal();
          Simulated.preempt(Preemption.NONE);
          Simulated.share("nanos", nanos);
          Simulated.share("turns", turns);
          for (String name : MEMBERS) {
            start(name, oldJars);
          }
          for (String name : MEMBERS) {
            if (!old.contains(name)) {
              Simulated.machine(name).kill();
              start(name, Seeded.JARS);
            }
          }
          for (String name : MEMBERS) {
            turns.add(name);
            Simulated.await(name + " is not done", Duration.ofMinutes(1), turns::isEmpty);
          }
        });
    return nanos;
  }

  private static void start(String name, String jars) throws InterruptedException {
    Simulated.machine(name)
        .classPath(jars + File.pathSeparator + Path.of("target/test-classes").toAbsolutePath())
        .start(LoadedMember.class.getName(), name);
    Thread.sleep(Duration.ofSeconds(5));
  }
}
