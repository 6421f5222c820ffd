package dev.dcore.node.client;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Node;
import dev.dcore.node.Subscription;
import dev.dcore.node.agent.Agent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class DcoreClientTest {
  private static final InetSocketAddress ANY =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  record Price(String item, int cents) {}

  @TempDir private Path directory;

  private Agent start(String name, String... seeds) throws Exception {
    return Agent.start(
        Node.builder().name(name).bind("127.0.0.1:0").seeds(seeds).sharedKeys(false),
        directory.resolve(name),
        ANY);
  }

  @Test
  void aClientUsesTheClusterAndGoesToAnotherAgentWhenItsOwnIsGone() throws Exception {
    assertEquals(
        ErrorCode.UNAVAILABLE,
        assertThrows(ClientFailed.class, () -> DcoreClient.connect(directory)).code());
    assertEquals(
        ErrorCode.UNAVAILABLE,
        assertThrows(ClientFailed.class, () -> DcoreClient.of(List::of)).code());
    Agent one = start("n1");
    try (Agent two = start("n2", one.node().address().toString())) {
      DcoreClient client = DcoreClient.connect(directory);
      try (one) {
        assertTrue(one.node().cluster().awaitMembers(2, PATIENCE));
        assertTrue(two.node().cluster().awaitMembers(2, PATIENCE));
        useAll(client, two);
        // Each agent has a standalone store, so a lock would give no mutual exclusion.
        assertThrows(IllegalStateException.class, client::locks);
        // Settings need no consensus.
        var _ = client.configuration().set("limit", new byte[] {'7'});
        assertEquals('7', client.configuration().get("limit").orElseThrow().value()[0]);
      }
      awaitRefusal(Address.parse(one.facts().admin()));
      assertEquals(
          "hi", client.requests().toMember("n2", "echo", "hi", String.class, PATIENCE).join());
    }
  }

  /// Waits until the port refuses connections. When another test starts a process, the child holds
  /// copies of this JVM's sockets until it calls `exec`. During that time a closed port still
  /// accepts connections and later resets them, and a request sent there is not retried.
  private static void awaitRefusal(Address closed) throws IOException, InterruptedException {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      try (Socket _ = new Socket(closed.host(), closed.port())) {
        assertTrue(System.nanoTime() - end < 0, "the port is still open");
      } catch (SocketException _) {
        return;
      }
      Thread.sleep(10);
    }
  }

  private static void useAll(DcoreClient client, Agent two) throws Exception {
    client.keyValues().put("a/tea & <cake>", "1 % ü");
    client.keyValues().put("b", "2");
    assertEquals(Optional.of("1 % ü"), client.keyValues().get("a/tea & <cake>"));
    assertEquals(Optional.empty(), client.keyValues().get("none"));
    assertEquals(Map.of("a/tea & <cake>", "1 % ü"), client.keyValues().list("a/"));
    assertTrue(client.keyValues().delete("b"));
    assertFalse(client.keyValues().delete("b"));

    two.node().messages().on(Price.class, (price, _) -> price.cents() * 2);
    assertEquals(
        700,
        client.requests().toMember("n2", new Price("tea", 350), Integer.class, PATIENCE).join());
    CompletionException none =
        assertThrows(
            CompletionException.class,
            () -> client.requests().toMember("n7", "", String.class, PATIENCE).join());
    assertFalse(ErrorCode.of(none).indeterminate());

    BlockingQueue<Price> prices = new LinkedBlockingQueue<>();
    Consumer<Price> failing =
        price -> {
          prices.add(price);
          throw new AssertionError("of a listener");
        };
    try (Subscription _ = client.subscribe("prices", Price.class, failing)) {
      Price first = null;
      for (int i = 0; i < 100 && first == null; i++) {
        client.publish("prices", new Price("tea", 1));
        first = prices.poll(100, TimeUnit.MILLISECONDS);
      }
      assertEquals(new Price("tea", 1), first);
      client.publish("prices", "no price");
      client.publish("prices", new Price("tea", 2));
      Price next = first;
      while (next != null && next.cents() == 1) {
        next = prices.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
      }
      assertEquals(new Price("tea", 2), next);
    }
    useKept(client);
  }

  private static void useKept(DcoreClient client) throws Exception {
    BlockingQueue<Price> prices = new LinkedBlockingQueue<>();
    assertThrows(
        IllegalArgumentException.class,
        () ->
            client.durableTopic("kept", Price.class).subscribe("", (body, _) -> prices.add(body)));
    for (int i = 1; i <= 2; i++) {
      assertEquals(i, client.durableTopic("kept", Price.class).publish(new Price("tea", i)).join());
      try (Subscription _ =
          client.durableTopic("kept", Price.class).subscribe("r", (body, _) -> prices.add(body))) {
        assertEquals(new Price("tea", i), prices.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS));
      }
    }
  }
}
