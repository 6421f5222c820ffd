package dev.dcore.checks.bugs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.checks.postgres.OrdinaryPostgres;
import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs a [Replay] as a user would. It fetches each release once.
final class Replayer {
  /// Tuned for class loading, which takes most of a run.
  private static final String JVM_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  private final OutsideProject project;
  private final Map<List<String>, Path> fetched = new HashMap<>();

  Replayer(Path scratch) throws IOException {
    project = OutsideProject.in(scratch);
  }

  void assertFails(Replay bug) throws Exception {
    Dcore.Ended ended = simulate(bug, "release", bug.number("seed"), bug.number("seed"));

    assertEquals(1, ended.exitCode(), () -> bug + " needs a new seed: " + ended);
    assertTrue(ended.out().startsWith("{"), ended::toString);
    String failure = String.valueOf(JSON.std.mapFrom(ended.out()).get("failed"));
    assertTrue(
        bug.pattern("fails").matcher(failure).find(), () -> bug + " fails otherwise: " + failure);
  }

  /// @param libraries the field of `replay` that lists the libraries
  void assertPasses(Replay replay, String libraries, int first, int last) throws Exception {
    var _ = simulate(replay, libraries, first, last).succeeded();
  }

  void assertReproduces(Replay bug) throws Exception {
    List<String> words = new ArrayList<>(List.of("--class-path", prepare(bug, "release")));
    words.add("-Djava.io.tmpdir=" + Files.createTempDirectory(project.directory(), "tmp"));
    for (String word : bug.words("real")) {
      words.add(word.endsWith(".java") ? bug.source().resolveSibling(word).toString() : word);
    }

    String output = java(words);

    assertTrue(bug.pattern("prints").matcher(output).find(), () -> bug + " prints: " + output);
  }

  private String java(List<String> words) throws Exception {
    int url = words.indexOf("JDBC_URL");
    if (url < 0) {
      return project.java(words);
    }
    try (OrdinaryPostgres server = OrdinaryPostgres.start(ThisHost.freePorts(1).getFirst())) {
      words.set(url, server.jdbcUrl());
      return project.java(words);
    }
  }

  private Dcore.Ended simulate(Replay replay, String libraries, int first, int last)
      throws Exception {
    List<String> words = new ArrayList<>(List.of("sim", "run", replay.source().toString()));
    words.addAll(List.of("--class-path", prepare(replay, libraries), "--limit", "10m", "--json"));
    words.addAll(List.of("--seed", "" + first, "--runs", "" + (last - first + 1)));
    words.addAll(replay.words("options"));
    Dcore dcore = new Dcore(project.directory(), Map.of("DCORE_JVM_FLAGS", JVM_FLAGS));
    Dcore.Running running = dcore.start(words.toArray(String[]::new));
    try {
      var _ = running.process().waitFor(); // Longer than `await` does.
      return running.await();
    } finally {
      running.process().destroyForcibly();
    }
  }

  /// Returns the class path, or skips the test if a program is missing.
  private String prepare(Replay replay, String libraries) throws Exception {
    replay.words("needs").forEach(Programs::assume);
    List<String> artifacts = replay.words(libraries);
    if (!fetched.containsKey(artifacts)) {
      Path directory = Files.createTempDirectory(project.directory(), "lib");
      project.fetch(artifacts, directory);
      fetched.put(artifacts, directory);
    }
    return fetched.get(artifacts) + "/*";
  }
}
