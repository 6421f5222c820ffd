package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.testing.Ports;
import dev.dcore.node.client.DcoreClient;
import java.io.IOException;
import java.nio.file.Files;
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

/// Stops and replaces the processes and disks of three agents with SIGTERM, while a client writes.
/// `HandOverTest` is the short form.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class ReplacementIT {
  private static final Pattern LISTENING = Pattern.compile("listens at ");

  @TempDir private Path directory;
  private final Map<String, Dcore.Running> agents = new LinkedHashMap<>();
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final Map<String, String> addresses = new LinkedHashMap<>();
  private final List<String> options = new ArrayList<>(List.of("--expect=3", "--memory=256m"));

  /// The agent that gets the writes.
  private volatile String target = "a3";

  private volatile boolean writing = true;

  @AfterEach
  void kill() {
    writing = false;
    agents.values().forEach(agent -> agent.process().destroyForcibly().onExit().join());
  }

  @Test
  void noStopOrReplacementLosesAnAcknowledgedWrite() throws Exception {
    start("a1", "a2", "a3");
    FutureTask<Boolean> writer = new FutureTask<>(this::write);
    Thread.startVirtualThread(writer);
    awaitWrites();

    stopForTheNight("a1", "a2", "a3");
    for (int i = 1; i <= 3; i++) {
      start("b" + i);
      stop("a" + i);
      awaitWrites();
    }
    start("c1", "c2", "c3");
    assertTrue(stop("b1", "b2", "b3").contains("--lasting"));
    new Dcore(directory).run("voters", "--take-over", "--data-dir=c2").succeeded();
    awaitWrites();
    options.add("--lasting");
    start("d1", "d2", "d3");
    stop("c1", "c2", "c3");
    awaitWrites();
    start("e1", "e2", "e3");
    stop("d1", "d2", "d3");
    awaitWrites();
    writing = false;
    writer.get();

    try (DcoreClient client = DcoreClient.connect(directory.resolve("e1"))) {
      for (String key : acknowledged) {
        assertEquals(Optional.of(key), client.keyValues().get(key));
      }
    }
    // A script that still moves the votes itself finds its work done.
    new Dcore(directory).run("voters", "--remove=d1", "--add=e1", "--data-dir=e1").succeeded();
  }

  /// The servers stop before three workers, which never return.
  private void stopForTheNight(String... servers) throws Exception {
    start("w1", "w2", "w3");
    awaitWrites();
    stop(servers);
    stop("w1", "w2", "w3");
    start(servers);
    awaitWrites();
  }

  private boolean write() throws InterruptedException {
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
      } catch (IOException | DcoreException _) {
        Thread.sleep(50); // The write was not acknowledged, so it may be lost.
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
      command.add("--bind=" + addresses.computeIfAbsent(name, _ -> "127.0.0.1:" + Ports.free()));
      command.add("--admin=127.0.0.1:0");
      command.addAll(options);
      agents.keySet().forEach(seed -> command.add("--join=" + addresses.get(seed)));
      Dcore.Running agent = dcore.start(command.toArray(String[]::new));
      agents.put(name, agent);
      agent.awaitOutput(LISTENING);
    }
    for (String name : names) {
      dcore.look(put -> put.exitCode() == 0, "kv", "put", name, "ready", "--data-dir", name);
      target = name;
    }
  }

  /// Stops the agents together, and returns their logs.
  private String stop(String... names) throws Exception {
    List<Dcore.Running> stopped = new ArrayList<>();
    for (String name : names) {
      stopped.add(Objects.requireNonNull(agents.get(name)));
      stopped.getLast().process().destroy();
    }
    StringBuilder logs = new StringBuilder();
    for (String name : names) {
      var _ = stopped.removeFirst().await();
      agents.remove(name);
      logs.append(Files.readString(directory.resolve(name).resolve("agent.log")));
    }
    return logs.toString();
  }
}
