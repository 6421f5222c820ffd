package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.admin.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests an agent process's standard streams and signal handling, as used in a container.
@Tag("real-time")
class AgentLogIT {
  private static final String OPTIONS = "name = a\ndata-dir = a\nlog-format = json\n";

  @TempDir private Path directory;

  @Test
  void sighupChangesTheLevelAndStandardErrorHasTheLog() throws Exception {
    Path file = Files.writeString(directory.resolve("a.conf"), OPTIONS);
    Dcore.Running agent = new Dcore(directory).start("agent", "--config", "a.conf");
    try {
      agent.awaitOutput("a listens at");
      reload(agent, file, "loud", "the log level is unchanged");
      reload(agent, file, "step", "\"level\":\"step\"");
      reload(agent, file, "warning", "the log level is warning");
    } finally {
      agent.process().destroy();
    }

    Dcore.Ended ended = agent.await().succeeded();
    for (String line : (ended.out() + ended.err()).lines().toList()) {
      assertTrue(JsonObject.parse(line).containsKey("text"), line);
    }
    List<String> logged = Files.readAllLines(directory.resolve("a/agent.log"));
    assertTrue(ended.err().lines().toList().containsAll(logged), ended::err);
  }

  private static void reload(Dcore.Running agent, Path file, String level, String answer)
      throws Exception {
    Files.writeString(file, OPTIONS + "log-level = " + level);
    Dcore.signal("HUP", agent.process().pid());
    agent.awaitOutput(answer);
  }

  @Test
  void anErrorInTheOptionsIsJson() throws Exception {
    Files.writeString(directory.resolve("a.conf"), "expect = three\n" + OPTIONS);

    Dcore.Ended ended = new Dcore(directory).runProcess("agent", "--config", "a.conf");

    assertEquals(2, ended.exitCode());
    assertTrue(JsonObject.parse(ended.err()).exact("text").contains("line 1"), ended::err);
  }
}
