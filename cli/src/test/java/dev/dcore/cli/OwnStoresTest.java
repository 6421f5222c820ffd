package dev.dcore.cli;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.catalogue.Registration;
import dev.dcore.kernel.internal.recipes.catalogue.CatalogueKeys;
import dev.dcore.kernel.transport.Address;
import dev.dcore.node.Catalogue;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Setting;
import dev.dcore.node.client.DcoreClient;
import dev.dcore.sim.program.InSimulator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests commands on two gossip-only agents, each with a standalone store.
@Tag("slow")
@ExtendWith(InSimulator.class)
class OwnStoresTest {
  @TempDir private Path directory;
  private Dcore dcore;
  private LocalAgents agents;

  @BeforeEach
  void start() throws Exception {
    dcore = new Dcore(directory);
    agents = LocalAgents.upWithStandaloneStores(dcore, 2);
  }

  @AfterEach
  void stop() {
    agents.close();
  }

  @Test
  void eachAgentHasAStoreOfItsOwnAndTheCommandsSaySo() throws Exception {
    Dcore.Ended unnamed = dcore.run("kv", "put", "greeting", "hello");
    assertEquals(2, unnamed.exitCode());
    assertTrue(unnamed.err().contains("a standalone store"), unnamed.err());
    dcore.run("kv", "put", "greeting", "hello", "--agent", "n1").succeeded();
    assertEquals("hello", dcore.run("kv", "get", "greeting", "--agent", "n1").succeeded().out());
    Dcore.Ended elsewhere = dcore.run("kv", "get", "greeting", "--agent", "n2");
    assertEquals(1, elsewhere.exitCode());
    assertTrue(elsewhere.err().contains("n2 has no key"), elsewhere.err());
    assertEquals(1, dcore.run("kv", "delete", "none", "--agent", "n1").exitCode());
    assertEquals(2, dcore.run("kv").exitCode());
  }

  @Test
  void aBackupIsRestoredIntoAnAgentThatIsDown() throws Exception {
    dcore.run("kv", "put", "greeting", "hello", "--agent", "n1").succeeded();
    dcore.run("backup", "b", "--agent", "n1").succeeded();
    dcore.run("kv", "put", "greeting", "changed", "--agent", "n1").succeeded();
    dcore.run("compact", "--agent", "n1").succeeded();
    Dcore.Ended running = dcore.run("restore", "b", "--agent", "n1");
    assertEquals(1, running.exitCode());
    assertTrue(running.err().contains("in use"), running.err());
    agents.close();

    dcore.run("restore", "b", "--agent", "n1").succeeded();
    dcore.run("restore", "b", "--agent", "n2").succeeded();
    agents = LocalAgents.start(dcore);
    for (String agent : new String[] {"n1", "n2"}) {
      assertEquals("hello", dcore.run("kv", "get", "greeting", "--agent", agent).succeeded().out());
    }
  }

