package dev.dcore.sim.monitoring.evidence;

import dev.dcore.sim.sockets.CallObserver;

/// Adds a run's connections and HTTP requests to its [Evidence].
public final class CallCounter implements CallObserver {
  private final Evidence evidence;

  public CallCounter(Evidence evidence) {
    this.evidence = evidence;
  }

  @Override
  public void onConnection(String server, int port, boolean accepted) {
    evidence.call("connecting to " + server + ":" + port, accepted);
  }

  /// A request counts as unanswered until its response arrives.
  @Override
  public void onRequest(Request request) {
    evidence.count(Count.UNANSWERED, 1);
    evidence.call(nameOf(request), false);
  }

  @Override
  public void onResponse(Request request, int status) {
    evidence.count(Count.UNANSWERED, -1);
    evidence.count(
        switch (status / 100) {
          case 1 -> Count.UPGRADED;
          case 2, 3 -> Count.SUCCEEDED;
          case 4 -> Count.CLIENT_ERRORS;
          default -> Count.SERVER_ERRORS;
        },
        1);
    evidence.call(nameOf(request), status < 400);
  }

  private static String nameOf(Request request) {
    return request.method() + " to " + request.server();
  }
}
