package dev.dcore.node.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestHandler;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.internal.base.Tokens;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the check that a client without a certificate authority makes before it sends its token to
/// another machine.
@Tag("real-time")
final class ClearTokenTest {
  private final List<String> received = new CopyOnWriteArrayList<>();

  @Test
  void aSecuredAgentIsDetectedWithoutSendingTheToken() {
    IOException refused = assertThrows(IOException.class, () -> check(400, "start-1"));

    assertTrue(refused.getMessage().contains("the token was not sent"), refused::getMessage);
    assertEquals(List.of("null"), received);
  }

  @Test
  void anotherMachineNeverGetsAGrantedToken() {
    IOException refused = assertThrows(IOException.class, () -> check(200, Tokens.GRANTED + "1"));

    assertTrue(refused.getMessage().contains("https://"), refused::getMessage);
    assertEquals(List.of(), received);
  }

  @Test
  void aServerThatIsNoAgentGetsNoToken() {
    IOException refused = assertThrows(IOException.class, () -> check(404, "start-1"));

    assertTrue(refused.getMessage().contains("the token was not sent"), refused::getMessage);
    assertEquals(List.of("null"), received);
  }

  private void check(int status, String token) throws IOException {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (HttpPort port = HttpPort.take("agent", any, HttpLimits.DEFAULT)) {
      port.serve(
          new RequestHandler() {
            @Override
            public Answer answer(Request request) {
              received.add(String.valueOf(request.header("Authorization")));
              return refusal(status, "");
            }

            @Override
            public Answer refusal(int code, String sentence) {
              return Answer.of(code, "text/plain", new byte[0]);
            }
          },
          null);
      Address address = new Address("127.0.0.1", port.address().getPort());
      try (Socket socket = new Socket(address.host(), address.port())) {
        var _ = new AdminClient("agent", address, token).verifyPlain(socket, /* remote= */ true);
      }
    }
  }
}
