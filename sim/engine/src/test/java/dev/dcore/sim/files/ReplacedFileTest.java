package dev.dcore.sim.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.io.internal.disk.PrivateFiles;
import dev.dcore.kernel.base.Choices;
import dev.dcore.sim.persistence.SimDisk;
import dev.dcore.sim.time.EventQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Certificates, secrets and the states that a full store refused all rely on durable file
/// replacement.
final class ReplacedFileTest {
  @Test
  void aReplacedFileSurvivesAPowerLoss() throws IOException {
    for (long seed = 1; seed <= 20; seed++) {
      SimDisk disk = new SimDisk(new EventQueue(), Choices.seeded(seed, "disk"));
      Path file =
          new SimFileSystem(disk, Choices.seeded(seed, "names"), () -> null)
              .getPath("/credentials/node.pem");
      PrivateFiles.createDirectories(file.getParent());
      PrivateFiles.replace(file, "old");
      PrivateFiles.replace(file, "new");

      disk.losePower();

      assertEquals("new", Files.readString(file), "seed " + seed);
    }
  }
}
