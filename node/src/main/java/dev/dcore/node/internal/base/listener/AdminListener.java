package dev.dcore.node.internal.base.listener;

import dev.dcore.io.http.HttpPort;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.node.Node;
import dev.dcore.node.NodeFailed;
import dev.dcore.node.admin.AdminServer;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.admin.Routes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves a node's admin API, and records its address and token in the node's data directory, where
/// commands and clients find them. Thread-safe.
public final class AdminListener implements AutoCloseable {
  /// How long [#close] waits for in-flight requests and responses.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final HttpPort port;

  // The routes being served, or null before `serve` is called. Guarded by `this`.
  private @Nullable Routes routes;

  /// The file `agent.json`, which holds this process's addresses and pid. Null until it has been
  /// written.
  private @Nullable Path factsFile;

  private boolean closed;

  /// Binds the port before the node starts, so that a port conflict leaves the data directory
  /// untouched.
  ///
  /// @throws NodeFailed if the port is in use
  public AdminListener(InetSocketAddress address) throws NodeFailed {
    this.port = AdminServer.listen(address);
  }

  /// Starts serving the node's admin API.
  ///
  /// @param applicationRoutes the application's own routes
  /// @throws NodeFailed if the data directory cannot be written
  public synchronized Routes serve(Node node, List<Routes.Subject> applicationRoutes)
      throws NodeFailed {
    Invariant.check(routes == null, "this listener is already serving a node");
    Path directory = node.dataDirectory();
    try {
      AgentFacts facts = AgentFacts.ofThisProcess(node, port.address());
      Routes allRoutes =
          AdminServer.routes(
              node, AdminServer.loadOrCreateToken(directory), facts, applicationRoutes);
      routes = allRoutes;
      port.serve(allRoutes, node.credentials().isEmpty() ? null : node.security()::server);
      facts.write(directory);
      factsFile = directory.resolve(AgentFacts.FILE);
      return allRoutes;
    } catch (IOException e) {
      throw new NodeFailed("the data directory " + directory + " cannot be written: " + e, e);
    }
  }

  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    port.close(factsFile == null ? Duration.ZERO : CLOSE_TIMEOUT);
    if (routes != null) {
      routes.close();
    }
    try {
      if (factsFile != null) {
        Files.deleteIfExists(factsFile);
      }
    } catch (IOException _) {
      // A leftover file is harmless: its readers check whether the pid is still running.
    }
  }
}
