package dev.dcore.kernel.contracts;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/// Unpacks data directories written by earlier releases, which are stored as zip archives in a
/// module's test resources. Every later release must open them without losing data.
public final class StoredFiles {
  private StoredFiles() {}

  /// Unpacks `released/NAME.zip` from the test's module.
  ///
  /// @return the unpacked directory, which the test may modify
  public static Path unpack(Class<?> test, String name, Path into) throws IOException {
    Path directory = Files.createDirectories(into.resolve(name));
    try (InputStream resource = test.getResourceAsStream("/released/" + name + ".zip")) {
      if (resource == null) {
        throw new AssertionError("there is no released/" + name + ".zip");
      }
      ZipInputStream zip = new ZipInputStream(resource);
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path target = directory.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.createDirectories(target.getParent());
          Files.copy(zip, target);
        }
      }
    }
    return directory;
  }
}
