package dev.dcore.node.internal.assembly;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.Registry;
import dev.dcore.io.internal.backup.RestoreOptions;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Configuration;
import dev.dcore.node.Group;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.NodeProvider;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminProvider;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.client.ClientProvider;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.assembly.server.RouteTable;
import dev.dcore.node.internal.base.Implementation;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.GossipRegistry;
import dev.dcore.node.internal.coordination.configuration.StoredConfiguration;
import dev.dcore.node.internal.crdt.CrdtFeature;
import dev.dcore.node.internal.operations.metrics.NodeMeters;
import dev.dcore.node.internal.store.CoordinatorProbe;
import dev.dcore.node.internal.store.OfflineRestore;
import dev.dcore.node.internal.store.StoreFeature;
import dev.dcore.node.monitoring.MonitoringProvider;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The service provider behind the public API. Constructors and static methods of the exported
/// packages delegate to this class, so that they need not import the implementation.
public final class Assembly
    implements Implementation, NodeProvider, ClientProvider, AdminProvider, MonitoringProvider {
  /// For the service loader.
  public Assembly() {}

  @Override
  public NodeBuilder builder() {
    MemberLibrary.NETTY.require();
    return new MemberBuilder();
  }

  @Override
  public LocalCluster localCluster(int count, Consumer<NodeBuilder> customizer)
      throws NodeFailed, InterruptedException {
    MemberLibrary.NETTY.require();
    return JvmCluster.launch(count, customizer);
  }

  @Override
  public DcoreClient client(List<AdminClient> agents, DcoreClient.Directory directory) {
    return AgentClient.open(agents, directory);
  }

  @Override
  public Configuration configuration(KvStore keys, String member) {
    return StoredConfiguration.open(keys, member, Scheduler.SYSTEM);
  }

  @Override
  public KvStore raft(Node node) {
    StoreFeature store = MemberNode.of(node).features.store;
    // This call throws if the node has no replicated store.
    Group _ = store.replicated();
    return store.connectHome();
  }

  @Override
  public Registry gossip(Node node) {
    return new GossipRegistry(MemberNode.of(node).features.context, node.cluster(), node::tags);
  }

  @Override
  public void restore(
      Path backup, List<Path> directories, List<NodeId> voters, String engine, long revisionMin)
      throws IOException, InterruptedException {
    OfflineRestore.run(backup, directories, voters, RestoreOptions.of(engine, revisionMin));
  }

  @Override
  public Routes routes(
      Node node, String token, AgentFacts facts, List<Routes.Subject> extraRoutes) {
    return RouteTable.of(node, MemberNode.of(node).features(), token, facts, extraRoutes);
  }

  @Override
  public Meters meters(Node node, MeterRegistry registry) {
    return new NodeMeters(node, MemberNode.of(node).features(), registry);
  }

  @Override
  public Optional<String> probeCoordinator(Node node, Duration timeout) {
    return new CoordinatorProbe(
            node.name(), node.coordinator(), node.sharesKeyValues(), Scheduler.SYSTEM)
        .problem(() -> MemberNode.of(node).features.store.sharedKeyValues().store(), timeout)
        .map(Refusal::sentence)
        .or(
            () ->
                StoreFeature.gossipOf(MemberNode.of(node).features.all())
                    .flatMap(gossip -> gossip.problem(CrdtFeature.bytesMax(), timeout)));
  }
}
