package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.store.StoreLimits;
import dev.dcore.node.Catalogue;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.client.DcoreClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Takes ids from one standalone store to another with the same history, as a client does that
/// fails over.
@Tag("slow")
@ExtendWith(InSimulator.class)
class StandaloneFailoverTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final byte[] KEY = {'k'};

  @Test
  void anotherAgentRefusesALease() throws Exception {
    Path root = Files.createTempDirectory("cluster");
    try (Node one = start(root, "n1");
        Node two = start(root, "n2")) {
      KeyValues other = two.keyValues().bytes();
      long foreign = one.keyValues().bytes().grantLease(HOUR).get().lease();
      long own = other.grantLease(HOUR).get().lease();

      for (var call :
          List.of(
              other.keepAlive(foreign), other.put(KEY, KEY, foreign), other.revokeLease(foreign))) {
        assertEquals(
            ErrorCode.NOT_FOUND, assertThrows(GroupFailed.class, () -> Dcore.await(call)).code());
      }
      assertEquals(HOUR, other.keepAlive(own).get());
    }
  }

  @Test
  void theLeaseOfATimedPutIsItsRevision() throws Exception {
    try (Node one = start(Files.createTempDirectory("cluster"), "n1")) {
      KeyValues keys = one.keyValues().bytes();
      long revision = keys.put(KEY, KEY, HOUR).get().revision();
      assertEquals(revision, keys.get(KEY).get().orElseThrow().lease());
    }
  }

  @Test
  void aTransactionRunsAgainAtTheNextAgent() throws Exception {
    assertRunsAgain(0);
  }

  @Test
  void aTransactionWithoutRoomForItsValuesRunsAgainToo() throws Exception {
    assertRunsAgain(StoreLimits.DEFAULT.operationsMax() - 1);
  }

  private static void assertRunsAgain(int otherReads) throws Exception {
    Path root = Files.createTempDirectory("cluster");
    try (Node one = start(root, "n1");
        Node two = start(root, "n2");
        DcoreClient client = DcoreClient.connect(root)) {
      assertEquals(
          one.keyValues().bytes().put(KEY, new byte[] {'1'}).get().revision(),
          two.keyValues().bytes().put(KEY, new byte[] {'2'}).get().revision());
      List<String> seen = new CopyOnWriteArrayList<>();
      var _ =
          client
              .keyValues()
              .transact(
                  keys -> {
                    seen.add(keys.get("k").orElseThrow());
                    if (seen.size() == 1) {
                      one.halt();
                      var _ = client.keyValues().get("moves the client to n2");
                    }
                    for (int i = 0; i < otherReads; i++) {
                      var _ = keys.get("absent" + i);
                    }
                    keys.put("k", seen.getLast() + "!");
                    return true;
                  });
      assertEquals(List.of("1", "2"), seen);
      assertEquals("2!", two.keyValues().get("k").orElseThrow());
    }
  }

  @Test
  void anotherAgentRefusesAReceiptAndAReader() throws Exception {
    Path root = Files.createTempDirectory("cluster");
    try (Node one = start(root, "n1");
        Node two = start(root, "n2")) {
      String foreign = receiptAt(one);
      String own = receiptAt(two);
      long reader = readAs(two, 0);

      assertFalse(two.queue("jobs", String.class).ack(foreign).get());
      assertTrue(two.queue("jobs", String.class).ack(own).get());
      assertEquals(0, readAs(two, readAs(one, 0)));
      assertEquals(reader, readAs(two, reader));
    }
  }

  private static String receiptAt(Node node) throws Exception {
    var queue = node.queue("jobs", String.class);
    long _ = queue.put("job").get();
    return queue.take(1, HOUR, Duration.ZERO).get().getFirst().receipt();
  }

  private static long readAs(Node node, long reader) throws Exception {
    return node.durableTopic("news", String.class)
        .read("all", reader, 0, HOUR, Duration.ZERO)
        .get()
        .reader();
  }

  @Test
  void aClientReadsTheNextAgentsTopicFromItsStart() throws Exception {
    Path root = Files.createTempDirectory("cluster");
    try (Node one = start(root, "n1");
        Node two = start(root, "n2");
        DcoreClient client = DcoreClient.connect(root)) {
      for (Node each : List.of(one, two)) {
        long _ = each.durableTopic("news", String.class).publish(each.name()).get();
      }
      List<String> read = new CopyOnWriteArrayList<>();
      var _ =
          client
              .durableTopic("news", String.class)
              .subscribe(Instant.EPOCH, (body, _) -> read.add(body));
      assertTrue(Awaited.within(SOON, () -> read.equals(List.of("n1"))));
      one.halt();
      assertTrue(Awaited.within(SOON, () -> read.equals(List.of("n1", "n2"))));
    }
  }

  @Test
  void aClientChangesItsRegistrationsBeforeItsSessionHasMoved() throws Exception {
    Path root = Files.createTempDirectory("cluster");
    try (Node one = start(root, "n1");
        Node two = start(root, "n2", one.address().toString());
        DcoreClient client = DcoreClient.connect(root)) {
      Catalogue seen = two.services();
      var _ = client.services().register("kept", 80, () -> true);
      var _ = client.services().register("old", 81, () -> true);
      assertTrue(Awaited.within(SOON, () -> seen.services().size() == 2));

      one.halt();
      var _ = client.keyValues().get("moves the client to n2");
      var _ = client.services().remove("old");
      var _ = client.services().register("new", 82, () -> true);
      Thread.sleep(SOON);
      assertEquals(List.of("kept", "new"), seen.services());
    }
  }

  private static Node start(Path root, String name, String... seeds) throws Exception {
    return Node.builder()
        .name(name)
        .dataDirectory(root.resolve(name))
        .coordinator(Coordinators.gossip())
        .sharedKeys(false)
        .seeds(seeds)
        .admin()
        .start()
        .awaitUp(HOUR);
  }
}
