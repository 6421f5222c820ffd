package dev.dcore.node.internal.crdt;

import dev.dcore.io.internal.platform.ClientMemory;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.service.Service;
import dev.dcore.node.Crdts;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.messaging.Payloads;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The component of a node that provides CRDTs. It connects the local replica to the Java API and
/// the admin API, and hands over the replica's data when the node stops.
public final class CrdtFeature implements Feature, Served {
  private static final Logger LOG = LoggerFactory.getLogger(CrdtFeature.class);

  private final String name;
  private final LocalCrdts replica;
  private final CrdtSession session;
  private final Crdts crdts;

  public CrdtFeature(NodeContext context, Payloads payloads) {
    this.name = context.name();
    this.replica = new LocalCrdts(context);
    this.session = CrdtSession.of(replica, payloads, context.scheduler());
    this.crdts = new SessionCrdts(session);
  }

  /// Returns the factory of the replication protocol, which runs on the node's event loop.
  ///
  /// @param replicasMin the minimum number of replicas to assume when computing a quorum, even if
  ///   fewer have joined, or 0 if the user has named none
  /// @param voters how many voters the cluster's store has, or 0 if it may have none
  public static Service.Factory service(NodeContext context, int replicasMin, int voters) {
    LeaderlessConfig unsized = LeaderlessConfig.DEFAULT.withVoters(voters).withBytesMax(bytesMax());
    LeaderlessConfig config = replicasMin > 0 ? unsized.withReplicasMin(replicasMin) : unsized;
    ClientMemory.StateGauge size = ClientMemory.current().stateGauge();
    var _ = context.whenDown().whenComplete((_, _) -> size.close());
    return host -> new Leaderless(host, config, size::set);
  }

  /// The size above which a replica in this process refuses new data.
  public static long bytesMax() {
    return Platform.current().memoryBudget().crdtBytes();
  }

  public Crdts crdts() {
    return crdts;
  }

  @Override
  public void serve(Server server) {
    new CrdtRoutes(name, replica, session).serve(server);
  }

  @Override
  public void handOver() {
    boolean interrupted = Thread.interrupted();
    try {
      boolean _ = replica.handOver().get();
    } catch (InterruptedException _) {
      interrupted = true;
    } catch (ExecutionException | IllegalStateException e) {
      LOG.debug("the replica stopped before it could hand over its data", e);
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void halt() {
    replica.closeWatches();
  }
}
