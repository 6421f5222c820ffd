package dev.dcore.sim.threads;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// As [OtherJdksTest], for the contracts that need a node.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
final class NodesOnOtherJdksTest {
  @ParameterizedTest
  @MethodSource("dev.dcore.sim.threads.OtherJdksTest#builds")
  void contractsHold(String build, @TempDir Path directory) throws Exception {
    OtherJdksTest.assertPass(
        List.of("program.ThreadLifeTest", "processes.NodesInProcessesTest"), build, directory);
  }
}
