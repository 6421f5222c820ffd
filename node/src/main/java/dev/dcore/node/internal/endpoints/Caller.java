package dev.dcore.node.internal.endpoints;

import dev.dcore.node.admin.AdminClient;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;

/// The client side of the admin API. Calls block. They throw [AdminClient.Refused] for an error
/// status, and [AdminClient.Unanswered] if the response to a write is lost.
public interface Caller {
  /// Returns a caller that sends every request to the given agent, without retries.
  static Caller of(AdminClient agent) {
    return new AgentCaller(agent);
  }

  <Q, A> A call(Endpoint<Q, A> endpoint, Q request) throws IOException;

  default <A> A call(Endpoint<None, A> endpoint) throws IOException {
    return call(endpoint, None.NONE);
  }

  /// Calls a long-polling endpoint. To cancel the call, complete `cancelled`; the agent then stops
  /// waiting and sends no response. If the agent has already sent its response, that response is
  /// still returned.
  <Q, A> A call(Endpoint<Q, A> endpoint, Q request, CompletableFuture<?> cancelled)
      throws IOException;

  <Q, E> Events<E> stream(Endpoint<Q, Events<E>> endpoint, Q request) throws IOException;

  /// Calls an endpoint, and copies the response body to `to` as it arrives. This method does not
  /// detect a truncated body, so the caller must check from the content that it is complete.
  <Q> void copy(Endpoint<Q, Media> endpoint, Q request, OutputStream to) throws IOException;
}
