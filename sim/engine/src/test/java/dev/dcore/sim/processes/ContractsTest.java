package dev.dcore.sim.processes;

import dev.dcore.kernel.testing.Needs;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/// Checks that simulated sockets, pipes and files behave like those of Linux.
@Needs("linux")
final class ContractsTest {
  @TempDir private Path directory;

  @TestFactory
  Stream<DynamicTest> sockets() {
    return Contract.of(SocketContract.class, directory);
  }

  @TestFactory
  Stream<DynamicTest> pipes() {
    return Contract.of(PipeContract.class, directory);
  }

  @TestFactory
  Stream<DynamicTest> files() {
    return Contract.of(FileContract.class, directory);
  }
}