  @Test
  void agentsThatDivergedAreMergedAndOneThatIsGoneIsNamed() throws Exception {
    dcore.run("kv", "put", "merge/names", "a\r\nb", "--agent", "n1").succeeded();
    dcore.run("kv", "put", "merge/names", "c\na\n", "--agent", "n2").succeeded();
    dcore.run("kv", "put", "merge/last", "older", "--agent", "n2").succeeded();
    for (String key : new String[] {"gone/deleted", "gone/again", "gone/leased"}) {
      dcore.run("kv", "put", key, "old", "--agent", "n2").succeeded();
    }
    dcore.run("reconcile", "gone/", "--rule", "max").succeeded();
    dcore.run("kv", "delete", "gone/again", "--agent", "n1").succeeded();
    awaitLaterWriteTime();
    dcore.run("kv", "delete", "gone/deleted", "--agent", "n1").succeeded();
    dcore.run("kv", "put", "gone/again", "new", "--agent", "n2").succeeded();
    dcore.run("kv", "put", "gone/leased", "mine", "--ttl", "1h", "--agent", "n1").succeeded();
    dcore.run("kv", "delete", "gone/leased", "--agent", "n1").succeeded();
    Dcore.Ended gone = dcore.run("reconcile", "gone/", "--rule", "max");
    assertEquals(1, gone.exitCode());
    assertEquals(
        """
        gone/again: new at n2 => new
        gone/deleted: old at n2; deleted later on another agent
        gone/leased: old at n2; not merged: n1 may have deleted the key; delete it on the other \
        agents, or write it again
        the same on all agents: 0 keys; values written: 1 to n1; keys deleted: 1 at n2
        """,
        gone.out());
    assertEquals(1, dcore.run("kv", "get", "gone/deleted", "--agent", "n2").exitCode());
    dcore.run("kv", "put", "merge/last", "newer", "--agent", "n1").succeeded();

    String shown =
        dcore.run("reconcile", "merge/last", "--rule", "last", "--dry-run").succeeded().out();
    assertTrue(shown.contains("newer at n1; older at n2 => newer"), shown);
    dcore.run("reconcile", "merge/last", "--rule", "LAST").succeeded();
    dcore.run("reconcile", "merge/names", "--rule", "union").succeeded();
    assertEquals("newer", dcore.run("kv", "get", "merge/last", "--agent", "n2").succeeded().out());
    for (String agent : new String[] {"n1", "n2"}) {
      String merged = dcore.run("kv", "get", "merge/names", "--agent", agent).succeeded().out();
      assertEquals("a\nb\nc", merged);
    }

    agents.crash("n2");
    dcore.run("kv", "put", "merge/last", "text", "--agent", "n1").succeeded();
    Dcore.Ended partly = dcore.run("reconcile", "merge/", "--rule", "max", "--agent", "n1");
    assertEquals(1, partly.exitCode());
    assertTrue(partly.out().contains("n2 was not reached"), partly.out());
  }

  @Test
  void aKeyWhoseDeletionIsNoLongerInTheHistoryIsNotBroughtBack() throws Exception {
    for (String key : new String[] {"deleted", "written-again"}) {
      dcore.run("kv", "put", key, "old", "--agent", "n2").succeeded();
    }
    dcore.run("reconcile", "--rule", "last").succeeded();
    dcore.run("kv", "put", "never-deleted", "old", "--agent", "n2").succeeded();
    dcore.run("kv", "delete", "deleted", "--agent", "n1").succeeded();
    dcore.run("kv", "delete", "--prefix", "written", "--agent", "n1").succeeded();
    KeyValues keys = agents.node("n1").keyValues().bytes();
    var _ = keys.compact(keys.delete(new byte[] {1}).join().revision()).join();
    awaitLaterWriteTime();
    dcore.run("kv", "put", "written-again", "new", "--agent", "n2").succeeded();

    Dcore.Ended merged = dcore.run("reconcile", "--rule", "last");

    assertEquals(
        """
        deleted: old at n2; not merged: n1 may have deleted the key; delete it on the other \
        agents, or write it again
        never-deleted: old at n2 => old
        written-again: new at n2 => new
        the same on all agents: 0 keys; values written: 2 to n1
        """,
        merged.out());
    assertEquals(1, merged.exitCode());
    assertEquals(1, dcore.run("kv", "get", "deleted", "--agent", "n1").exitCode());
  }

  @Test
  void aKeyThatWasDeletedBeforeABackupIsNotBroughtBackOnANewDisk() throws Exception {
    dcore.run("kv", "put", "deleted", "old", "--agent", "n2").succeeded();
    dcore.run("reconcile", "--rule", "last").succeeded();
    dcore.run("kv", "delete", "deleted", "--agent", "n1").succeeded();
    dcore.run("backup", "b", "--agent", "n1").succeeded();
    awaitLaterWriteTime();
    dcore.run("kv", "put", "later", "new", "--agent", "n2").succeeded();
    agents.close();
    Files.delete(deletedRanges());
    dcore.run("restore", "b", "--agent", "n1").succeeded();
    agents = LocalAgents.start(dcore);

    String merged = dcore.run("reconcile", "--rule", "last").out();

    assertTrue(
        merged.contains("deleted: old at n2; not merged: n1 may have deleted the key"), merged);
    assertTrue(merged.contains("later: new at n2 => new"), merged);
  }

