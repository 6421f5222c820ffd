package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.dcore.cli.logging.Logging;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.diagnostics.AgentLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Tests reading an agent's log through the admin API and from its data directory.
@Tag("real-time")
class LogsCommandTest {

  @TempDir private Path directory;

  @Test
  @ResourceLock("logging")
  void logIsReadAsItWasWrittenAlsoWhenTheAgentIsGone() throws Exception {
    Logging.toFile(directory, Level.INFO, true, Logging.Format.TEXT);
    Logger logger = LoggerFactory.getLogger(LogsCommandTest.class);
    try (Agent _ = start()) {
      logger.warn("first \u001b[2J", new IOException("why"));
      logger.warn("second");
      Logging.close();

      List<String> lines = logs("--lines", "2", "--level", "warning").lines().toList();

      assertEquals("n1 warning first ?[2J", lines.getFirst().split(" ", 2)[1]);
      assertEquals("java.io.IOException: why", lines.get(1));
      assertEquals("n1 warning second", lines.getLast().split(" ", 2)[1]);
      assertEquals("", logs("--since", "1ms"));
    }

    JsonObject last =
        JsonObject.parse(logs("--lines", "1", "--json", "--level", "warning", "--agent", "n1"));

    assertEquals("second", last.text("text"));
  }

  @Test
  void followingMissesNothingWhenTheLogRotates() throws Exception {
    Path file = directory.resolve(AgentLog.FILE);
    try (Agent agent = start();
        AdminClient.Events events =
            AdminClient.of(agent.facts(), directory).stream("/v1/log/follow")) {
      assertEquals("{\"past\":0}", next(events));
      say(file, "one");
      assertEquals("one", JsonObject.parse(next(events)).text("text"));
      say(file, "two");
      Files.move(file, directory.resolve(AgentLog.FILE + ".1"));
      say(file, "three");

      assertEquals("two", JsonObject.parse(next(events)).text("text"));
      assertEquals("three", JsonObject.parse(next(events)).text("text"));
    }
    AgentLog.Wanted all = new AgentLog.Wanted(10, TraceEvent.Level.STEP, Instant.EPOCH);
    try (AgentLog log = new AgentLog(directory, all)) {
      assertEquals(
          List.of("one", "two", "three"), log.past().stream().map(AgentLog.Entry::text).toList());
    }
  }

  private Agent start() throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return Agent.start(Node.builder().name("n1"), directory, any);
  }

  private static void say(Path file, String text) throws IOException {
    Files.writeString(
        file,
        "2026-01-01T12:00:00.123Z INFO  " + text + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private static String next(AdminClient.Events events) throws IOException {
    String line = events.next(System.nanoTime() + PATIENCE.toNanos());
    assertNotNull(line);
    return line;
  }

  private String logs(String... options) {
    String[] arguments = new String[options.length + 3];
    arguments[0] = "logs";
    arguments[1] = "--data-dir";
    arguments[2] = directory.toString();
    System.arraycopy(options, 0, arguments, 3, options.length);
    Dcore.Ended ended = CommandLineTest.run(arguments);
    assertEquals(0, ended.exitCode(), ended::err);
    return ended.out();
  }
}
