package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that a real agent process takes its options from a file and from environment variables.
@Tag("real-time")
class AgentSettingsIT {

  @TempDir private Path directory;

  /// The launcher runs Java to read the memory setting from the file, and must still `exec` the
  /// agent.
  @Test
  void anAgentRunsAsItsFileAndVariablesSay() throws Exception {
    Path folder = Files.createDirectory(directory.resolve("conf"));
    String text =
        """
        name = n0
        data-dir = data
        memory = 512m  # of 1g
        expect = 3
        json = yes
        quiet
        """;
    Files.writeString(
        folder.resolve("n1.conf"), '\uFEFF' + text.replace("\n", "\r\n"), StandardCharsets.UTF_8);
    Map<String, String> variables = Map.of("DCORE_NAME", "n1", "DCORE_TAG", "a=1\nb=2,3");
    Dcore dcore = new Dcore(directory, variables);
    Dcore.Running agent = dcore.start("agent", "--config", "conf/n1.conf");
    try {
      agent.awaitOutput("\"name\":\"n1\"");
      String command = Files.readString(Path.of("/proc/" + agent.process().pid() + "/cmdline"));
      assertTrue(command.contains("\0-Xmx339968k\0"), command);
      String members =
          new Dcore(directory).run("members", "--data-dir", "conf/data").succeeded().out();
      assertTrue(members.contains("a=1,b=\"2,3\""), members);
      new Dcore(directory)
          .run("kv", "put", "a", "b", "--data-dir", "conf/data")
          .is(1, "found each other");
    } finally {
      agent.process().destroy();
    }
    assertEquals(0, agent.await().exitCode());
  }
}
