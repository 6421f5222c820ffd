package dev.dcore.sim.loading;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/// The class path and main class that `java -jar` would use. The [ClassPath] honours the manifest's
/// `Class-Path` and `Multi-Release`, as it does for any jar.
public record ExecutableJar(ClassPath classPath, String mainClass) {
  /// Reads a jar from the real (not the simulated) file system.
  ///
  /// @throws IllegalArgumentException if the jar cannot be started. The message refers to the jar
  ///   as "it", because the caller prepends the jar's name
  public static ExecutableJar read(String name) {
    File file = new File(name).getAbsoluteFile();
    if (file.isDirectory()) {
      throw new IllegalArgumentException("it is a directory, not a jar");
    } else if (!file.exists()) {
      throw new IllegalArgumentException(file + " does not exist; build it before the test runs");
    }
    try (JarFile jar = new JarFile(file.getCanonicalFile(), false)) {
      return read(jar);
    } catch (IOException e) {
      throw new IllegalArgumentException("it is not a readable jar (" + e.getMessage() + ")", e);
    }
  }

  private static ExecutableJar read(JarFile jar) throws IOException {
    Attributes manifest =
        Objects.requireNonNullElseGet(jar.getManifest(), Manifest::new).getMainAttributes();
    if (manifest.getValue("Launcher-Agent-Class") != null) {
      throw new IllegalArgumentException(
          "its Launcher-Agent-Class would change all machines; use classPath and start instead");
    }
    ExecutableJar quarkus = QuarkusJar.read(Path.of(jar.getName()), manifest);
    if (quarkus != null) {
      return quarkus;
    }
    boolean isBoot = BootJar.hasStandardLayout(manifest);
    String attribute = isBoot ? "Start-Class" : "Main-Class";
    String main =
        Objects.requireNonNullElse(manifest.getValue(attribute), "").strip().replace('/', '.');
    if (main.isEmpty()) {
      throw new IllegalArgumentException(
          "its manifest has no "
              + attribute
              + "; build an executable jar, or use classPath and start");
    }
    List<Path> entries = isBoot ? BootJar.extract(jar) : List.of(Path.of(jar.getName()));
    OwnCode own =
        isBoot ? OwnCode.in(entries.subList(0, 1)) : OwnCode.around(main, entries.getFirst());
    ClassPath path = ClassPath.of(entries, ModuleAccess.of(manifest), own);
    if (!path.has(main)) {
      throw new IllegalArgumentException(
          "its " + attribute + " " + main + " is neither in the jar nor in its libraries");
    }
    return new ExecutableJar(path, main);
  }
}
