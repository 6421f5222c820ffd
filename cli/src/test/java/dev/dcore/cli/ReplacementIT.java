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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Scales a cluster of real agents, and replaces a disk and then all machines, while a client
/// writes. `NamedVotersTest` is the short form.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
class ReplacementIT {
  private static final Pattern LISTENING = Pattern.compile("listens at ");

  @TempDir private Path directory;
  private final Map<String, Dcore.Running> agents = new LinkedHashMap<>();
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final Map<String, String> addresses = new LinkedHashMap<>();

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

    start("a4", "a5");
    Stream.of("a1", "a2", "a3", "a4", "a5").forEach(this::stop);
    start("a1", "a2", "a3");
    awaitWrites();

    replaceDisk("a1");
    stop("a2");
    awaitWrites();
    String advice = "`dcore voters --remove a2 --add ";
    assertTrue(new Dcore(directory).run("doctor", "--data-dir=a1").out().contains(advice));

    start("e1", "e2", "e3");
    new Dcore(directory)
        .run("voters", "--remove=a1,a2,a3", "--add=e1,e2,e3", "--data-dir=e1")
        .succeeded();
    Stream.of("a1", "a3").forEach(this::stop);
    awaitWrites();
    writing = false;
    writer.get();

    try (DcoreClient client = DcoreClient.connect(directory.resolve("e1"))) {
      for (String key : acknowledged) {
        assertEquals(Optional.of(key), client.keyValues().get(key));
      }
    }
  }

  private void replaceDisk(String name) throws Exception {
    Objects.requireNonNull(agents.remove(name)).process().destroyForcibly().onExit().join();
    Files.move(directory.resolve(name), directory.resolve("lost"));
    start(name);
    new Dcore(directory).look(it -> it.exitCode() == 0, "doctor", "--data-dir", name);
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
      command.addAll(List.of("--voters=a1,a2,a3", "--memory=256m"));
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

  private void stop(String name) {
    Process process = Objects.requireNonNull(agents.remove(name)).process();
    process.destroy();
    process.onExit().join();
  }
}
