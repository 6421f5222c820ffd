package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Dcore;
import dev.dcore.node.GroupFailed;
import dev.dcore.node.KeyValues;
import dev.dcore.node.Node;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Takes ids from one standalone store to another with the same history, as a client does that
/// fails over.
@Tag("slow")
@ExtendWith(InSimulator.class)
class StandaloneFailoverTest {
  private static final Duration HOUR = Duration.ofHours(1);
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

  private static Node start(Path root, String name, String... seeds) throws Exception {
    return Node.builder()
        .name(name)
        .dataDirectory(root.resolve(name))
        .coordinator(Coordinators.gossip())
        .seeds(seeds)
        .admin()
        .start()
        .awaitUp(HOUR);
  }
}
