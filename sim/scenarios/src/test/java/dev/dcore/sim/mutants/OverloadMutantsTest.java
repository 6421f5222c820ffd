package dev.dcore.sim.mutants;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Mutants whose slowness causes further work. They are harmless while computing is free.
class OverloadMutantsTest extends ScenarioMutantsTest {
  private static final String KERNEL = "kernel/src/main/java/dev/dcore/kernel/internal/";

  static final List<Mutant> MUTANTS =
      List.of(
          new Mutant(
              "works-for-callers-that-have-left",
              KERNEL + "store/client/Client.java",
              "ClientOperation operation = byTicket.get(ticket);",
              "ClientOperation operation = null;",
              1),
          new Mutant(
              "slow-handshake-makes-the-first-copy-ask-others",
              KERNEL + "protocols/crdt/FirstCopy.java",
              "private static final long QUERY_TIMEOUT_NANOS = Handshakes.TIMEOUT.toNanos();",
              "private static final long QUERY_TIMEOUT_NANOS = 2_000_000_000;",
              3));

  OverloadMutantsTest() {
    super(MUTANTS, OverloadRun.class);
  }

  /// Either defence suffices, so this takes two mutants.
  @Test
  @Tag("soak-only")
  void anUnpacedGreetingIsFound() {
    Mutant greeting =
        new Mutant(
            "new-leader-greets-everyone-at-once",
            KERNEL + "replica/bootstrap/SecondStoreDetector.java",
            "private static final int QUOTA_MIN = 2;",
            "private static final int QUOTA_MIN = 64;",
            2);
    String line = "boolean wasIdle = !busy.containsKey(step.machine);";
    Mutant unpaced =
        new Mutant(
            "outbound-handshakes-are-not-paced",
            "sim/engine/src/main/java/dev/dcore/sim/transport/SimHandshakes.java",
            line,
            "if (step.number % 2 == 0) { cpu.chargeHandshake(step.machine, STEPS[step.number]);"
                + " queue.in(cpu.backlogNanos(step.machine), () -> onTaken(step)); return; } "
                + line,
            2);
    Map<String, byte[]> classes = new TreeMap<>(MutantCompiler.compile(greeting));
    classes.putAll(MutantCompiler.compile(unpaced));
    var run = Zoo.load(classes, OverloadRun.class);

    assertTrue(
        LongStream.iterate(2, seed -> seed + 3)
            .limit(10)
            .mapToObj(run)
            .anyMatch(found -> !found.isEmpty()));
  }
}
