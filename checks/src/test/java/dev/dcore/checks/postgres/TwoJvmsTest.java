package dev.dcore.checks.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import dev.dcore.postgres.SimulatedPostgres;
import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.monitoring.events.Content;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.service.Trial;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two JVMs run the same seeds of [Contender] at once, in opposite orders. Each uses all cores, so
/// each is the other's load.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
@Needs({"postgresql", "gcc", "libc6-dev"})
class TwoJvmsTest {
  /// What the server must have sent in some seed, or the comparison proves little.
  private static final List<String> EXPECTED =
      List.of(
          "deadlock detected",
          "due to lock timeout",
          "due to statement timeout",
          "due to idle-in-transaction timeout",
          "due to user request",
          "due to administrator command",
          "could not serialize",
          "committed at"); // The payload of a notification.

  @Test
  void aSeedSendsTheSameBytesAtTheSameTimes() throws Exception {
    int count = Soak.size("dcore.postgres.seeds", 4, 50);
    List<Long> seeds = LongStream.range(0, count).mapToObj(i -> Soak.FRESH_SEED + i).toList();

    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<List<String>> other = thread.submit(() -> inNewJvm(seeds.reversed()).reversed());
      List<String> lines = inNewJvm(seeds);

      assertEquals(count, lines.size(), lines::toString);
      assertIterableEquals(lines, other.get());
      EXPECTED.forEach(text -> assertTrue(lines.toString().contains(text), "never sent: " + text));
      lines.forEach(line -> assertTrue(line.endsWith(" passes"), line));
    }
  }

  private static List<String> inNewJvm(List<Long> seeds) throws TestbedFailed {
    Stream<String> java =
        Stream.of(
            Child.ofJdk("java"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:+EnableDynamicAgentLoading",
            "-Djdk.attach.allowAttachSelf=true",
            "--class-path=" + System.getProperty("java.class.path"),
            TwoJvmsTest.class.getName());
    List<String> command = Stream.concat(java, seeds.stream().map(String::valueOf)).toList();
    return Child.run(Duration.ofMinutes(15), command).out().lines().toList();
  }

  /// Prints a line for each seed.
  public static void main(String[] seeds) throws Exception {
    List<Callable<String>> runs = new ArrayList<>();
    for (String seed : seeds) {
      runs.add(() -> run(Long.parseLong(seed)));
    }
    try (var cores = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
      for (Future<String> line : cores.invokeAll(runs)) {
        IO.println(line.get());
      }
    }
  }

  private static String run(long seed) {
    StringBuilder sent = new StringBuilder();
    Trial trial = new Trial(seed, 0, FaultChoice.DRAWN, simulation -> tap(simulation, sent));
    Simulated.Outcome end = Simulated.attempt(trial, TwoJvmsTest::contend);
    return "seed %d, trace %s, bytes %s, with %s: %s"
        .formatted(
            seed,
            end.traceHash(),
            UUID.nameUUIDFromBytes(sent.toString().getBytes(StandardCharsets.UTF_8)),
            EXPECTED.stream().filter(text -> sent.indexOf(text) >= 0).toList(),
            end.why().isEmpty() ? "passes" : end.why());
  }

  private static void tap(Simulation simulation, StringBuilder sent) {
    Observer tap =
        new Observer() {
          @Override
          public void noted(TraceEvent event) {
            if (event instanceof Content content) {
              sent.append(simulation.queue().nowNanos()).append(content.machine());
              sent.append(content.text().get());
            }
          }
        };
    simulation.observe(Observer.both(simulation.observer(), tap));
  }

  private static void contend() throws Exception {
    Simulated.heal();
    String url =
        SimulatedPostgres.on(Simulated.machine("db")).sql(Contender.SCHEMA).start().jdbcUrl();
    var one = Simulated.machine("one").start(Contender.class, url);
    var two = Simulated.machine("two").start(Contender.class, url);
    Thread.sleep(500);
    Simulated.machine("db").stop();
    SimulatedPostgres.on(Simulated.machine("db")).start();
    Simulated.faults(Duration.ofSeconds(4));
    Thread.sleep(Duration.ofSeconds(4));
    Simulated.heal();
    one.awaitExit();
    two.awaitExit();
  }
}
