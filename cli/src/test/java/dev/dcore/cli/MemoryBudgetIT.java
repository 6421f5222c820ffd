package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.cluster.FreePorts;
import dev.dcore.kernel.internal.base.limits.MemoryBudget;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks that an agent rejects requests that would exceed `--memory`, and exits if it still runs
/// out of memory.
@Tag("real-time")
@Tag("soak")
@EnabledOnOs(OS.LINUX)
class MemoryBudgetIT {
  private static final int LARGE_BYTES = 512 << 10;
  private static final int WRITERS = 32;

  @TempDir private Path directory;
  private Dcore.Running agent;

  @AfterEach
  void stop() throws Exception {
    // If the agent exited, the test saw only a closed connection, so print the agent's output.
    if (agent.process().waitFor(Duration.ofMillis(300))) {
      System.out.println("the agent has exited: " + agent.said());
    }
    agent.process().destroyForcibly().waitFor();
  }

  @Test
  @Tag("soak-only")
  void theSmallestBudgetHoldsEverythingAtItsLimit() throws Exception {
    fillEverything(256, LARGE_BYTES, "memory");
  }

  @Tag("soak-only")
  @ParameterizedTest
  @CsvSource({
    "256, 100, memory",
    "256, 524288, rocksdb",
    "512, 524288, memory",
    "1024, 100, memory",
    "1024, 524288, memory"
  })
  void everyBudgetHoldsEverythingAtItsLimit(int mebibytes, int valueBytes, String state)
      throws Exception {
    fillEverything(mebibytes, valueBytes, state);
  }

  @Test
  void clientsLeaveRoomForALargeDeletionOnDisk() throws Exception {
    try (FullAgent full = start(256, LARGE_BYTES, "rocksdb")) {
      assertSays("watch", full.fillHttpWatches());

      MemoryBudget budget = MemoryBudget.ofProcess(256 << 20, true);
      double held = full.metric("dcore_memory_held_bytes.*watches");
      double free = budget.stateBytes() + budget.clientBytes() - held;
      assertTrue(free >= MemoryBudget.HISTORY_PER_COMMAND_BYTES_MAX, "the watches hold " + held);
    }
  }

  /// Each answer is a copy of values on disk. Together they would exceed the heap.
  @Test
  void anEtcdCallDoesNotKeepItsAnswerWhileItsClientStalls() throws Exception {
    try (FullAgent full = start(256, LARGE_BYTES, "rocksdb")) {
      assertEquals(200, full.write(1).statusCode());

      full.stallEtcdReaders(70);

      assertEquals(200, full.admin("GET", "/health/live", "").statusCode());
    }
  }

  /// Each watcher reads its own copy of the history. Together they would exceed the heap.
  @Test
  void watchersThatCatchUpAtOnceGetEveryChange() throws Exception {
    try (FullAgent full = start(256, LARGE_BYTES, "rocksdb")) {
      for (int round = 1; round < 4; round++) {
        assertEquals(200, full.write(round).statusCode());
      }

      assertEquals(Set.of(4L), Set.copyOf(full.catchUp(4)));
    }
  }

  @Test
  void aRevisionThatIsTooLargeToEncodeBecomesAResync() throws Exception {
    try (FullAgent full = start(256, LARGE_BYTES, "rocksdb")) {
      for (int round = 1; round < 40; round++) {
        assertEquals(200, full.write(round).statusCode());
      }
      String deleted = full.admin("DELETE", "/v1/kv/list?prefix=k/", "").body();
      long revision = Long.parseLong(deleted.replaceAll("(?s).*\"revision\":(\\d+).*", "$1"));

      assertEquals("resync", full.firstUpdate(revision));
    }
  }

  @Tag("soak-only")
  @Test
  void aLargeWriteDoesNotQueueBehindAllStalledWatchers() throws Exception {
    try (FullAgent full = start(256, LARGE_BYTES, "rocksdb")) {
      for (int round = 1; round < 24; round++) {
        if (round == 12) {
          full.stallWatchers(1);
        }
        assertEquals(200, full.write(round).statusCode());
      }
    }
  }

  /// Release 0.3 held 55 MiB and a history of 32 MiB with this budget.
  @Tag("soak-only")
  @Test
  void aStoreThatExceedsTheBudgetStillOpensAndServes() throws Exception {
    try (FullAgent full = start(320, LARGE_BYTES, "memory --history-size 32m")) {
      assertSays("is full", full.fillStore(Integer.MAX_VALUE));
      assertTrue(full.metric("dcore_store_held_bytes") >= 55 << 20);
    }
    stop();

    try (FullAgent full = start(256, LARGE_BYTES, "memory")) {
      assertSays("the data is larger than --memory allows", agent.said());
      assertSays("is full", full.write(1_000).body());
      assertEquals(200, full.admin("DELETE", "/v1/kv/list?prefix=k/", "").statusCode());
      assertEquals(200, full.write(1_000).statusCode());
    }
  }

