package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.node.internal.assembly.options.NodeOption;
import dev.dcore.node.internal.assembly.options.NodeOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class NodeFlagsTest {
  private final NodeFlags flags = NodeFlags.all();
  private final CommandLine command = new CommandLine(flags.mixin());

  private NodeOptions parse(String arguments) throws CommandFailed {
    command.parseArgs(("--data-dir d " + arguments).split(" ", -1));
    return flags.read();
  }

  @Test
  void repeatedFlagsAddUp() throws CommandFailed {
    NodeOptions options = parse("--join a:1,b:1 c:1 --join d:1 --tag zone=a --tag rack=");

    assertEquals(List.of("a:1", "b:1", "c:1", "d:1"), options.list(NodeOption.SEEDS));
    assertEquals(
        Metadata.of(Map.of("zone", "a", "rack", "")), options.get(NodeOption.TAGS, Metadata.class));
  }

  @Test
  void aFlagWithoutAValueOrWithFalseIsGiven() throws CommandFailed {
    NodeOptions options = parse("--temporary --shared-keys=false");

    assertEquals("", options.text(NodeOption.TEMPORARY));
    assertEquals(false, options.get(NodeOption.SHARED_KEYS, Boolean.class));
    assertFalse(options.has(NodeOption.LASTING));
  }

  /// An empty list of voters would make the agent the only voter of a new store.
  @Test
  void aListOfOnlyCommasIsNotGiven() throws CommandFailed {
    NodeOptions options = parse("--voters , --endpoints ,");

    assertFalse(options.has(NodeOption.VOTERS) || options.has(NodeOption.ENDPOINTS));
  }

  /// The agent parses its command line several times, to merge the file and the variables into it.
  @Test
  void aSecondParseForgetsTheFirst() throws CommandFailed {
    var _ = parse("--join a:1 --tag zone=a --lasting");
    NodeOptions options = parse("--join b:1");

    assertEquals(List.of("b:1"), options.list(NodeOption.SEEDS));
    assertFalse(options.has(NodeOption.TAGS) || options.has(NodeOption.LASTING));
  }
}
