package dev.dcore.node.internal.coordination.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.context.Scheduler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("real-time")
class HealthCheckTest {
  private static String problem(int port, String check) {
    Address address = new Address("127.0.0.1", port);
    return new HealthCheck(Scheduler.SYSTEM, Map.of("web/127.0.0.1:1", () -> false))
        .run(new Registration("web", address, List.of(), "n1", check, 1_000_000_000L), 1)
        .detail();
  }

  @ParameterizedTest
  @CsvSource({
    "HTTP/1.1 204 No Content, ''",
    "HTTP/1.0 200, ''",
    "HTTP/1.1 503 Unavailable, HTTP status 503",
    "HTTP/1.1 301 Moved, HTTP status 301",
    "HTTP/1.1 100||HTTP/1.1 103 Early Hints|Link: </a.css>||HTTP/1.1 200 OK, ''",
    "HTTP/1.1 103 Early Hints||HTTP/1.1 500 Error, HTTP status 500",
    "HTTP/1.1 103 Early Hints, the response is not HTTP",
    "HTTP/1.1 101 Switching Protocols, HTTP status 101",
    "SSH-2.0-OpenSSH_9.2, the response is not HTTP",
    "'', the response is not HTTP",
  })
  void theStatusDecides(String answer, String problem) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread.ofVirtual()
          .start(
              () -> {
                try (Socket client = server.accept()) {
                  byte[] _ = client.getInputStream().readNBytes(16);
                  byte[] said =
                      (answer + "||").replace("|", "\r\n").getBytes(StandardCharsets.US_ASCII);
                  client.getOutputStream().write(answer.isEmpty() ? new byte[0] : said);
                  client.shutdownOutput();
                  byte[] _ = client.getInputStream().readAllBytes();
                } catch (IOException _) {
                  // The test fails.
                }
              });
      assertEquals(problem, problem(server.getLocalPort(), "http:/health"));
    }
  }

  @Test
  void aHealthFunctionDecidesOnceItIsRegistered() {
    assertEquals("its health function returned false", problem(1, "program"));
    assertEquals("its program has not registered it since its last start", problem(2, "program"));
  }
}
