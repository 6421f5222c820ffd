package dev.dcore.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.agents.AgentProcess;
import dev.dcore.cli.agents.ClusterFile;
import dev.dcore.cli.agents.ClusterFile.RecordedNode;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Node;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterPlanTest {
  @TempDir private Path directory;
  private final List<Closeable> open = new ArrayList<>();

  @Test
  void theFirstTimeItPlansThreeNodesWithPortsOfTheirOwn() throws Exception {
    ClusterPlan plan = plan(null, null);
    assertEquals(List.of("n1", "n2", "n3"), plan.cluster().names());
    assertEquals(plan.cluster().nodes(), plan.missing());
    assertEquals(
        6,
        plan.cluster().nodes().stream()
            .flatMap(node -> Stream.of(node.address(), node.admin()))
            .distinct()
            .count());
  }

  @Test
  void aStorageEngineThatAnAgentRefusedIsNotPlannedAgain() throws Exception {
    ClusterFile wished = plan(1, null).cluster().withState("memory");
    wished.write(directory);
    RecordedNode node = wished.nodes().getFirst();
    ClusterStart.forgetRefusedState(wished, node, directory);
    assertEquals("memory", plan(null, null).cluster().state(), "it ended for another reason");

    Files.createDirectories(node.directory(directory).resolve("state/rocksdb.1"));
    ClusterStart.forgetRefusedState(wished, node, directory);

    assertEquals("rocksdb", plan(null, null).cluster().state());
  }

  @Test
  void recordedNodesKeepTheirPorts() throws Exception {
    ClusterPlan first = plan(2, null);
    first.cluster().write(directory);
    ClusterPlan more = plan(3, null);
    assertEquals(first.cluster().nodes(), more.cluster().nodes().subList(0, 2));
  }

  @Test
  void withoutANumberThereAreAsManyAsRecorded() throws Exception {
    plan(5, null).cluster().write(directory);
    assertEquals(5, plan(null, null).cluster().nodes().size());
  }

  @Test
  void whileNoneRunsTheClusterCanShrink() throws Exception {
    plan(5, null).cluster().write(directory);
    assertEquals(2, plan(2, null).cluster().nodes().size());
  }

  @Test
  void whileOneRunsTheClusterCannotShrink() throws Exception {
    ClusterFile cluster = plan(2, null).cluster();
    runFirst(cluster);
    CommandFailed failed = assertThrows(CommandFailed.class, () -> plan(1, null));
    assertTrue(String.valueOf(failed.getMessage()).contains("dcore down"), failed::toString);
  }

  @Test
  void onlyThoseThatDoNotRunAreMissing() throws Exception {
    ClusterFile cluster = plan(2, null).cluster();
    runFirst(cluster);
    assertEquals(
        List.of("n2"), plan(null, null).missing().stream().map(RecordedNode::name).toList());
  }

  @Test
  void aDirectoryHoldsOneCluster() throws Exception {
    plan(1, "blue").cluster().write(directory);
    assertEquals("blue", plan(null, null).cluster().cluster());
    assertThrows(CommandFailed.class, () -> plan(null, "green"));
  }

  @Test
  void aProtectedClusterStaysProtected() throws Exception {
    plan(1, null).cluster().withGuard().write(directory);
    CommandFailed failed = assertThrows(CommandFailed.class, () -> plan(null, null));
    assertTrue(String.valueOf(failed.getMessage()).contains("--insecure"), failed::toString);
  }

  @Test
  void agentsThatStartLaterInheritTheDetectionOptions() throws Exception {
    ClusterFile cluster = wished(3, "3s").cluster();
    assertEquals(List.of("--detect-within", "3s", "--expect-nodes", "3"), cluster.detection());
    cluster.write(directory);
    assertEquals(cluster.detection(), plan(null, null).cluster().detection());
    assertEquals("5s", wished(3, "5s").cluster().detection().get(1), "nobody runs");
  }

  @Test
  void detectionOptionsCannotChangeWhileAnAgentRuns() throws Exception {
    ClusterFile cluster = wished(2, "3s").cluster();
    runFirst(cluster);
    assertEquals(
        cluster.detection(), wished(4, "3s").cluster().detection(), "also when others join");
    CommandFailed failed = assertThrows(CommandFailed.class, () -> wished(2, "5s"));
    assertTrue(String.valueOf(failed.getMessage()).contains("dcore down"), failed::toString);
  }

  @Test
  void theTransportCannotChangeWhileAnAgentRuns() throws Exception {
    ClusterFile cluster = transported("websocket").cluster();
    assertEquals(
        List.of("--transport", "websocket", "--coordinator", "gossip", "--shared-keys=true"),
        cluster.arguments(List.of()));
    runFirst(cluster);
    assertEquals("websocket", plan(null, null).cluster().transport());
    CommandFailed failed = assertThrows(CommandFailed.class, () -> transported("tcp"));
    assertTrue(String.valueOf(failed.getMessage()).contains("dcore down"), failed::toString);
  }

  @Test
  void aVoterVotesAfterARestoreUnlessItsDirectoryIsLost() throws Exception {
    ClusterFile cluster = plan(5, null).cluster();
    List<NodeId> ids = new ArrayList<>();
    for (RecordedNode node : cluster.nodes()) {
      ids.add(Node.identity(node.directory(directory)));
    }
    NodeId lost = new NodeId(1, 2);
    ClusterFile changed =
        cluster.withVoters(Stream.of(ids.get(4), lost, ids.get(2)).map(NodeId::toString).toList());

    assertEquals(List.of(ids.get(2), ids.get(4), ids.get(0)), changed.nextVoters(directory));
  }

  @Test
  void agentsWithEtcdShareAStoreForQueues() throws Exception {
    ClusterFile cluster = withEtcd();
    assertEquals(3, cluster.voters().size());

    runFirst(cluster);
    useStore(cluster);
    assertEquals(cluster.voters(), withEtcd().voters());
  }

  @Test
  void agentsWithEtcdThatSharedNoStoreBeginOneWhenNoneRuns() throws Exception {
    ClusterFile earlier = withEtcd().withVoters(List.of());
    earlier.write(directory);
    assertEquals(3, withEtcd().voters().size());

    runFirst(earlier);
    assertEquals(List.of(), withEtcd().voters());
  }

  @Test
  void agentsWithEtcdKeepTheJobsInTheirOwnStores() throws Exception {
    ClusterFile earlier = withEtcd().withVoters(List.of());
    earlier.write(directory);
    useStore(earlier);

    assertEquals(List.of(), withEtcd().voters());
  }

  private ClusterFile withEtcd() throws CommandFailed {
    return ClusterPlan.make(
            directory, new ClusterPlan.Request(3, null, "etcd", null, true, List.of(), List.of()))
        .cluster();
  }

  private void useStore(ClusterFile cluster) throws IOException {
    Files.createDirectories(cluster.nodes().getLast().directory(directory).resolve("wal"));
  }

  /// Makes this process count as the first node's agent by opening a file in the node's directory.
  private void runFirst(ClusterFile cluster) throws Exception {
    RecordedNode first = cluster.nodes().getFirst();
    cluster.with(first.with(AgentProcess.of(ProcessHandle.current()))).write(directory);
    Path home = Files.createDirectories(first.directory(directory));
    open.add(Files.newOutputStream(home.resolve("lock")));
  }

  @AfterEach
  void close() throws IOException {
    for (Closeable each : open) {
      each.close();
    }
  }

  private ClusterPlan plan(@Nullable Integer nodes, @Nullable String label) throws CommandFailed {
    return ClusterPlan.make(
        directory,
        new ClusterPlan.Request(nodes, label, "gossip", null, true, List.of(), List.of()));
  }

  private ClusterPlan transported(String transport) throws CommandFailed {
    return ClusterPlan.make(
        directory,
        new ClusterPlan.Request(2, null, "gossip", transport, true, List.of(), List.of()));
  }

  private ClusterPlan wished(int nodes, String within) throws CommandFailed {
    List<String> options = List.of("--detect-within", within);
    return ClusterPlan.make(
        directory, new ClusterPlan.Request(nodes, null, "gossip", null, true, options, List.of()));
  }
}
