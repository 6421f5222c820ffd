package dev.dcore.node.internal.coordination.resources;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import dev.dcore.node.internal.members.MembersFeature;
import dev.dcore.node.internal.messaging.MessagingFeature;
import dev.dcore.node.internal.store.StoreFeature;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// The feature that provides a node's [dev.dcore.node.Resources]. It starts nothing until it is
/// first used.
public final class ResourcesFeature implements Feature, Served {
  private record Components(ResourceHost host, ResourceCalls calls, PlacedResources resources) {}

  private final NodeContext context;
  private final StoreFeature store;
  private final Sessions sessions;
  private final MessagingFeature messaging;
  private final MembersFeature members;
  private final AtomicBoolean handedOver = new AtomicBoolean();
  private volatile @Nullable Components components;

  public ResourcesFeature(
      NodeContext context,
      StoreFeature store,
      MessagingFeature messaging,
      MembersFeature members,
      Sessions sessions) {
    this.context = context;
    this.store = store;
    this.messaging = messaging;
    this.sessions = sessions;
    this.members = members;
    members.onSelfChange(this::describe);
  }

  /// Returns the node's handle for resources, starting the feature if necessary.
  ///
  /// @throws IllegalStateException if the nodes have no shared store to decide ownership
  public PlacedResources resources() {
    return open().resources;
  }

  /// Sends bytes to the owner of a resource, as [PlacedResources#request] does.
  public CompletableFuture<byte[]> request(
      ResourcesApi.Target target, String name, byte[] body, Duration timeout) {
    return open().calls.request(target, name, body, timeout);
  }

  /// The number of resources that this node owns.
  public long owned() {
    Components current = components;
    return current == null ? 0 : current.host.directory().countOwnedBy(context.name());
  }

  private Components open() {
    Components current = components;
    return current != null ? current : openOnce();
  }

  private synchronized Components openOnce() {
    Components current = components;
    if (current == null) {
      if (!store.sharesKeyValues()) {
        var _ = store.replicated(); // Throws an error that explains why there is no store.
      }
      sessions.requireShared("resources");
      ResourceHost host =
          new ResourceHost(context, sessions.get(Sessions.Purpose.INTERNAL), this::registerReport);
      ResourceCalls calls =
          new ResourceCalls(context, messaging.messages(), messaging.payloads(), host);
      current = new Components(host, calls, new PlacedResources(context, host, calls));
      components = current;
    }
    return current;
  }

  /// Adds this node's number of resources to the cluster overview.
  private void registerReport() {
    var _ = members.reports().add("resources", this::owned);
  }

  /// Passes this node's current tags and draining state to the resource host.
  private void describe(Metadata tags, boolean draining) {
    Components current = components;
    if (current != null) {
      current.host.describe(tags, draining || context.orderlyStop().hasBegun());
    }
  }

  /// Returns whether the calling thread is running a resource handler's lifecycle method. Stopping
  /// the feature waits for such threads, so it would deadlock on this one.
  @Override
  public boolean awaitsCaller() {
    Components current = components;
    return current != null && current.host.runs().isHandlerThread();
  }

  /// Transfers this node's resources to other nodes. Only the first call has an effect.
  @Override
  public void handOver() {
    Components current = components;
    if (current != null && handedOver.compareAndSet(false, true)) {
      current.host.handOver();
    }
  }

  @Override
  public void serve(Server server) {
    new ResourceRoutes(sessions, this).serve(server);
  }
}
