package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import dev.dcore.node.internal.base.metrics.Alert;
import dev.dcore.node.internal.base.metrics.Health;
import dev.dcore.node.internal.base.metrics.Sample;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests that agents bootstrap a store from an expected count alone, without explicit node ids.
@Tag("real-time")
class FoundingIT {
  @TempDir private Path directory;
  private final List<Agent> agents = new ArrayList<>();

  @AfterEach
  void stop() {
    agents.forEach(agent -> agent.node().halt());
    agents.forEach(Agent::close);
  }

  @Test
  @Tag("soak")
  @Tag("soak-only") // `FoundingTest` is the short form.
  void theExpectedNumberOfAgentsBootstrapAStore() throws Exception {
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
    List<JsonObject> replicas = JsonObject.parse(voters).list("replicas");
    assertEquals(
        3,
        replicas.stream().filter(each -> Boolean.TRUE.equals(each.get("votes"))).count(),
        voters);
  }

  @Test
  void aClusterWithTwoStoresSaysSo() throws Exception {
    Dcore dcore = new Dcore(directory);
    start("n1", Node.builder().expect(1));
    start("n2", Node.builder().expect(1));
    dcore.look(stored -> stored.exitCode() == 0, "kv", "put", "a", "b", "--data-dir=n1");
    dcore.look(stored -> stored.exitCode() == 0, "kv", "put", "a", "b", "--data-dir=n2");
    dcore.run("join", agents.getFirst().facts().address(), "--data-dir=n2").succeeded();

    String two = "the cluster has two replicated stores";
    dcore.look(status -> status.out().contains(two), "status", "--data-dir=n1");
    dcore.look(
        doctor -> doctor.exitCode() == 1 && doctor.out().contains(two), "doctor", "--data-dir=n2");
    dcore.look(
        _ -> Health.ready(agents.getFirst().node()).toString().contains(two),
        "members",
        "--data-dir=n1");
    List<Sample> samples = Sample.parse(agents.getFirst().metrics().scrape(AgentMetrics.TEXT));
    assertTrue(Alert.TWO_STORES.worst(samples).isPresent(), samples::toString);
    assertTrue(Alert.NOT_READY.worst(samples).isPresent(), samples::toString);
  }

  /// The seed is given as `localhost`, which differs from its advertised address.
  private void startAgent(String name) throws Exception {
    NodeBuilder builder = Node.builder().expect(3);
    if (!agents.isEmpty()) {
      builder.seeds("localhost:" + agents.getFirst().node().address().port());
    }
    start(name, builder);
  }

  private void start(String name, NodeBuilder builder) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    agents.add(Agent.start(builder.name(name), directory.resolve(name), any));
  }
}
