package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.agent.Agent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Agents that are told how many to expect found a store together. No ids are typed.
@Tag("slow")
class FoundingIT {
  @TempDir private Path directory;
  private final List<Agent> agents = new ArrayList<>();

  @AfterEach
  void stop() {
    agents.forEach(agent -> agent.node().halt());
    agents.forEach(Agent::close);
  }

  @Test
  void asManyAsExpectedHaveAStore() throws Exception {
    Dcore dcore = new Dcore(directory);
    String[] put = {"kv", "put", "a", "b", "--data-dir", "n1"};
    startAgent("n1");
    startAgent("n2");
    dcore.run(put).is(1, "found each other");

    startAgent("n3");
    dcore.look(stored -> stored.exitCode() == 0, put);

    startAgent("n4");
    dcore.look(read -> read.out().equals("b"), "kv", "get", "a", "--data-dir=n4", "--read=local");
    String voters = dcore.run("voters", "--data-dir", "n4", "--json").succeeded().out();
    assertEquals(3, Pattern.compile("\"votes\" : true").matcher(voters).results().count(), voters);
  }

  private void startAgent(String name) throws Exception {
    NodeBuilder builder = Node.builder().name(name).expect(3);
    if (!agents.isEmpty()) {
      builder.seeds(agents.getFirst().facts().address());
    }
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agents.add(Agent.start(builder, directory.resolve(name), any));
  }
}
