package dev.dcore.checks.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.loading.Reuse;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import dev.dcore.testbed.process.Child;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Checks that third-party libraries work under faults, and that a seed produces the same run in
/// every JVM.
@Tag("slow")
@Tag("soak")
class LibrariesIT {
  private static final int SEEDS = Soak.size("dcore.libraries.seeds", 1, 12);

  private static final List<Programs> IN_CHECK = List.of(Programs.ZOOKEEPER, Programs.GRPC);

  /// The first seed, chosen because it makes all machines lose power.
  private static final long FIRST = 2;

  /// The first JVM reloads all classes for each run. The second reuses classes, and runs the
  /// programs and seeds in reverse so that its caches differ. With several seeds, a third JVM
  /// reuses classes in the original order.
  @Test
  @Timeout(value = 2, unit = TimeUnit.HOURS)
  void everyProgramRecoversAndRepeatsOnReusedClassesInAnotherJvm() throws Exception {
    List<Programs> all = Soak.ON ? List.of(Programs.values()) : IN_CHECK;
    List<Long> seeds = LongStream.range(FIRST, FIRST + SEEDS).boxed().toList();

    List<String> first = traces(all, seeds, false);
    List<String> second = traces(all.reversed(), seeds.reversed(), true);

    assertEquals(all.size() * SEEDS, first.size(), first::toString);
    assertTrue(first.stream().allMatch(each -> each.endsWith(" passes")), first::toString);
    for (Programs program : all) {
      String struck = program + " " + FIRST + " .*POWER_LOSS_OF_ALL=[1-9].*";
      assertTrue(first.stream().anyMatch(each -> each.matches(struck)), first::toString);
    }
    assertEquals(first, second);
    if (SEEDS > 1) {
      assertEquals(first, traces(all, seeds, true));
    }
  }

  /// The first 300 seeds are warm-up: they fill the class loader pool and JIT-compile most code.
  @Test
  @Tag("soak-only")
  void memoryStaysLevelOver500Seeds() throws Exception {
    List<Long> kilobytes =
        output(Footprint.class, true, Stream.of(Programs.REACTOR.name()))
            .map(Long::valueOf)
            .toList();

    IO.println("kilobytes after each 100 seeds: " + kilobytes);
    assertEquals(5, kilobytes.size());
    assertTrue(kilobytes.getLast() < 1.05 * kilobytes.get(2), kilobytes::toString);
  }

  private static List<String> traces(List<Programs> programs, List<Long> seeds, boolean reuses)
      throws Exception {
    String numbers = seeds.stream().map(String::valueOf).collect(Collectors.joining(","));
    Stream<String> words = Stream.concat(Stream.of(numbers), programs.stream().map(Enum::name));
    return output(Seeded.class, reuses, words).sorted().toList();
  }

  /// Runs a class in a new JVM. A JVM that reuses classes also gets a different CPU count, heap
  /// size, language and time zone, as if it ran on another machine.
  private static Stream<String> output(Class<?> main, boolean reuses, Stream<String> words)
      throws Exception {
    Stream<String> java =
        Stream.of(
            Child.ofJdk("java"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:MarkSweepDeadRatio=0", // Or dead objects would count as used memory.
            "-XX:+EnableDynamicAgentLoading",
            "-Djdk.attach.allowAttachSelf=true",
            "-D" + Reuse.PROPERTY + "=" + reuses,
            "-XX:ActiveProcessorCount=" + (reuses ? 16 : 1),
            "-XX:MaxRAMPercentage=" + (reuses ? 30 : 25),
            "-Duser.language=" + (reuses ? "de" : "en"),
            "-Duser.timezone=" + (reuses ? "Asia/Kathmandu" : "UTC"),
            "-cp",
            System.getProperty("java.class.path"),
            main.getName());
    Duration limit = Duration.ofMinutes(10).multipliedBy(SEEDS);
    return Child.run(limit, Stream.concat(java, words).toList()).out().lines();
  }

  /// Shows that the checker can fail. Without syncs, servers may instead refuse to start, so the
  /// test tries several seeds.
  @Test
  @Tag("soak-only")
  void zooKeeperWithoutSyncsLosesAcknowledgedWrites() {
    var faults = new FaultChoice(List.of(FaultKind.POWER_LOSS_OF_ALL), FaultChoice.Strength.LIGHT);

    assertTrue(
        LongStream.rangeClosed(1, 20)
            .mapToObj(seed -> new Trial(seed, 0, faults, _ -> {}))
            .map(trial -> Simulated.attempt(trial, () -> Ensemble.underFaults(false)))
            .anyMatch(end -> end.why().startsWith("the history is not linearizable")));
  }
}
