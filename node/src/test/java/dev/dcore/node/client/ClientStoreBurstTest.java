package dev.dcore.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.dcore.kernel.coordinators.Guarantees;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMessages;
import dev.dcore.kernel.store.KvOp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A client with many commands at once, and an agent that holds them.
class ClientStoreBurstTest {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long REFUSED_LEASE = 2;
  private static final long HELD_LEASE = 3;
  private static final KvOp.Put PUT = new KvOp.Put(new byte[] {1}, new byte[0]);
  private static final KvAnswer STORED = new KvAnswer.Stored(1, 1);
  private static final String ANSWER =
      """
      {"reads": "LINEARIZABLE", "transactionSteps": 1, "readsInWrites": true,
       "watches": "EVERY_CHANGE", "leases": "LEASES", "durability": "MAJORITY", "answer": "%s"}
      """
          .formatted(Base64.getEncoder().encodeToString(KvMessages.ANSWERS.encode(STORED)));

  private final Semaphore came = new Semaphore(0);
  private final CountDownLatch released = new CountDownLatch(1);
  private final List<CompletableFuture<KvAnswer>> puts = new ArrayList<>();
  private final Set<InetSocketAddress> clients = ConcurrentHashMap.newKeySet();
  private volatile Guarantees.Leases leases = Guarantees.Leases.SHARED;
  private HttpServer agent;
  private DcoreClient.Agent known;
  private ClientStore store;

  @BeforeEach
  void takeAllTurns() throws Exception {
    agent = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1_000);
    agent.setExecutor(Thread::startVirtualThread);
    agent.createContext("/", this::answer);
    agent.start();
    known = new DcoreClient.Agent("127.0.0.1:" + agent.getAddress().getPort(), "token");
    store = new ClientStore(DcoreClient.connect(known), PATIENCE, PATIENCE);
    for (int i = 0; i < ClientStore.CALLS_MAX; i++) {
      puts.add(store.execute(PUT));
    }
    assertTrue(came.tryAcquire(ClientStore.CALLS_MAX, PATIENCE.toSeconds(), TimeUnit.SECONDS));
  }

  @AfterEach
  void close() {
    store.close();
    released.countDown();
    agent.stop(0);
  }

  @Test
  void aCommandWaitsForItsTurnAndAKeepAliveDoesNot() throws Exception {
    puts.add(store.execute(PUT));

    assertEquals(STORED, store.keepAlive(1).get());
    assertEquals(0, came.availablePermits(), "commands beyond the limit");
    released.countDown();
    for (CompletableFuture<KvAnswer> put : puts) {
      assertEquals(STORED, put.get());
    }
  }

  @Test
  void commandsGoOnWhenTheAgentWasLeft() throws Exception {
    assertThrows(ExecutionException.class, store.keepAlive(REFUSED_LEASE)::get);
    puts.add(store.execute(PUT));

    assertTrue(came.tryAcquire(PATIENCE.toSeconds() / 2, TimeUnit.SECONDS));
  }

  @Test
  void aSlowAgentIsLeftOnlyWhereAnotherCanKeepTheLease() throws Exception {
    Duration brief = Duration.ofMillis(20);
    try (var shared = new ClientStore(DcoreClient.connect(known), PATIENCE, brief)) {
      leases = Guarantees.Leases.OWN;
      try (var own = new ClientStore(DcoreClient.connect(known), PATIENCE, brief)) {
        CompletableFuture<KvAnswer> kept = own.keepAlive(HELD_LEASE);
        assertThrows(ExecutionException.class, shared.keepAlive(HELD_LEASE)::get);

        released.countDown();
        assertEquals(STORED, kept.get());
      }
    }
  }

  @Test
  void callsInARowShareConnections() throws Exception {
    clients.clear();
    for (int i = 0; i < 10; i++) {
      assertEquals(STORED, store.keepAlive(1).get());
    }
    assertTrue(clients.size() < 10, clients::toString);
  }

  private void answer(HttpExchange exchange) throws IOException {
    clients.add(exchange.getRemoteAddress());
    try (exchange) {
      if (exchange.getRequestURI().getPath().endsWith("/execute")) {
        came.release();
        released.await();
      }
      if (("lease=" + HELD_LEASE).equals(exchange.getRequestURI().getQuery())) {
        released.await();
      }
      byte[] body = ANSWER.replace("LEASES", leases.name()).getBytes(StandardCharsets.UTF_8);
      boolean refused = ("lease=" + REFUSED_LEASE).equals(exchange.getRequestURI().getQuery());
      exchange.sendResponseHeaders(refused ? 503 : 200, body.length);
      exchange.getResponseBody().write(body);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
