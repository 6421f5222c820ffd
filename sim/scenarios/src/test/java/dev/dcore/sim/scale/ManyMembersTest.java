package dev.dcore.sim.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Soak;
import dev.dcore.sim.junit.Seeds;
import dev.dcore.sim.product.FocusedRun;
import dev.dcore.sim.program.AccessWorkload;
import dev.dcore.sim.program.Withdrawals;
import java.util.List;
import org.junit.jupiter.api.Tag;

/// Runs the checkers of the whole product and of rights under faults, with learners and members
/// without a replica. The long form has enough members that a protocol's sample is not everybody.
@Tag("slow")
@Tag("soak")
class ManyMembersTest {
  private static final int MEMBERS = Soak.size("dcore.members", 7, 24);

  @Seeds(2)
  void theProductKeepsItsGuarantees(long seed) {
    assertEquals(List.of(), FocusedRun.ofMembers(seed, MEMBERS).violations());
  }

  @Seeds(1)
  void aWithdrawnTokenIsRefusedEverywhere(long seed) {
    assertEquals(List.of(), new Withdrawals(MEMBERS).apply(seed));
  }

  @Seeds(1)
  @Tag("soak-only")
  void noCredentialDoesMoreThanTheManualSays(long seed) {
    assertEquals(List.of(), new AccessWorkload(MEMBERS).apply(seed));
  }
}
