package dev.dcore.sim.searched;

import dev.dcore.sim.check.CheckResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Model-checks Raft, the stable view and store bootstrap within small bounds.
@Tag("slow")
@Tag("soak")
final class KernelSearchTest {
  @ParameterizedTest
  @EnumSource(to = "CRASH_IN_BOOTSTRAP")
  void noRunFails(KernelSearch search) {
    passes(search);
  }

  /// The long version of [#noRunFails].
  @ParameterizedTest
  @EnumSource(from = "TWO_CANDIDATES")
  @Tag("soak-only")
  void noLongerRunFails(KernelSearch search) {
    passes(search);
  }

  private static void passes(KernelSearch search) {
    CheckResult result = search.run();
    System.out.println(search + ": " + result);
    result.assertPassed();
  }
}
