package dev.dcore.sim.program;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.node.admin.Routes;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.node.internal.base.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a graceful agent shutdown leaves no client request with an unknown outcome.
@ExtendWith(InSimulator.class)
class OrderlyStopTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"leave", "signal"})
  void aRequestInFlightIsFinishedAndNewOnesAreRefused(String how) throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch resumed = new CountDownLatch(1);
    Routes.Subject slow =
        (node, routes) ->
            routes.post(
                "/slow",
                List.of(),
                _ -> {
                  begun.countDown();
                  resumed.await();
                  long job = Routes.await(node.queue("jobs", String.class).put("late"));
                  return Routes.json(new JsonObject().with("job", job));
                });
    try (Agent agent = start("n1", Node.builder(), slow)) {
      AdminClient client = client(agent);
      client.post("/v1/queue/put", "queue", "warm");
      Future<JsonObject> inFlight = inBackground(() -> client.post("/slow"));
      begun.await();
      Future<?> stopped = inBackground(() -> stop(agent, how));

      await(() -> isRefused(client));
      assertFalse(stopped.isDone());
      assertEquals("leaving", client.get("/v1/status").text("phase"));
      assertEquals(
          503, assertThrows(AdminClient.Refused.class, () -> client.get("/health/ready")).status());
      resumed.countDown();

      assertTrue(inFlight.get().number("job") > 0);
      stopped.get();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"drain", "leave"})
  void aKeptConnectionEndsWithAResponseThatSaysSo(String how) throws Exception {
    CountDownLatch checked = new CountDownLatch(1);
    try (Agent agent = start("n1", Node.builder());
        Socket kept = client(agent).openSocket()) {
      var _ = agent.node().onStop(checked::await);
      assertTrue(keepsAlive(kept));

      var _ = how.equals("drain") ? agent.node().drain(true) : agent.node().leave();

      await(() -> !keepsAlive(kept));
      checked.countDown();
    }
  }

  private static boolean keepsAlive(Socket socket) throws IOException {
    socket
        .getOutputStream()
        .write(Bytes.utf8("GET /v1/status HTTP/1.1\r\nHost: localhost\r\n\r\n"));
    Response response = Response.read(socket.getInputStream());
    String _ = response.text();
    return response.keepsAlive();
  }

  @Test
  void workersThatWaitForJobsGetAnEmptyAnswer() throws Exception {
    try (Agent agent = start("n1", Node.builder())) {
      AdminClient client = client(agent);
      client.post("/v1/queue/put", "queue", "warm");
      long before = revision(client);
      Callable<JsonObject> take = () -> client.post("/v1/queue/take?queue=empty&wait=20000");
      List<Future<JsonObject>> workers = List.of(inBackground(take), inBackground(take));
      // Each worker tries one take, and the worker that watches the queue tries a second.
      await(() -> revision(client) >= before + 3);

      stop(agent, "leave");

      for (Future<JsonObject> worker : workers) {
        assertEquals(List.of(), worker.get().list("jobs"));
      }
    }
  }

  @Test
  void aClientAvoidsAnAgentThatDrains() throws Exception {
    try (Agent one = start("n1", Node.builder().expect(1));
        Agent two = start("n2", Node.builder().expect(1).seeds(one.facts().address()))) {
      client(one).post("/v1/drain", "on", true);
      two.node().messages().on("sender", String.class, (_, from) -> from.name());

      assertEquals("n2", agentOfNewClient());
    }
  }

  @Test
  void aClientStaysWithADrainingAgentThatHasItsOwnStore() throws Exception {
    try (Agent one = start("n1", Node.builder());
        Agent two = start("n2", Node.builder().seeds(one.facts().address()))) {
      assertTrue(one.node().cluster().awaitMembers(2, PATIENCE));
      client(one).post("/v1/drain", "on", true);
      two.node().messages().on("sender", String.class, (_, from) -> from.name());

      assertEquals("draining", client(one).get("/v1/status").text("phase"));
      for (int client = 0; client < 5; client++) {
        assertEquals("n1", agentOfNewClient());
      }
    }
  }

  private String agentOfNewClient() throws IOException {
    return DcoreClient.connect(directory)
        .requests()
        .toMember("n2", "sender", "", String.class, PATIENCE)
        .join();
  }

  private Agent start(String name, NodeBuilder builder, Routes.Subject... routes) throws Exception {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    Agent agent = Agent.start(builder.name(name), directory.resolve(name), any, routes);
    agent.node().awaitUp(PATIENCE);
    return agent;
  }

  /// Stops the agent the way `dcore agent` does.
  private static Agent stop(Agent agent, String how) throws Exception {
    if (how.equals("leave")) {
      client(agent).post("/v1/leave");
      agent.awaitDown();
    } else {
      agent.close();
    }
    return agent;
  }

  private static boolean isRefused(AdminClient client) throws IOException {
    try {
      client.delete("/v1/kv", "key", "any");
      return false;
    } catch (AdminClient.Refused e) {
      assertEquals(503, e.status());
      assertEquals(ErrorCode.UNAVAILABLE, e.code(), e::toString);
      return true;
    }
  }

  private static long revision(AdminClient client) throws IOException {
    return client.get("/v1/kv/list").number("revision");
  }

  private static AdminClient client(Agent agent) throws IOException {
    return AdminClient.of(agent.facts(), agent.node().dataDirectory()).within(PATIENCE);
  }

  private static <T> Future<T> inBackground(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofVirtual().start(task);
    return task;
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    assertTrue(Awaited.value(condition, met -> met), "not in time");
  }
}
