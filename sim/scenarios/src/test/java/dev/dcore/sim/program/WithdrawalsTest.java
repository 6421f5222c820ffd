package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.AdminClient.Refused;
import dev.dcore.node.admin.AgentFacts;
import dev.dcore.sim.junit.Seeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Checks the invariants of [Withdrawals] and [AccessWorkload].
@Tag("soak")
@Tag("slow")
class WithdrawalsTest {
  @Seeds(2)
  void aWithdrawnTokenIsRefusedUnderFaults(long seed) {
    assertEquals(List.of(), new Withdrawals().apply(seed));
  }

  @Seeds(1)
  void noCredentialDoesMoreThanTheManualSays(long seed) {
    assertEquals(List.of(), new AccessWorkload().apply(seed));
  }

  /// Without the store, the agent cannot know whether another agent has issued a grant for the same
  /// name.
  @Seeds(1)
  void aGrantThatTheStoreHasNotRecordedFails(long seed) {
    assertEquals("", Simulated.attempt(Runs.drawn(seed), WithdrawalsTest::grantAlone).why());
  }

  private static void grantAlone() throws Exception {
    Simulated.heal();
    Path root = Files.createTempDirectory("cluster");
    Path home = root.resolve("n1");
    NodeId id = Node.identity(home);
    SecuredAgents.certify(root, "n1");
    String absent = Node.identity(root.resolve("n2")).toString();
    try (Node _ =
        Node.builder().name("n1").dataDirectory(home).voters("" + id, absent).admin().start()) {
      AdminClient owner =
          AdminClient.of(AgentFacts.read(home).orElseThrow(), home).within(Duration.ofMinutes(1));

      Refused refused =
          assertThrows(Refused.class, () -> owner.post("/v1/access", "name", "a", "role", "read"));

      assertEquals(ErrorCode.INDETERMINATE, refused.code());
    }
  }
}
