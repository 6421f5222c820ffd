package dev.dcore.sim.sockets;

/// Observes the calls that a run's processes and its test make, as their clients see them.
public interface CallObserver {
  /// An HTTP request.
  ///
  /// @param server the server's host name
  record Request(String server, String method) {}

  /// Called when a machine has accepted or refused a connection.
  default void onConnection(String server, int port, boolean accepted) {}

  /// Called when a client has written the first line of a request.
  default void onRequest(Request request) {}

  /// Called when the client has read the final status of that request, or 101.
  default void onResponse(Request request, int status) {}
}
