package dev.dcore.sim.loading;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// The classes of an executable jar that are the user's own, as opposed to its libraries.
///
/// @param jars the jars that hold the application
/// @param prefix what the names of the application's classes begin with
record OwnCode(List<Path> jars, String prefix) {
  static final OwnCode NONE = in(List.of());

  static OwnCode in(List<Path> jars) {
    return new OwnCode(List.copyOf(jars), "");
  }

  /// Whether any of these classes has an `assert` statement. Reads the real file system.
  boolean hasAssertions() {
    for (Path path : jars) {
      try (ZipFile jar = new ZipFile(path.toFile())) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          String name = entry.getName().replace('/', '.');
          if (name.startsWith(prefix)
              && name.endsWith(".class")
              && new String(jar.getInputStream(entry).readAllBytes(), StandardCharsets.ISO_8859_1)
                  .contains("$assertionsDisabled")) {
            return true;
          }
        }
      } catch (IOException _) {
        // The class loader reports a damaged entry if the program needs it.
      }
    }
    return false;
  }

  /// For a jar that may have its libraries merged into it. The application is taken to be the
  /// classes that share the first two package names with the main class, such as `com.example`.
  static OwnCode around(String mainClass, Path jar) {
    String[] names = mainClass.split("\\.", -1);
    return new OwnCode(
        List.of(jar),
        Stream.of(names)
            .limit(Math.min(2, names.length - 1))
            .map(each -> each + ".")
            .collect(Collectors.joining()));
  }
}
