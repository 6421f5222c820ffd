package dev.dcore.node.internal.remote;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.transport.Address;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.internal.base.Connections;
import dev.dcore.node.internal.base.ProofApi;
import dev.dcore.node.internal.base.Tokens;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The test plays the agent, so it sees each connection and controls how it ends.
@Tag("real-time")
class ConnectionsTest {
  private static final String ANSWER =
      "HTTP/1.1 200 OK\r\ncontent-length: 2\r\nconnection: keep-alive\r\n\r\n{}";

  private final StoppedClock clock = new StoppedClock();
  private final Connections connections = new Connections(clock::nanoTime, clock::after, "/probe");
  private ServerSocket agent;
  private AdminClient client;

  @BeforeEach
  void listen() throws IOException {
    agent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    Address address = new Address(agent.getInetAddress().getHostAddress(), agent.getLocalPort());
    client = new AdminClient("n1", address, "token").within(PATIENCE);
  }

  @AfterEach
  void close() throws IOException {
    connections.close();
    agent.close();
  }

  @Test
  void requestsShareAConnectionAndOneThatBreaksIsNotRepeated() throws Exception {
    try (Socket only = used()) {
      Future<?> second = write();
      answer(only, ANSWER);
      second.get();

      Future<?> third = write();
      answer(only, ANSWER.replace("{}", "{"));
      only.shutdownOutput();
      assertEquals(AdminClient.Unanswered.class, failure(third));
    }
  }

  @Test
  void aWriteToAStoppedAgentFailsDefinitely() throws Exception {
    used().close();
    agent.close();

    assertEquals(ConnectException.class, failure(write()));
  }

  @Test
  void anIdleConnectionIsClosed() throws Exception {
    try (Socket idle = used()) {
      clock.advance(Duration.ofMinutes(1));
      assertEquals(-1, idle.getInputStream().read());
    }
  }

  @Test
  void closeClosesPooledConnections() throws Exception {
    try (Socket idle = used()) {
      connections.close();
      assertEquals(-1, idle.getInputStream().read());
    }
  }

  @Test
  void afterAPauseAWriteIsNotEntrustedToAConnectionThatIsSilent() throws Exception {
    try (Socket silent = used()) {
      clock.advance(Duration.ofSeconds(1));
      used().close();

      String got = new String(silent.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(got.startsWith("GET /probe ") && !got.contains("POST"), got);
    }
  }

  @Test
  void aWithdrawalAfterTheAnswerLeavesTheConnectionUsable() throws Exception {
    try (Socket only = used()) {
      CompletableFuture<Boolean> withdrawn = new CompletableFuture<>();
      FutureTask<?> wait =
          new FutureTask<>(() -> connections.use(() -> client.postUntil(withdrawn, "/v1/wait")));
      Thread.startVirtualThread(wait);
      answer(only, ANSWER);
      wait.get();
      withdrawn.complete(true);

      Future<?> next = write();
      answer(only, ANSWER);
      next.get();
    }
  }

  /// Serves one request on a new connection and returns the agent's socket.
  private Socket used() throws Exception {
    Future<?> first = write();
    Socket socket = agent.accept();
    socket.setSoTimeout(30_000);
    String challenge = readRequest(socket).split("[=&]", -1)[1];
    String proof =
        "{\"proof\":\"" + ProofApi.tokenProof(Tokens.hash("token"), null, challenge) + "\"}";
    String proved = ANSWER.replace(": 2", ": " + proof.length()).replace("{}", proof);
    socket.getOutputStream().write(proved.getBytes(StandardCharsets.UTF_8));
    answer(socket, ANSWER);
    first.get();
    return socket;
  }

  private Future<?> write() {
    FutureTask<?> call = new FutureTask<>(() -> connections.use(() -> client.post("/v1/write")));
    Thread.startVirtualThread(call);
    return call;
  }

  private static void answer(Socket socket, String answer) throws IOException {
    var _ = readRequest(socket);
    socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
  }

  /// Reads a request without a body, and returns its first line.
  private static String readRequest(Socket socket) throws IOException {
    var lines =
        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
    return lines.lines().takeWhile(line -> !line.isEmpty()).toList().getFirst();
  }

  private static Class<?> failure(Future<?> call) {
    return assertThrows(ExecutionException.class, call::get).getCause().getClass();
  }
}
