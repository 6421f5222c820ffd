package dev.dcore.sim.program;

import static dev.dcore.kernel.internal.base.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.node.Node;
import dev.dcore.node.NodeBuilder;
import dev.dcore.sim.machines.World;
import dev.dcore.sim.persistence.SimDisk;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// A new member receives what was meant for the previous process at its address.
@Tag("slow")
@ExtendWith(InSimulator.class)
final class ReusedAddressTest {
  private static final Duration SOON = Duration.ofSeconds(60);

  /// The predecessor's reply shows the way to the leader, which then serves the new member.
  @Test
  void aWriteSucceedsBeforeTheReplicaHasOpened() throws Exception {
    Node server = Node.builder().name("server").expect(1).lasting().start();
    SimDisk serversDisk = newestDisk();
    Node predecessor = instance("old", server).start();
    predecessor.keyValues().put("key", "first");
    serversDisk.hang();
    var _ = predecessor.keyValues().bytes().put(utf8("key"), utf8("second"));
    Thread.sleep(50);
    predecessor.halt();

    Node successor = instance("new", server).bind(predecessor.address().toString()).start();
    SimDisk successorsDisk = newestDisk();
    successor.awaitUp(SOON);
    successorsDisk.hang();
    serversDisk.answer();
    Thread.sleep(50);

    successor.keyValues().put("key", "third");
    assertEquals(Optional.of("third"), server.keyValues().get("key"));
  }

  private static NodeBuilder instance(String name, Node seed) {
    return Node.builder().name(name).expect(1).temporary().seeds(seed.address().toString());
  }

  private static SimDisk newestDisk() {
    return World.current().simulation().processes().getLast().disk();
  }
}
