package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replaces the processes and disks of three agents with SIGTERM alone, while a client writes.
/// `HandOverTest` is the short form.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class ReplacementIT {
  private static final Pattern ADDRESS = Pattern.compile("listens at (\\S+),");

  @TempDir private Path directory;
  private final Map<String, Dcore.Running> agents = new LinkedHashMap<>();
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final List<String> join = new ArrayList<>();

  /// The agent that gets the writes.
  private volatile String target = "a3";

  private volatile boolean writing = true;

  @AfterEach
  void kill() {
    writing = false;
    agents.values().forEach(agent -> agent.process().destroyForcibly().onExit().join());
  }

  @Test
  void twoReplacementsLoseNoAcknowledgedWrite() throws Exception {
    start("a1", "a2", "a3");
    FutureTask<Boolean> writer = new FutureTask<>(this::write);
    Thread.startVirtualThread(writer);
    awaitWrites();
    for (int i = 1; i <= 3; i++) {
      start("b" + i);
      stop("a" + i);
    }
    start("c1", "c2", "c3");
    stop("b1", "b2", "b3");
    writing = false;
    writer.get();

    try (DcoreClient client = DcoreClient.connect(directory.resolve("c1"))) {
      for (String key : acknowledged) {
        assertEquals(Optional.of(key), client.keyValues().get(key));
      }
    }
    // A script that still moves the votes itself finds its work done.
    new Dcore(directory).run("voters", "--remove=b1", "--add=c1", "--data-dir=c1").succeeded();
  }

  private boolean write() throws IOException, InterruptedException {
    int number = 0;
    while (writing) {
      String agent = target;
      try (DcoreClient client = DcoreClient.connect(directory.resolve(agent))) {
        while (writing && agent.equals(target)) {
          String key = "key-" + number++;
          client.keyValues().put(key, key);
          acknowledged.add(key);
          Thread.sleep(50); // Leaves the processors to the agents that are starting.
        }
      } catch (DcoreException _) {
        // The write was not acknowledged, so it may be lost.
      }
    }
    return true;
  }

  private void awaitWrites() throws Exception {
    int wanted = acknowledged.size() + 20;
    Dcore.await("more writes", PATIENCE, () -> acknowledged.size() >= wanted);
  }

  private void start(String... names) throws Exception {
    Dcore dcore = new Dcore(directory);
    for (String name : names) {
      List<String> command = new ArrayList<>(List.of("agent", "--name", name, "--data-dir", name));
      command.addAll(List.of("--expect=3", "--bind=127.0.0.1:0", "--admin=127.0.0.1:0"));
      command.addAll(join);
      Dcore.Running agent = dcore.start(command.toArray(String[]::new));
      agents.put(name, agent);
      agent.awaitOutput(ADDRESS);
      join.add("--join=" + ADDRESS.matcher(agent.said()).results().toList().getFirst().group(1));
    }
    for (String name : names) {
      dcore.look(put -> put.exitCode() == 0, "kv", "put", name, "ready", "--data-dir", name);
      target = name;
    }
  }

  private void stop(String... names) throws Exception {
    List<Dcore.Running> stopped = new ArrayList<>();
    for (String name : names) {
      stopped.add(Objects.requireNonNull(agents.get(name)));
      stopped.getLast().process().destroy();
    }
    for (Dcore.Running agent : stopped) {
      var _ = agent.await();
    }
    awaitWrites();
  }
}
