package dev.dcore.io.persistence;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// [FileDisk] falls back to writing zeros, so its contract would not notice a call that never
/// works.
@EnabledOnOs(OS.LINUX)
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
  void createsNoFile() throws IOException {
    Fallocate.attempt(directory.resolve("missing"), 0, 100);

    assertFalse(Files.exists(directory.resolve("missing")));
  }
}
