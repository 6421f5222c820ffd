package dev.dcore.node.agent;

import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.dns.DnsPort;
import dev.dcore.io.internal.platform.Platform;
import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Messages;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.internal.base.Release;
import dev.dcore.node.internal.base.listener.AdminListener;
import dev.dcore.node.internal.base.metrics.AgentMetrics;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node with an admin API. The API's address is recorded in the node's data directory.
/// Thread-safe.
@Api
@SuppressWarnings("exports") // Only the project's own modules need the internal types.
public final class Agent implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Agent.class);

  /// The exit code of a process killed by `kill -9`.
  private static final int KILLED_EXIT_CODE = 137;

  private final Node node;
  private final AdminListener admin;
  private final Routes routes;

  private Agent(Node node, AdminListener admin, Routes routes) {
    this.node = node;
    this.admin = admin;
    this.routes = routes;
  }

  /// Starts the node that the builder describes, and its admin API.
  ///
  /// @param admin the admin API's address; port 0 picks a free port
  /// @param routes the application's routes, which the admin API also serves
  /// @throws NodeFailed if the node or the admin API cannot start
  /// @throws IllegalArgumentException if an argument or a builder setting is invalid
  public static Agent start(
      NodeBuilder builder, Path directory, InetSocketAddress admin, Routes.Subject... routes)
      throws NodeFailed, InterruptedException {
    AdminListener listener = new AdminListener(admin);
    Node node = null;
    try {
      // Starting the node creates the directory and locks it.
      node = builder.dataDirectory(directory).hosts(admin.getHostString()).start();
      registerHandlers(node);
      if (node.chaos().enabled()) {
        node.chaos().killBy(() -> Runtime.getRuntime().halt(KILLED_EXIT_CODE));
      }
      if (canOwnResources(node)) {
        // Let this node host sharded resources of any type, once the cluster has a resource.
        node.resources().takeAnyWhenUsed();
      }
      Routes allRoutes = listener.serve(node, List.of(routes));
      resumeHealthChecks(node);
      Agent agent = new Agent(node, listener, allRoutes);
      // The start has succeeded, so disable the cleanup in the finally block.
      listener = null;
      return agent;
    } finally {
      if (listener != null) {
        listener.close();
        if (node != null) {
          node.halt();
        }
      }
    }
  }

  /// Returns whether this node can own resources, which requires a shared store with transactions.
  private static boolean canOwnResources(Node node) {
    return node.sharesKeyValues()
        && node.hasKeyValues()
        && node.keyValues().bytes().store().guarantees().transactionStepsMax() > 0;
  }

  /// Registers the request handlers that every agent has.
  private static void registerHandlers(Node node) {
    Instant started = Platform.current().startedAt();
    Messages messages = node.messages();
    messages.on("echo", byte[].class, (body, _) -> body);
    messages.on(
        "uptime",
        byte[].class,
        (_, _) -> Duration.between(started, Instant.now()).toSeconds() + " s");
    messages.on("version", byte[].class, (_, _) -> Release.VERSION);
  }

  /// Resumes the health checks of the services that were registered before this agent restarted.
  private static void resumeHealthChecks(Node node) {
    if (node.hasKeyValues()) {
      Thread.ofVirtual()
          .name("dcore-catalogue")
          .start(
              () -> {
                try {
                  // Loading the service registry starts its health checks.
                  Catalogue _ = node.services();
                } catch (KvStoreFailed | IllegalStateException e) {
                  LOG.debug("cannot read the service catalogue yet", e);
                } catch (InterruptedException _) {
                  Thread.currentThread().interrupt();
                }
              });
    }
  }

  /// Returns the node that this agent serves. Closing the agent closes it.
  public Node node() {
    return node;
  }

  /// Returns the addresses and process id that the agent has recorded in its data directory.
  public AgentFacts facts() {
    return routes.facts();
  }

  /// @hidden
  @Internal
  public AgentMetrics metrics() {
    return routes.metrics();
  }

  /// Serves DNS queries for services and members under `.dcore`. The caller remains responsible for
  /// closing the port.
  ///
  /// @hidden
  @Internal
  public void answer(DnsPort dns) {
    dns.serve(new ClusterZone(node));
  }

  /// Waits until the node has left or failed, and then stops the admin API.
  ///
  /// @throws NodeFailed if the node stopped because of a failure
  public void awaitDown() throws NodeFailed, InterruptedException {
    try {
      node.whenDown().get();
    } catch (ExecutionException e) {
      throw NodeFailed.of(e);
    } finally {
      close();
    }
  }

  /// Closes the node, which lets in-flight requests finish, and then stops the admin API.
  @Override
  public void close() {
    node.close();
    admin.close();
  }
}
