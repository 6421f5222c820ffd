package dev.dcore.adapters.telemetry;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;

/// An OTLP collector that records what it receives.
final class Receiver implements AutoCloseable {
  final List<ExportMetricsServiceRequest> metrics = new CopyOnWriteArrayList<>();
  final List<ExportLogsServiceRequest> logs = new CopyOnWriteArrayList<>();
  final List<ExportTraceServiceRequest> spans = new CopyOnWriteArrayList<>();

  /// The response status. Payloads are recorded only while it is 200.
  volatile int status = 200;

  volatile byte[] answerBody = {};

  volatile String retryAfter = "";

  /// The `Authorization` header of each request, including rejected requests.
  final List<String> authorizations = new CopyOnWriteArrayList<>();

  private final HttpServer server;

  /// @param port the port to listen on, or 0 for any free port
  Receiver(int port) throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
    server.createContext("/", this::take);
    server.start();
  }

  URI address() {
    return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
  }

  private void take(HttpExchange exchange) throws IOException {
    try (exchange;
        GZIPInputStream body = new GZIPInputStream(exchange.getRequestBody())) {
      byte[] bytes = body.readAllBytes();
      int answer = status; // Once: what is not kept must not be acknowledged.
      byte[] said = answerBody;
      if (answer == 200) {
        switch (exchange.getRequestURI().getPath()) {
          case "/v1/metrics" -> metrics.add(ExportMetricsServiceRequest.parseFrom(bytes));
          case "/v1/logs" -> logs.add(ExportLogsServiceRequest.parseFrom(bytes));
          case "/v1/traces" -> spans.add(ExportTraceServiceRequest.parseFrom(bytes));
          default -> throw new IOException("unknown path " + exchange.getRequestURI());
        }
      }
      authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
      if (!retryAfter.isEmpty()) {
        exchange.getResponseHeaders().add("Retry-After", retryAfter);
      }
      exchange.sendResponseHeaders(answer, said.length == 0 ? -1 : said.length);
      exchange.getResponseBody().write(said);
    }
  }

  @Override
  public void close() {
    server.stop(2); // Seconds, for answers that are under way.
  }
}
