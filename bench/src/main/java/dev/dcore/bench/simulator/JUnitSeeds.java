package dev.dcore.bench.simulator;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Measures the CPU time of a JVM in which JUnit runs 1,000 seeds of a `@SimulatedTest` with two
/// threads. It includes the start of the JVM, of JUnit and of the simulator.
public final class JUnitSeeds {
  private static final String NAME = "1,000 seeds of a two-thread JUnit test, CPU time";
  private static final List<String> JUNIT =
      List.of(
          "org.junit.jupiter:junit-jupiter:6.1.3",
          "org.junit.platform:junit-platform-launcher:6.1.3");
  private static final int ROUNDS = 3;
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final String SOURCE =
      """
      import java.util.concurrent.Executors;
      import java.util.concurrent.atomic.AtomicInteger;
      import org.junit.jupiter.api.*;
      import org.junit.platform.engine.discovery.DiscoverySelectors;
      import org.junit.platform.launcher.core.*;
      import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

      @dev.dcore.sim.junit.SimulatedTest(seeds = 1_000)
      class CounterTest {
        AtomicInteger counter;

        @BeforeEach
        void create() { counter = new AtomicInteger(); }

        @Test
        void counts() {
          try (var pool = Executors.newFixedThreadPool(2)) {
            pool.execute(() -> counter.incrementAndGet());
            pool.execute(() -> counter.incrementAndGet());
          }
          Assertions.assertEquals(2, counter.get());
        }
      }

      class Launch {
        void main() {
          var results = new SummaryGeneratingListener();
          var test = DiscoverySelectors.selectClass(CounterTest.class);
          LauncherFactory.create()
              .execute(LauncherDiscoveryRequestBuilder.request().selectors(test).build(), results);
          Assertions.assertEquals(1, results.getSummary().getTestsSucceededCount());
          IO.println(ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis());
        }
      }
      """;

  private JUnitSeeds() {}

  /// Measures the results that `dcore bench all` publishes under the name `junit`.
  public static List<Row> published(Dcore dcore, Extent extent) throws InterruptedException {
    try {
      Path junit = dcore.scratch().resolve("junit");
      OutsideProject.in(dcore.scratch().resolve("maven")).fetch(JUNIT, junit);
      Path source = Files.writeString(dcore.scratch().resolve("CounterTest.java"), SOURCE);
      String path = String.join(":", dcore.scratch().toString(), junit + "/*", dcore.classPath());
      Child.run(LIMIT, List.of(Child.ofJdk("javac"), "-proc:none", "-cp", path, source.toString()));
      int rounds = extent.rounds(ROUNDS);
      return List.of(
          row(": first compiler only", Samples.times(rounds, () -> cpuSeconds(dcore, path, 1))),
          row(": both compilers", Samples.times(rounds, () -> cpuSeconds(dcore, path, 4))));
    } catch (IOException | TestbedFailed e) {
      return List.of(row("", Samples.failed(e)));
    }
  }

  private static double cpuSeconds(Dcore dcore, String classPath, int compilerTier)
      throws TestbedFailed {
    List<String> flags =
        List.of(
            "-XX:+EnableDynamicAgentLoading",
            "-Djdk.attach.allowAttachSelf=true",
            "-XX:TieredStopAtLevel=" + compilerTier);
    String out = Child.run(LIMIT, dcore.jvm(flags, classPath, "Launch", List.of())).out();
    return Long.parseLong(out.lines().toList().getLast()) / 1e3;
  }

  private static Row row(String variant, Samples seconds) {
    return Row.of(new Figure(NAME + variant, "s"), seconds);
  }
}
