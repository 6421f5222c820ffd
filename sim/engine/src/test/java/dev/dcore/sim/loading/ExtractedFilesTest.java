package dev.dcore.sim.loading;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ExtractedFilesTest {
  @TempDir private Path directory;

  @Test
  void aNewFileEvictsThoseThatAreNoLongerUsed() throws IOException {
    Path library = extract("library");
    Path old = extract("build1");
    FileTime written = Files.getLastModifiedTime(library);
    Files.setLastModifiedTime(library.resolveSibling(""), FileTime.fromMillis(1));
    Files.setLastModifiedTime(old.resolveSibling(""), FileTime.fromMillis(1));

    assertEquals(library, extract("library"));
    assertTrue(Files.exists(extract("build2")));
    assertTrue(Files.notExists(old.resolveSibling("")));
    assertEquals(written, Files.getLastModifiedTime(library));
  }

  private Path extract(String name) throws IOException {
    return new ExtractedFiles(directory.resolve("jars"))
        .get(name, List.of(new ZipEntry(name)), out -> out.write(1));
  }

  @Test
  void aDirectoryThatOthersCanWriteIsRefused() throws IOException {
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));

    assertThrows(IllegalArgumentException.class, () -> new ExtractedFiles(directory));
  }

  @Test
  void noNameLeavesTheDirectory() throws IOException {
    Path root = directory.resolve("jars");
    for (String name : List.of("lib/../../../a.jar", "lib/..")) {
      Path file = new ExtractedFiles(root).get(name, List.of(), out -> out.write(1));

      assertTrue(Files.isRegularFile(file) && file.normalize().startsWith(root), name);
    }
  }

  @Test
  void onlyACompleteFileIsKept() throws IOException {
    ExtractedFiles files = new ExtractedFiles(directory.resolve("jars"));
    ExtractedFiles.Content failing =
        out -> {
          out.write('a');
          throw new IOException("No space left on device");
        };

    assertThrows(IllegalArgumentException.class, () -> files.get("a.jar", List.of(), failing));
    Path file = files.get("a.jar", List.of(), out -> out.write('b'));
    assertEquals(file, files.get("a.jar", List.of(), failing));
    assertEquals("b", Files.readString(file));
  }
}
