package dev.dcore.sim.explain.cause;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.chaos.FaultChoice;
import dev.dcore.sim.explain.tracing.Tracer;
import dev.dcore.sim.program.Simulated;
import dev.dcore.sim.service.Trial;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Test;

/// Tests what a failure says about simulated connections.
@SuppressWarnings("AddressSelection") // Names are looked up as programs do it.
final class ConnectionRowsTest {
  /// Listens on no port.
  static final class Shop {
    void main() throws InterruptedException {
      Thread.sleep(60_000);
    }
  }

  private static void assertShows(String expected, Simulated.Program program) {
    Simulated.Outcome outcome =
        Simulated.attempt(
            new Trial(1, 0, FaultChoice.DRAWN, Tracer::attach),
            () -> {
              Simulated.heal();
              Simulated.machine("shop").start(Shop.class);
              program.run();
            });
    String rows = String.join("\n", outcome.lately());
    assertTrue(rows.contains(expected), outcome.why() + "\n" + rows);
  }

  @Test
  void aRefusedConnectionHasItsDestination() {
    assertShows(
        "connects to shop:81, and gets ConnectException", () -> new Socket("shop", 81).close());
    assertShows(
        "connects to shop:82, and gets ConnectException",
        () ->
            HttpClient.newHttpClient()
                .send(
                    HttpRequest.newBuilder(URI.create("http://shop:82/")).build(),
                    HttpResponse.BodyHandlers.discarding()));
  }

  @Test
  void aReplyThatIsMistakenForTheNextIsNamed() {
    assertShows(
        "and reads the reply to an earlier request",
        () -> {
          try (ServerSocket port = new ServerSocket(80);
              Socket client = new Socket("127.0.0.1", 80);
              Socket server = port.accept()) {
            client.setSoTimeout(1_000);
            client.getOutputStream().write(1);
            try {
              int _ = client.getInputStream().read();
            } catch (SocketTimeoutException _) {
              client.getOutputStream().write(2);
            }
            server.getOutputStream().write(server.getInputStream().read());
            throw new AssertionError("it reads " + client.getInputStream().read());
          }
        });
  }
}
