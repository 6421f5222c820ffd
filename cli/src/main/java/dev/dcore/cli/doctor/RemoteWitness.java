package dev.dcore.cli.doctor;

import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.diagnostics.DiagnosticsApi;
import dev.dcore.node.internal.endpoints.Caller;
import dev.dcore.node.internal.endpoints.Endpoint;
import dev.dcore.node.internal.endpoints.None;
import dev.dcore.node.internal.operations.doctor.Witness;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Asks an agent over HTTP.
record RemoteWitness(AdminClient agent) implements Witness {
  @Override
  public <Q, A> A call(Endpoint<Q, A> endpoint, Q request, Duration timeout) throws IOException {
    return caller(timeout).call(endpoint, request);
  }

  @Override
  public String metrics(Duration timeout) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    caller(timeout).copy(DiagnosticsApi.METRICS, None.NONE, text);
    return text.toString(StandardCharsets.UTF_8);
  }

  /// A remote agent's client has a longer timeout than a prompt answer needs, and keeps it.
  private Caller caller(Duration timeout) {
    return Caller.of(timeout.compareTo(agent.timeout()) > 0 ? agent.within(timeout) : agent);
  }
}
