package dev.dcore.node.internal.endpoints;

/// Implemented by each feature of a node that provides endpoints in the admin API.
public interface Served {
  /// Registers a handler for each of the feature's endpoints.
  void serve(Server server);
}
