package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.Coordinators;
import dev.dcore.node.KeyChange;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import dev.dcore.node.TextKeyValues;
import dev.dcore.node.Watch;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.node.client.DcoreClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Tests that ordinary prefixes skip the keys below `dcore/`, and still read one revision.
@ExtendWith(InSimulator.class)
final class OwnKeysTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final String OWN = "dcore/counter/c";

  @Test
  void membersClientsAndHttpSkipThem() throws Exception {
    Path home = Files.createTempDirectory("cluster").resolve("n1");
    SecuredAgents.certify(home.getParent(), "n1");
    try (Node node = Node.builder().name("n1").dataDirectory(home).expect(1).admin().start()) {
      TextKeyValues keys = node.awaitUp(SOON).keyValues();
      AdminClient owner = AdminClient.of(AgentFacts.read(home).orElseThrow(), home);
      assertSkipped(keys);
      assertTransactionsSkip(keys);
      try (DcoreClient client = DcoreClient.of(() -> List.of(owner))) {
        assertSkipped(client.keyValues());
      }

      fill(keys);
      assertFalse(owner.get("/v1/kv/list").toString().contains("dcore/"));
      assertTrue(owner.get("/v1/kv/list", "prefix", "dcore/").toString().contains(OWN));
      String token = owner.post("/v1/access", "name", "team", "write", "d").exact("token");
      AdminClient team = new AdminClient("n1", owner.address(), token, owner.trust());
      try (DcoreClient client = DcoreClient.of(() -> List.of(team))) {
        assertEquals(Map.of("da", "1", "dz", "1"), client.keyValues().list(""));
      }
      assertEquals(2, team.delete("/v1/kv/list", "prefix", "d").number("deleted"));
      assertEquals(0, owner.delete("/v1/kv/list", "prefix", "").number("deleted"));
      assertEquals(Optional.of("41"), keys.get(OWN));
    }
  }

  @Test
  void gossipSkipsThem() throws Exception {
    Path home = Files.createTempDirectory("n1");
    try (Node node =
        Node.builder().name("n1").dataDirectory(home).coordinator(Coordinators.gossip()).start()) {
      assertSkipped(node.awaitUp(SOON).keyValues());
    }
  }

  private static void assertSkipped(TextKeyValues keys) throws Exception {
    KeyValues bytes = keys.bytes();
    try (Watch<KeyChange> watch = keys.watch("")) {
      assertEquals(new KeyChange.Snapshot(new TreeMap<>()), watch.poll(SOON));
      fill(keys);
      assertEquals("da", ((KeyChange.Put) watch.poll(SOON)).key());
      assertEquals("dz", ((KeyChange.Put) watch.poll(SOON)).key());
      assertNull(watch.poll(Duration.ofSeconds(1)));
    }
    assertEquals(Map.of("da", "1", "dz", "1"), keys.list("d"));
    assertEquals(Map.of(OWN, "41"), keys.list("dcore/counter/"));
    assertEquals(2, bytes.count());
    ReadLevel level = ReadLevel.LINEARIZABLE;
    assertEquals("[da] more", shown(bytes.list(utf8(""), null, 1, level).get()));
    assertEquals("[dz, da]", shown(bytes.listBack(utf8(""), null, 2, level).get()));

    long revision = bytes.list(utf8(""), null, 1, level).get().revision();
    keys.delete("dz");
    assertEquals("[da]", shown(bytes.list(utf8(""), null, 1, level).get()));
    keys.put("db", "2");
    assertEquals("[da, dz]", shown(bytes.listAt(utf8(""), null, 9, revision).get()));

    keys.put("dy", "2");
    assertEquals(3, bytes.deleteAll(utf8(""), 9).get().keys());
    assertEquals(Optional.of("41"), keys.get(OWN));
  }

  private static void assertTransactionsSkip(TextKeyValues keys) throws Exception {
    fill(keys);
    List<KvOp> steps =
        List.of(
            new KvOp.Scan(KeyRange.ALL, 9, true),
            new KvOp.Delete(KeyRange.ofPrefix(utf8("d"))),
            new KvOp.Get(utf8(OWN)));
    var answers =
        keys.bytes().transact(new KvMutation.Txn(List.of(), steps, List.of())).get().answers();
    assertEquals("[dz, da]", shown((KvAnswer.Found) answers.get(0)));
    assertEquals(2, ((KvAnswer.Deleted) answers.get(1)).keys());
    assertEquals(List.of(OWN).toString(), shown((KvAnswer.Found) answers.get(2)));
  }

  /// Stores one key before the product's own, one among them, and one after them.
  private static void fill(TextKeyValues keys) throws Exception {
    keys.put("da", "1");
    keys.put(OWN, "41");
    keys.put("dz", "1");
  }

  private static String shown(KvAnswer.Found page) {
    return page.items().stream()
            .map(item -> new String(item.key(), StandardCharsets.UTF_8))
            .toList()
        + (page.more() ? " more" : "");
  }
}
