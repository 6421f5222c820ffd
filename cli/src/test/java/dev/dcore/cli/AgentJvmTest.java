package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.dcore.cli.cluster.AgentMemory;
import dev.dcore.kernel.persistence.state.OrderedBytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The launcher derives its JVM flags with the agent's own parser, so both accept the same input.
class AgentJvmTest {
  private static final List<String> OF_256M =
      new AgentMemory(256L << 20, false, false).jvmFlags(false);

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"256m", "256m\n", "256m\r", " 256m", "256Mi", "268435456"})
  void aVariableSetsTheHeap(String value) throws Exception {
    assertEquals(OF_256M, AgentJvm.flags(Map.of("DCORE_MEMORY", value), "agent"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "memory = \u201c256m\u201d",
        "memory\u00a0=\u00a0256m",
        "name = a\rmemory = 256m\r"
      })
  void aFileSetsTheHeap(String text) throws Exception {
    String file = Files.writeString(directory.resolve("a.conf"), text).toString();
    assertEquals(OF_256M, AgentJvm.flags(Map.of(), "agent", "--config", file));
  }

  @Test
  void anArgumentOverridesAVariable() throws Exception {
    assertEquals(OF_256M, AgentJvm.flags(Map.of("DCORE_MEMORY", "4g"), "agent", "--memory=256m"));
  }

  @Test
  void theEngineThatTheDirectoryRemembersGetsItsMemory() throws Exception {
    String[] arguments = {"agent", "--data-dir", directory.toString()};
    List<String> inMemory = AgentJvm.flags(Map.of(), arguments);
    Files.createDirectories(directory.resolve(OrderedBytes.DIRECTORY).resolve("rocksdb.1"));

    List<String> onDisk = AgentJvm.flags(Map.of(), arguments);

    assertEquals(AgentJvm.flags(Map.of(), "agent", "--state", "RocksDB"), onDisk);
    assertNotEquals(inMemory, onDisk);
  }
}
