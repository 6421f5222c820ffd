package dev.dcore.node.internal.coordination.configuration;

import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.kernel.internal.base.Occupancy;
import dev.dcore.node.Configuration;
import dev.dcore.node.internal.base.Failures;
import dev.dcore.node.internal.context.Feature;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.coordination.Sessions;
import dev.dcore.node.internal.endpoints.Served;
import dev.dcore.node.internal.endpoints.Server;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Provides the [Configuration] of a member or a client, creating it on first use.
public final class ConfigurationFeature implements Feature, Served {
  private final Sessions sessions;
  private final Scheduler scheduler;
  private final BooleanSupplier usesGossip;

  // The session on which [#configuration] was created. Writes to both fields hold `this`.
  private @Nullable LinearizableStore session;
  private volatile @Nullable VersionedConfiguration configuration;

  /// Why the node has stopped, or null unless it has failed. Guarded by this.
  private @Nullable String failure;

  /// Creates the feature.
  ///
  /// @param usesGossip a supplier that returns true if settings are replicated by gossip, and false
  ///   if they are kept in the linearizable store
  public ConfigurationFeature(Sessions sessions, Scheduler scheduler, BooleanSupplier usesGossip) {
    this.usesGossip = usesGossip;
    this.sessions = sessions;
    this.scheduler = scheduler;
  }

  /// Returns the shared configuration handle. A new one is created on first use, and after the user
  /// has closed the previous one.
  ///
  /// @throws IllegalStateException if the member or client has stopped
  public Configuration configuration() {
    return versioned();
  }

  /// Fails the readers of settings that have no value yet.
  public synchronized void onNodeFailed(Throwable cause) {
    String reason = "the node is stopped: " + Failures.causeOf(cause).getMessage();
    failure = reason;
    VersionedConfiguration current = configuration;
    if (current != null) {
      current.followed().onNodeFailed(reason);
    }
  }

  synchronized VersionedConfiguration versioned() {
    if (failure != null) {
      throw new IllegalStateException(failure);
    }
    LinearizableStore current = sessions.get(Sessions.Purpose.CONFIGURATION);
    if (configuration == null || !current.equals(session)) {
      session = current;
      configuration =
          usesGossip.getAsBoolean()
              ? new GossipConfiguration(current, sessions.name(), scheduler)
              : new StoredConfiguration(
                  new ConfigurationSession(
                      current, sessions.name(), scheduler, sessions.isSelective()));
    }
    return configuration;
  }

  @Override
  public CompletableFuture<List<Occupancy>> occupancy() {
    return configuration instanceof StoredConfiguration stored
        ? stored.occupancy()
        : CompletableFuture.completedFuture(List.of());
  }

  @Override
  public void serve(Server server) {
    new ConfigurationRoutes(sessions.name(), this).serve(server);
  }
}
