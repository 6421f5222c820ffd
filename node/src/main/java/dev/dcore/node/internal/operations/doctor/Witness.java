package dev.dcore.node.internal.operations.doctor;

import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import java.io.IOException;
import java.time.Duration;

/// An agent that answers the questions of the health checks. `dcore doctor` asks over HTTP, and an
/// agent asks itself for the dashboard. A call throws [dev.dcore.node.admin.AdminClient.Refused]
/// for an error status.
public interface Witness {
  /// The timeout of a question that an agent answers by itself. A healthy one needs much less.
  Duration PROMPT = Duration.ofMillis(1_500);

  <Q, A> A call(Endpoint<Q, A> endpoint, Q request, Duration timeout) throws IOException;

  default <A> A call(Endpoint<None, A> endpoint) throws IOException {
    return call(endpoint, None.NONE, PROMPT);
  }

  /// Returns the agent's metrics in the Prometheus format.
  String metrics(Duration timeout) throws IOException;
}
