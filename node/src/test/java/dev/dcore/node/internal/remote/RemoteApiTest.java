package dev.dcore.node.internal.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.store.Guarantees;
import org.junit.jupiter.api.Test;

class RemoteApiTest {
  @Test
  void gossipedKeysAreAStandaloneStoreToOlderClients() {
    var eventual =
        new Guarantees(
            Guarantees.Reads.EVENTUAL,
            0,
            false,
            Guarantees.Watches.LATEST_CHANGE,
            Guarantees.Leases.OWN,
            Guarantees.Durability.ONE_SERVER);
    var said = RemoteApi.Coordinator.of("n1", "gossip", true, eventual, true, null);

    assertFalse(said.shared());
    assertEquals("LINEARIZABLE", said.reads());
    assertEquals("MAJORITY", said.durability());

    assertTrue(said.sharesKeys());
    assertEquals(eventual, said.guarantees());
  }
}
