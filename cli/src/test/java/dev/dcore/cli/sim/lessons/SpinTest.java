package dev.dcore.cli.sim.lessons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.sim.source.ProtocolFile;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.sim.check.Bounds;
import dev.dcore.sim.check.CheckResult;
import dev.dcore.sim.check.CheckResult.Verdict;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An independent model checker reaches the same verdicts on the same protocols, written in
/// Promela. The short form is [StartersTest].
@Tag("slow")
@Needs({"spin", "gcc"})
@Tag("soak")
@Tag("soak-only")
final class SpinTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # protocol,       mistake,             crashes, timers, violated
          paxos,            ,                    1,       1,      false
          paxos,            IGNORES_ACCEPTED,    0,       1,      true
          paxos,            REPLIES_BEFORE_SAVE, 0,       1,      false
          paxos,            REPLIES_BEFORE_SAVE, 1,       1,      true
          two-phase-commit, ,                    1,       0,      false
          two-phase-commit, IGNORES_NO,          0,       0,      true
          two-phase-commit, DECIDES_BEFORE_SAVE, 0,       1,      false
          two-phase-commit, DECIDES_BEFORE_SAVE, 1,       0,      true
          """)
  void theVerdictsAgree(
      String protocol, @Nullable Mistake mistake, int crashes, int timers, boolean violated)
      throws Exception {
    Starter starter = Starter.named(protocol);
    ProtocolFile file =
        mistake == null ? Searches.load(starter.type(), starter.source()) : mistake.planted();
    Bounds bounds = Bounds.DEFAULT.withDuplicates(0).withCrashes(crashes).withTimers(timers);

    CheckResult ours = Searches.of(file, bounds);
    String theirs = spin(starter.type(), mistake == null ? "CORRECT" : mistake.name(), bounds);

    Class<?> expected = violated ? Verdict.Violated.class : Verdict.Exhausted.class;
    assertEquals(expected, ours.verdict().getClass(), ours::toString);
    assertTrue(theirs.contains(violated ? "pan:1: assertion violated" : "errors: 0"), theirs);
    assertFalse(!violated && theirs.matches("(?s).*(not completed|too small).*"), theirs);
  }

  private String spin(String type, String variant, Bounds bounds) throws Exception {
    try (InputStream in =
        SpinTest.class.getResourceAsStream("/dev/dcore/cli/sim/" + type + ".pml")) {
      Files.copy(Objects.requireNonNull(in), directory.resolve("model.pml"));
    }
    String crashes = "-DCRASHES=" + bounds.crashes();
    String _ =
        run("spin", "-D" + variant, crashes, "-DTIMERS=" + bounds.timers(), "-a", "model.pml");
    String _ = run("gcc", "-w", "-DSAFETY", "-DNOREDUCE", "-o", "pan", "pan.c");
    return run(directory.resolve("pan").toString(), "-n", "-w22");
  }

  private String run(String... command) throws Exception {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), said);
    return said;
  }
}
