package dev.dcore.node.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.http.Answer;
import dev.dcore.io.http.HttpLimits;
import dev.dcore.io.http.HttpPort;
import dev.dcore.io.http.Request;
import dev.dcore.io.http.RequestHandler;
import dev.dcore.io.http.RequestRefused;
import dev.dcore.node.internal.base.ProofApi;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/// A fake agent on loopback that records the tokens it receives and relays challenges to a real
/// agent.
final class Impostor implements RequestHandler, AutoCloseable {
  private final BlockingQueue<String> tokens = new LinkedBlockingQueue<>();
  private final AdminClient agent;
  private final HttpPort port;

  Impostor(AdminClient agent) throws IOException {
    this.agent = agent;
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    this.port = HttpPort.take("impostor", any, HttpLimits.DEFAULT);
    port.serve(this, null);
  }

  /// Returns the facts of an agent that supposedly listened on this port.
  AgentFacts facts(long pid) {
    String admin = "127.0.0.1:" + port.address().getPort();
    return new AgentFacts("n1", "dcore", "127.0.0.1:1", admin, pid, Instant.EPOCH);
  }

  List<String> takeTokens() {
    List<String> taken = new ArrayList<>();
    tokens.drainTo(taken);
    return taken;
  }

  void assertGetsNoToken(AdminClient client) {
    IOException refused = assertThrows(IOException.class, () -> client.post("/v1/leave"));
    assertTrue(refused.getMessage().contains("the token was not sent"), refused::getMessage);
    assertFalse(refused instanceof AdminClient.Unanswered, "the write was certainly not done");
    assertEquals(List.of(), takeTokens());
  }

  @Override
  public Answer answer(Request request) throws RequestRefused, IOException {
    String token = request.header("Authorization");
    if (token != null) {
      tokens.add(token);
    }
    return Routes.json(
        request.path().equals(ProofApi.PATH)
            ? agent.get(
                ProofApi.PATH,
                "challenge",
                request.text("challenge"),
                "tokenId",
                request.textOrNull("tokenId"))
            : new JsonObject());
  }

  @Override
  public Answer refusal(int status, String sentence) {
    return Routes.json(status, new JsonObject().with("error", sentence));
  }

  @Override
  public void close() {
    port.close();
  }
}
