package dev.dcore.sim.loading;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipOutputStream;

/// Turns Spring Boot's executable jar into a plain class path, as `-Djarmode=tools extract` does.
/// This bypasses Boot's launcher, which creates a new class loader at each start and so would
/// prevent simulated runs from reusing loaded classes.
final class BootJar {
  /// The launcher's class name since Spring Boot 3.2, and in earlier versions.
  private static final List<String> LAUNCHERS =
      List.of(
          "org.springframework.boot.loader.launch.JarLauncher",
          "org.springframework.boot.loader.JarLauncher");

  private static final String CLASSES = "BOOT-INF/classes/";
  private static final String LIBRARIES = "BOOT-INF/lib/";

  /// A fixed timestamp, so that the build time cannot affect a run.
  private static final LocalDateTime TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

  private BootJar() {}

  /// Whether the jar uses Boot's `JarLauncher` and refers to no external jars.
  static boolean hasStandardLayout(Attributes manifest) {
    return LAUNCHERS.contains(Objects.requireNonNullElse(manifest.getValue("Main-Class"), ""))
        && manifest.getValue("Class-Path") == null;
  }

  /// Returns the class path: a jar of the application's classes, followed by the libraries in the
  /// launcher's order.
  static List<Path> extract(JarFile jar) throws ZipException {
    Map<String, ZipEntry> application = new TreeMap<>();
    List<Path> path = new ArrayList<>();
    ExtractedFiles files = ExtractedFiles.ofUser();
    for (ZipEntry entry : jar.stream().toList()) {
      String name = entry.getName();
      if (name.startsWith(LIBRARIES) && !entry.isDirectory()) {
        path.add(files.get(name, List.of(entry), out -> copy(jar, entry, out)));
      } else if (name.startsWith(CLASSES) && !name.equals(CLASSES)) {
        application.putIfAbsent(name.substring(CLASSES.length()), entry);
      } else {
        application.put(name, entry); // The launcher looks at the jar's root first.
      }
    }
    path.addFirst(
        files.get(jar.getName(), application.values(), out -> pack(jar, application, out)));
    return path;
  }

  private static void pack(JarFile jar, Map<String, ZipEntry> entries, OutputStream out)
      throws IOException {
    List<String> names = new ArrayList<>(entries.keySet());
    if (names.remove(JarFile.MANIFEST_NAME)) {
      names.addFirst(JarFile.MANIFEST_NAME); // JarInputStream expects the manifest first.
    }
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (String name : names) {
        ZipEntry entry = new ZipEntry(name);
        entry.setTimeLocal(TIME);
        zip.putNextEntry(entry);
        copy(jar, Objects.requireNonNull(entries.get(name)), zip);
      }
    }
  }

  /// Copies an entry and verifies its checksum. Extracted files are cached under the checksum that
  /// the jar declares. Without this check, a corrupt copy would enter the cache and later be used
  /// for intact jars too.
  private static void copy(JarFile jar, ZipEntry entry, OutputStream out) throws IOException {
    CRC32 checksum = new CRC32();
    try (InputStream in = new CheckedInputStream(jar.getInputStream(entry), checksum)) {
      in.transferTo(out);
    }
    if (checksum.getValue() != entry.getCrc()) {
      throw new ZipException(entry.getName() + " is damaged");
    }
  }
}
