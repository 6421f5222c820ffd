package dev.dcore.node.internal.coordination.catalogue;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.node.Catalogue;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.NodeContext;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives a member or a client its [Catalogue], the registry for service discovery. The catalogue is
/// created on first use.
public final class CatalogueFeature implements Feature, Served {
  private record OpenCatalogue(ServiceRegistry registry, Catalogue catalogue) {}

  private final Sessions sessions;
  private final Scheduler scheduler;
  private final Supplier<String> host;
  private final BooleanSupplier usesGossip;

  /// Null on a client.
  private final @Nullable NodeContext member;

  /// Null until first use. Guarded by `this`.
  private @Nullable OpenCatalogue opened;

  private CatalogueFeature(
      Sessions sessions,
      Scheduler scheduler,
      Supplier<String> host,
      BooleanSupplier usesGossip,
      @Nullable NodeContext member) {
    this.sessions = sessions;
    this.scheduler = scheduler;
    this.host = host;
    this.usesGossip = usesGossip;
    this.member = member;
  }

  /// Creates the feature for a member, whose registrations are durable.
  public static CatalogueFeature ofMember(
      NodeContext context, Sessions sessions, BooleanSupplier usesGossip) {
    return new CatalogueFeature(
        sessions, context.scheduler(), () -> context.address().host(), usesGossip, context);
  }

  /// Creates the feature for a client, whose registrations end with its session.
  ///
  /// @param host the address at which others reach the client
  public static CatalogueFeature ofClient(
      Sessions sessions, Scheduler scheduler, Supplier<String> host) {
    return new CatalogueFeature(sessions, scheduler, host, () -> false, null);
  }

  /// Returns the catalogue, waiting until it has been loaded. Under gossip, a member that has not
  /// copied the data yet returns it unloaded, so that instances can be registered.
  ///
  /// @throws KvStoreFailed if it cannot be read
  /// @throws IllegalStateException if the member or client has stopped
  public Catalogue catalogue() throws KvStoreFailed, InterruptedException {
    return catalogue(usesGossip);
  }

  /// Like [#catalogue()], for a client, which has to ask its agent about gossip.
  ///
  /// @param gossips called only if the catalogue cannot be read
  public Catalogue catalogue(BooleanSupplier gossips) throws KvStoreFailed, InterruptedException {
    OpenCatalogue current = open();
    current.registry.awaitUsable(gossips);
    return current.catalogue;
  }

  Catalogue loadedCatalogue() throws KvStoreFailed, InterruptedException {
    OpenCatalogue current = open();
    current.registry.awaitLoaded();
    return current.catalogue;
  }

  private synchronized OpenCatalogue open() {
    LinearizableStore session = sessions.get(Sessions.Purpose.INTERNAL);
    if (opened == null) {
      ServiceRegistry registry =
          new ServiceRegistry(
              sessions.name(), host.get(), session, scheduler, member, sessions.isSelective());
      opened = new OpenCatalogue(registry, new RegisteredServices(registry));
    }
    return opened;
  }

  @Override
  public void release(boolean workEnded) {
    halt();
  }

  @Override
  public synchronized void halt() {
    if (opened != null) {
      opened.registry.close();
    }
  }

  @Override
  public void serve(Server server) {
    new CatalogueRoutes(sessions, this).serve(server);
  }
}
