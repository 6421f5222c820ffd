package dev.dcore.io.internal.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.internal.ports.GroupConfig;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeptMachineTest {
  @TempDir private Path directory;

  /// The file must also be recognized as a node's file, so that its directory is made private too.
  @Test
  @Needs("posix")
  void theNameFileIsPrivate() throws IOException {
    Path home = Files.createDirectory(directory.resolve("n1"));
    Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
    KeptMachine.require(home, GroupConfig.of(List.of()));
    try (var files = Files.list(home)) {
      for (Path file : files.toList()) {
        assertEquals(
            "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
      }
    }
    assertEquals(List.of(home), PrivateFiles.openToOthers(home));
  }
}
