package dev.dcore.cli.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupPlaceTest {
  @Test
  @Needs("posix")
  void otherUsersCannotReadTheCopyOfAPipedBackup(@TempDir Path directory) throws IOException {
    Path source = Files.writeString(directory.resolve("pipe"), "data");
    BackupPlace place = new BackupPlace(source, BackupPlace.Kind.PIPE);

    Path copy = place.read();
    try {
      assertEquals("data", Files.readString(copy));
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(copy)));
    } finally {
      place.discard(copy);
    }
  }
}
