package dev.dcore.io.internal.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests preallocation directly. [FileDisk] falls back to writing zeros, so its contract tests
/// would pass even if the native call never worked.
@Needs("linux")
final class FallocateTest {
  @TempDir private Path directory;

  @Test
  void extendsTheFileWithZeros() throws IOException {
    byte[] content = {1, 2, 3};
    Path file = Files.write(directory.resolve("f"), content);

    Fallocate.attempt(file, content.length, 100_000);

    assertArrayEquals(Arrays.copyOf(content, 100_000), Files.readAllBytes(file));
  }

  @Test
  void findsAFileWhoseNameIsNotInUtf8() throws IOException {
    Path file = Files.createFile(Path.of(URI.create(directory.toUri() + "caf%E9+%20")));

    Fallocate.attempt(file, 0, 100);

    assertEquals(100, Files.size(file));
  }

  @Test
  void aPathInAnotherFileSystemDoesNotAffectTheRealFile() throws IOException {
    Path namesake = Files.createFile(directory.resolve("f"));
    try (FileSystem zip =
        FileSystems.newFileSystem(directory.resolve("other.zip"), Map.of("create", true))) {
      Fallocate.attempt(zip.getPath(namesake.toString()), 0, 100);
    }

    assertEquals(0, Files.size(namesake));
  }

  @Test
  void createsNoFile() throws IOException {
    Fallocate.attempt(directory.resolve("missing"), 0, 100);

    assertFalse(Files.exists(directory.resolve("missing")));
  }
}
