package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.admin.AdminClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class StalledWatchersTest {
  /// The events have 2 MB each, and together exceed the memory for responses.
  private static final int STALLED = 20;

  private static final String VALUE = "\"".repeat(500_000);

  @Test
  void watchersThatStallAtDifferentEventsDelayNoReaderAndLoseNothing() {
    Runs.calmly(
        () -> {
          SecuredAgents agents = new SecuredAgents();
          agents.start();
          AdminClient agent = agents.owner("n1");
          List<Long> revisions = new ArrayList<>();
          for (int i = 0; i <= STALLED + 1; i++) {
            byte[] value = VALUE.getBytes(UTF_8);
            revisions.add(agent.send("PUT", "/v1/kv", value, "key", "k").number("revision"));
          }
          List<AdminClient.Events> stalled = new ArrayList<>();
          for (long revision : revisions.subList(0, STALLED)) {
            stalled.add(watchFrom(agent, revision));
          }
          Thread.sleep(Duration.ofMillis(200));

          long began = System.nanoTime();
          assertNextChange(revisions.getLast(), watchFrom(agent, revisions.getLast()));
          Duration waited = Duration.ofNanos(System.nanoTime() - began);

          assertTrue(waited.toMillis() < 500, () -> "the reader waited " + waited);
          for (int i = 0; i < STALLED; i++) {
            try (AdminClient.Events resumed = stalled.get(i)) {
              assertNextChange(revisions.get(i), resumed);
              assertNextChange(revisions.get(i + 1), resumed);
            }
          }
        });
  }

  private static AdminClient.Events watchFrom(AdminClient agent, long revision) throws IOException {
    return agent.stream("/v1/kv/watch", "prefix", "k", "previous", true, "from", revision);
  }

  private static void assertNextChange(long revision, AdminClient.Events watch) throws IOException {
    String line = watch.lines().readLine();
    while (line != null && (line.isEmpty() || line.startsWith("{\"type\":\"begin\""))) {
      line = watch.lines().readLine();
    }
    assertTrue(line != null, "the stream has ended");
    assertTrue(line.startsWith("{\"type\":\"change\",\"revision\":" + revision + ","));
    assertTrue(line.length() > 2 * VALUE.length() && line.endsWith("}"));
  }
}
