package dev.dcore.sim.aim;

import dev.dcore.sim.sockets.Connection;
import org.jspecify.annotations.Nullable;

/// One thing that a program does, however often it does it, and what the run has learnt about it.
final class Place {
  /// What the user reads, such as `orders sends POST /charge to payments:80 at Orders.java:27`.
  final String name;

  /// Names the place's draws. It does not depend on line numbers, so that a new comment changes
  /// neither a seed nor a saved run.
  final String id;

  /// Whether a database has committed in response to this request.
  boolean leadsToCommit;

  /// Whether the request has been sent on several connections that were open together.
  boolean isConcurrent;

  private @Nullable Connection lastConnection;

  Place(String name, String id) {
    this.name = name;
    this.id = id;
  }

  void onRequest(Connection connection) {
    isConcurrent |=
        lastConnection != null && !lastConnection.equals(connection) && lastConnection.isOpen();
    lastConnection = connection;
  }
}
