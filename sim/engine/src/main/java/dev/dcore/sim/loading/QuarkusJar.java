package dev.dcore.sim.loading;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.Attributes;
import org.jspecify.annotations.Nullable;

/// Turns Quarkus's `fast-jar` into a plain class path, like that of its `legacy-jar`. As with a
/// [BootJar], bypassing the launcher lets later simulated runs reuse the loaded classes. The main
/// class is read from the launcher's index file, which has this header:
///
/// ```
/// magic (4 bytes) | version (4) | main class (modified UTF-8) | number of jars (2)
/// ```
final class QuarkusJar {
  private static final String LAUNCHER = "io.quarkus.bootstrap.runner.QuarkusEntryPoint";
  private static final int MAGIC = 0xf0315432;
  private static final int VERSION = 2;

  private QuarkusJar() {}

  /// Reads the class path and main class of a `fast-jar`. Returns null for any other layout. That
  /// includes a `mutable-jar`, because its launcher may rebuild the application.
  static @Nullable ExecutableJar read(Path jar, Attributes manifest) throws IOException {
    Path index = jar.resolveSibling("quarkus/quarkus-application.dat");
    if (!LAUNCHER.equals(manifest.getValue("Main-Class"))
        || !Files.isRegularFile(index)
        || Files.exists(jar.resolveSibling("lib/deployment"))) {
      return null;
    }
    // Reverse the order, so that the jar of transformed classes comes before the jar of generated
    // classes.
    List<Path> path = new ArrayList<>(ClassPath.jarsIn(jar.resolveSibling("quarkus")).reversed());
    List<Path> application = ClassPath.jarsIn(jar.resolveSibling("app"));
    path.addAll(application);
    path.addAll(ClassPath.jarsIn(jar.resolveSibling("lib/main")));
    try (DataInputStream in = new DataInputStream(Files.newInputStream(index))) {
      if (in.readInt() != MAGIC || in.readInt() != VERSION) {
        return null;
      }
      String main = in.readUTF();
      if (in.readUnsignedShort() != path.size()) {
        return null;
      }
      path.add(jar); // Its Class-Path has the remaining libraries.
      return new ExecutableJar(
          ClassPath.of(path, ModuleAccess.of(manifest), OwnCode.in(application)), main);
    }
  }
}
