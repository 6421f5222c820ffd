package dev.dcore.cli;

import static dev.dcore.cli.CommandLineTest.run;

import dev.dcore.node.Node;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class EmbeddedNodeTest {
  @Test
  void aNodeInAProgramIsNotTakenForAnAgentThatStarts(@TempDir Path home) throws Exception {
    try (Node _ = Node.builder().name("a").dataDirectory(home).start()) {
      run("status", "--data-dir", home.toString()).is(1, "call Agent.start in that program");
    }
  }
}
