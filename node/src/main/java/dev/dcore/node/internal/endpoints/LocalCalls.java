package dev.dcore.node.internal.endpoints;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// The handlers that [Server#callLocally] can run. Thread-safe.
public final class LocalCalls {
  private final Map<Endpoint<?, ?>, Server.Handler<?, ?>> handlers = new ConcurrentHashMap<>();

  public <Q, A> void add(Endpoint<Q, A> endpoint, Server.Handler<Q, A> handler) {
    handlers.put(endpoint, handler);
  }

  /// Runs an operation's handler on this thread.
  @SuppressWarnings("unchecked") // `add` pairs each endpoint with a handler of its types.
  <Q, A> A call(Endpoint<Q, A> endpoint, Q request) throws Exception {
    var handler = (Server.Handler<Q, A>) handlers.get(endpoint);
    return Objects.requireNonNull(handler, endpoint::toString).answer(request);
  }
}
