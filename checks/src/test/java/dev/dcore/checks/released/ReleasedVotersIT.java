package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Dcore;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Voters of release 0.6 hand their votes to agents of this build. The long election timeout lets
/// them resign to a new leader that does not know its learners yet.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Needs("git")
@Timeout(value = 15, unit = TimeUnit.MINUTES) // It first builds the release.
class ReleasedVotersIT {
  @TempDir private Path directory;
  private final List<Process> agents = new ArrayList<>();
  private final List<String> seeds =
      Stream.generate(() -> "127.0.0.1:" + Ports.free()).limit(6).toList();

  @AfterEach
  void kill() {
    agents.forEach(agent -> agent.destroyForcibly().onExit().join());
  }

  @Test
  void lastingAgentsReplaceAllAtOnce() throws Exception {
    Dcore dcore = new Dcore(directory);
    Release release = Release.of("0.6");
    for (String name : List.of("a", "b", "c")) {
      agents.add(
          dcore
              .process(release.command(arguments(name)))
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve(name + ".out").toFile())
              .start());
    }
    List<Process> old = List.copyOf(agents);
    put("a");
    for (String name : List.of("x", "y", "z")) {
      agents.add(dcore.start(arguments(name, "--lasting")).process());
    }
    for (String name : List.of("x", "y", "z")) {
      put(name);
    }

    old.forEach(Process::destroy);
    old.forEach(agent -> agent.onExit().join());

    put("x");
    assertEquals("written", dcore.run("kv", "get", "a", "--data-dir=y").succeeded().out().strip());
  }

  private void put(String agent) throws Exception {
    new Dcore(directory)
        .look(put -> put.exitCode() == 0, "kv", "put", agent, "written", "--data-dir", agent)
        .succeeded();
  }

  private String[] arguments(String name, String... more) {
    List<String> words = new ArrayList<>(List.of("agent", "--name", name, "--data-dir", name));
    words.add("--bind=" + seeds.get(agents.size()));
    words.add("--join=" + String.join(",", seeds.subList(0, 3)));
    words.addAll(List.of("--admin=127.0.0.1:0", "--expect=3", "--memory=256m"));
    words.add("--election-timeout=2s");
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }
}
