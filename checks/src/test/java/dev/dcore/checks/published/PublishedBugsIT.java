package dev.dcore.checks.published;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.cli.Dcore;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replays each [PublishedBug] on its two releases. `-Ddcore.issues=REGEX` selects some of them.
/// Without their libraries, `check` has only [PublishedBugsPageTest].
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PublishedBugsIT {
  /// Keeps the part of `soak` within its time.
  private static final int FIXED_SEEDS_MAX = 10;

  /// Most of a run is the loading of classes.
  private static final String JVM_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  @TempDir private Path scratch;

  static List<PublishedBug> bugs() throws IOException {
    String wanted = ".*(" + System.getProperty("dcore.issues", "") + ").*";
    return PublishedBug.all().stream().filter(bug -> bug.issue().matches(wanted)).toList();
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theSeedFailsOnTheFaultyRelease(PublishedBug bug) throws Exception {
    Dcore.Ended ended = simulate(bug, bug.faulty(), bug.seed());

    assertEquals(1, ended.exitCode(), () -> bug + " needs a new seed: " + ended);
    assertTrue(ended.out().startsWith("{"), ended::toString);
    String failure = String.valueOf(JSON.std.mapFrom(ended.out()).get("failed"));
    assertTrue(bug.fails().matcher(failure).find(), () -> bug + " fails otherwise: " + failure);
  }

  @ParameterizedTest
  @MethodSource("bugs")
  void theSeedsUpToItPassOnTheFixedRelease(PublishedBug bug) throws Exception {
    int first = Math.max(1, bug.seed() - FIXED_SEEDS_MAX + 1);

    var _ = simulate(bug, bug.fixed(), first).succeeded();
  }

  /// Runs the seeds from the first to the bug's own.
  private Dcore.Ended simulate(PublishedBug bug, List<String> release, int first) throws Exception {
    OutsideProject project = OutsideProject.in(scratch);
    project.fetch(release, project.directory().resolve("lib"));

    List<String> words = new ArrayList<>(List.of("sim", "run", bug.source().toString(), "--json"));
    words.addAll(List.of("--class-path", "lib/*", "--limit", "10m"));
    words.addAll(List.of("--seed", "" + first, "--runs", "" + (bug.seed() - first + 1)));
    words.addAll(bug.options());
    Dcore dcore = new Dcore(project.directory(), Map.of("DCORE_JVM_FLAGS", JVM_FLAGS));
    Dcore.Running running = dcore.start(words.toArray(String[]::new));
    try {
      var _ = running.process().waitFor(); // Longer than `await` does.
      return running.await();
    } finally {
      running.process().destroyForcibly();
    }
  }
}
