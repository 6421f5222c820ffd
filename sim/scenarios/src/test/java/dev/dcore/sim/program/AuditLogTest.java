package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.NodeBuilder;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A busy client cannot push the entries of others out of the audit log.
@ExtendWith(InSimulator.class)
final class AuditLogTest {
  @Test
  void sixtyInvalidTokensAreLoggedInAMinute() throws Exception {
    Path home = LocalCluster.start(1, NodeBuilder::admin).node(1).dataDirectory();
    AdminClient own = AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
    AdminClient stranger =
        new AdminClient("n1", own.address(), "0123456789abcdef").recordedIn(home);

    for (int i = 0; i < 70; i++) {
      assertThrows(AdminClient.Refused.class, () -> stranger.get("/v1/tags"));
    }

    assertEquals(60, lines(home, "/v1/tags"));
    assertEquals(10, Files.readAllLines(home.resolve("audit-overflow.log")).size());
  }

  @Test
  void aWrongTokenIsLoggedAlthoughItsClientOnlyAsksForAProof() throws Exception {
    Path home = LocalCluster.start(1, NodeBuilder::admin).node(1).dataDirectory();
    Address address = Address.parse(AgentFacts.read(home).orElseThrow().admin());

    assertThrows(
        AdminClient.Refused.class, () -> new AdminClient("n1", address, "wrong").get("/v1/tags"));

    assertEquals(1, lines(home, "/v1/proof"));
  }

  @Test
  void everyWriteOfAConnectionIsLogged() throws Exception {
    Path home = LocalCluster.start(1, NodeBuilder::admin).node(1).dataDirectory();
    TextKeyValues keys = DcoreClient.connect(home).keyValues();
    keys.put("k", "first");
    long before = lines(home, "/v1/calls");

    for (int i = 0; i < 5; i++) {
      keys.put("k", "v");
    }

    assertEquals(before + 5, lines(home, "/v1/calls"));
  }

  @Test
  void aHoldersPutIsLoggedAsAPut() throws Exception {
    Path home = LocalCluster.start(1, NodeBuilder::admin).node(1).dataDirectory();
    DcoreClient client = DcoreClient.connect(home);
    try (Grant _ = client.locks().lock("l").acquire(Duration.ofSeconds(10))) {
      client.keyValues().put("k", "v");
    }
    assertEquals(1, lines(home, "kv.put"));
  }

  @Test
  void theAcknowledgementInATakeIsLogged() throws Exception {
    Path home = LocalCluster.start(1, NodeBuilder::admin).node(1).dataDirectory();
    var queue = DcoreClient.connect(home).queue("jobs", String.class);
    for (int i = 0; i < 5; i++) {
      var _ = queue.put("short").get();
    }

    var _ = queue.work((_, _) -> {});

    assertEquals(5, lines(home, "queue.ack"));
    assertEquals(5, lines(home, "queue.take"));
  }

  /// Counts the log lines for a route, after giving the background writer a second to write them.
  private static long lines(Path home, String route) throws Exception {
    Thread.sleep(Duration.ofSeconds(1));
    return Files.readAllLines(home.resolve("audit.log")).stream()
        .filter(line -> line.contains(route))
        .count();
  }
}
