package dev.dcore.node.api;

/// A feature with operations in the admin API.
public interface Served {
  /// Connects the feature's endpoints with their handlers.
  void serve(Server server);
}