  @Test
  void aDeletionThatCannotBeRecordedIsNotAcknowledged() throws Exception {
    dcore.run("kv", "put", "a", "1", "--agent", "n1").succeeded();
    dcore.run("kv", "put", "b", "2", "--agent", "n1").succeeded();
    dcore.run("kv", "delete", "a", "--agent", "n1").succeeded();
    Path file = deletedRanges();
    Files.delete(file);
    Files.createDirectory(file);

    Dcore.Ended deleted = dcore.run("kv", "delete", "b", "--agent", "n1");

    assertEquals(1, deleted.exitCode());
    assertTrue(deleted.err().contains("reconcile may bring them back"), deleted.err());
  }

  /// Agents timestamp writes with the wall clock, at a resolution of 100 ms. Waits until the next
  /// write will get a later timestamp than all earlier writes.
  private static void awaitLaterWriteTime() throws InterruptedException {
    long later = System.currentTimeMillis() + 250;
    for (long now = System.currentTimeMillis(); now < later; now = System.currentTimeMillis()) {
      Thread.sleep(later - now);
    }
  }

  private Path deletedRanges() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.endsWith("deleted-ranges")).findAny().orElseThrow();
    }
  }

  @Test
  void servicesAndSettingsAreSharedAndOlderRegistrationsMoveThere() throws Exception {
    Registration old =
        new Registration("old", Address.parse("127.0.0.1:1"), List.of(), "n1", "", 5_000_000_000L);
    var _ =
        agents.node("n1").keyValues().bytes().store().execute(CatalogueKeys.register(old)).get();
    agents.restart(dcore, "n1");
    Catalogue seen = agents.node("n2").services();
    Dcore.await("n2 has the old service", PATIENCE, () -> seen.healthy("old").size() == 1);
    assertEquals(Map.of(), agents.node("n1").keyValues().list(""));

    try (DcoreClient client = DcoreClient.connect(agents.node("n1").dataDirectory())) {
      Setting<Integer> limit = client.configuration().setting("limit", Integer.class, 1);
      dcore.run("config", "set", "limit", "2", "--agent", "n2").succeeded();
      var _ = client.services().register("brief", 8080, () -> true);
      Dcore.await("the client has the setting", PATIENCE, () -> limit.get() == 2);
      Dcore.await("n2 has the client's service", PATIENCE, () -> seen.healthy("brief").size() == 1);
    }
    var _ = dcore.look(it -> !it.succeeded().out().contains("brief"), "service", "list");
  }

  @Test
  void anExportMovesAStandaloneStoreToSharedKeys() throws Exception {
    dcore.run("kv", "put", "greeting", "hello", "--agent", "n1").succeeded();
    dcore.run("service", "register", "web", "--port", "80", "--agent", "n1").succeeded();
    dcore.run("coordinator", "export", "keys", "--agent", "n1").succeeded();
    assertTrue(
        Files.readString(dcore.dataDirectory().resolveSibling("keys")).contains("service/web"));
    dcore.run("coordinator", "import", "keys", "--agent", "n1").succeeded();
    agents.close();
    dcore.cluster().withSharedKeys(true).write(dcore.dataDirectory());
    agents = LocalAgents.start(dcore);

    dcore.run("coordinator", "import", "keys").succeeded();
    var _ = dcore.look(it -> it.out().equals("hello"), "kv", "get", "greeting", "--agent", "n2");
    dcore.run("kv", "put", "greeting", "changed", "--agent", "n2").succeeded();
    dcore.run("coordinator", "import", "keys", "--agent", "n2").says(1, "use --replace");
  }

  @Test
  void gossipHasNoLocksAtAnyAgent() throws Exception {
    Dcore.Ended refused = dcore.runHere("lock", "--agent", "n1", "l", "--", "true");

    assertEquals(1, refused.exitCode());
    assertTrue(refused.err().contains("which has no locks"), refused::err);
    assertFalse(dcore.run("coordinator", "show").succeeded().out().contains("minority"));
  }
}