  private void fillEverything(int mebibytes, int valueBytes, String state) throws Exception {
    try (FullAgent full = start(mebibytes, valueBytes, state)) {
      // Watches first borrow all of the state's unused memory, so the state has to reclaim it.
      assertSays("watch", full.fillHttpWatches());
      double borrowed = full.metric("dcore_memory_held_bytes.*watches");
      if (state.equals("memory")) {
        assertSays("is full", full.fillStore(Integer.MAX_VALUE));
        assertTrue(full.metric("dcore_memory_held_bytes.*watches") < borrowed / 2);
      } else {
        var _ = full.fillStore((mebibytes << 20) / valueBytes);
      }
      assertSays("replicated data has reached its limit", full.fillReplicatedData());
      full.release();
      full.stallWatchers(0);
      assertSays("watch", full.fillEtcdWatches());
      assertSays("no memory for another watch", full.fillHttpWatches());
      full.stallReaders();
      assertSays("no memory for another connection", full.fillEtcdConnections());
      assertSays("no memory for another client", full.fillClientStreams());
      overwriteDuringABackup(full);

      assertEquals(200, full.admin("GET", "/health/live", "").statusCode());
      Dcore.await(
          "ready", PATIENCE, () -> full.admin("GET", "/health/ready", "").statusCode() == 200);
      assertEquals(200, full.admin("DELETE", "/v1/kv/list?prefix=k/1", "").statusCode());
      assertEquals(200, full.admin("PUT", "/v1/kv?key=again", "x").statusCode());
    }
    assertFalse(Files.readString(directory.resolve("a/agent.log")).contains("OutOfMemory"));
    long peak = peakResidentMebibytes();
    System.out.printf("%d of %d MiB resident (%s, %d B)%n", peak, mebibytes, state, valueBytes);
    assertTrue(peak <= mebibytes, peak + " MiB were resident");
  }

  private void overwriteDuringABackup(FullAgent full) throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<HttpResponse<String>>> writes = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        int round = i;
        writes.add(threads.submit(() -> full.write(round)));
      }
      new Dcore(directory).run("backup", "all.dcb", "--data-dir", "a").succeeded();
      for (Future<HttpResponse<String>> each : writes) {
        HttpResponse<String> answer = each.get();
        assertTrue(Set.of(200, 503).contains(answer.statusCode()), answer.body());
      }
    }
  }

  private FullAgent start(int mebibytes, int valueBytes, String state) throws Exception {
    List<Integer> ports = FreePorts.find(2, Set.of());
    String options =
        "--expect 1 --memory %dm --state %s --admin 127.0.0.1:%d --etcd %d --etcd-insecure"
            .formatted(mebibytes, state, ports.get(0), ports.get(1));
    start("", options);
    agent.awaitOutput("listens");
    String token = Files.readString(directory.resolve("a/token")).strip();
    FullAgent full = new FullAgent(ports.get(0), ports.get(1), token, valueBytes);
    Dcore.await("it has a store", PATIENCE, () -> full.write(0).statusCode() == 200);
    return full;
  }

  private void start(String jvmFlags, String options) throws Exception {
    String arguments = "agent --name a --data-dir a --quiet " + options;
    agent = new Dcore(directory, Map.of("DCORE_JVM_FLAGS", jvmFlags)).start(arguments.split(" "));
  }

  private long peakResidentMebibytes() throws Exception {
    String line =
        Files.readAllLines(Path.of("/proc/" + agent.process().pid() + "/status")).stream()
            .filter(each -> each.startsWith("VmHWM:"))
            .findFirst()
            .orElseThrow();
    return Long.parseLong(line.replaceAll("\\D", "")) >> 10;
  }

  private static void assertSays(String words, String refusal) {
    assertTrue(refusal.contains(words), refusal);
  }

  @Test
  void anAgentExitsWhenItsHeapIsExhausted() throws Exception {
    start("", "--memory 256m --app " + hoarder("new byte[1 << 16]", false));
    agent.await().says(3, "");
    assertSays("OutOfMemoryError", agent.said());
  }

  /// The JVM's exit-on-OOM flag does not cover direct memory. Here it runs out before the node
  /// starts.
  @Test
  void anAgentExitsWhenItsDirectMemoryIsExhausted() throws Exception {
    start(
        "-Xmx96m",
        "--memory 256m --app " + hoarder("java.nio.ByteBuffer.allocateDirect(1 << 20)", true));
    agent.await().says(3, "ran out of memory");
    assertSays("--memory 256m is not in effect", agent.said());
  }

  /// Writes an application that allocates and retains objects until memory runs out.
  ///
  /// @param whenLoaded whether it does so in its constructor instead of in `start`
  private String hoarder(String allocation, boolean whenLoaded) throws Exception {
    Files.writeString(
        Files.createDirectory(directory.resolve("hoarder")).resolve("Hoarder.java"),
        """
        import dev.dcore.kernel.applications.ApplicationSpec;
        import dev.dcore.node.*;

        public class Hoarder implements Application {
          static final java.util.List<Object> KEPT = new java.util.LinkedList<>();

          final Thread hoarding = new Thread(() -> { while (true) KEPT.add(%s); });

          public Hoarder() throws InterruptedException {
            if (%s) {
              hoarding.start();
              hoarding.join();
            }
          }

          public ApplicationSpec spec() {
            return ApplicationSpec.of("hoarder");
          }

          public ApplicationRun start(ApplicationContext context) {
            hoarding.start();
            return () -> {};
          }
        }
        """
            .formatted(allocation, whenLoaded));
    return "hoarder";
  }
}
