package dev.dcore.sim.campaign.seeds;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipFile;

/// The JDK and the class path with which a failure was found. If either changes, the same seed may
/// produce a different run. Written as `25.0.3+9:1a2b3c4d`.
///
/// @param classPath a checksum of the classes and configuration files. It ignores where they are
///   and when they were built, so two builds of one commit agree
public record Origin(String jdk, String classPath) {
  private static final Pattern FORM = Pattern.compile("([\\d.+]+):([0-9a-f]{8})");

  /// Matches configuration files, excluding the properties files that contain a build timestamp.
  private static final Predicate<String> CONFIGURATION =
      Pattern.compile("(?!(.*/)?(pom|git|build-info)\\.properties).*\\.(properties|ya?ml)")
          .asMatchPredicate();

  private static final class ThisJvm {
    static final Origin ORIGIN = here(List.of());
  }

  /// Returns the origin of a test's runs. The first call reads the whole class path.
  public static Origin ofThisJvm() {
    return ThisJvm.ORIGIN;
  }

  /// Returns the origin of a run in this JVM. The checksum covers the given libraries, and then
  /// this JVM's class path, which includes the simulator.
  public static Origin here(List<Path> libraries) {
    Stream<Path> jvmClassPath =
        Stream.of("jdk.module.path", "java.class.path")
            .flatMap(name -> Stream.of(System.getProperty(name, "").split(File.pathSeparator)))
            .filter(entry -> !entry.isEmpty())
            .map(Path::of);
    return of(Stream.concat(libraries.stream(), jvmClassPath).toList());
  }

  /// Returns an origin whose checksum also covers a simulated process's class path. That path is
  /// checksummed separately, so its classes count even if this origin has classes of the same
  /// names.
  public Origin with(List<Path> entries) {
    CRC32 both = new CRC32();
    both.update((classPath + of(entries).classPath).getBytes(UTF_8));
    return new Origin(jdk, HexFormat.of().toHexDigits((int) both.getValue()));
  }

  static Origin of(List<Path> entries) {
    Map<String, Long> files = new TreeMap<>();
    for (Path entry : entries) {
      try {
        read(entry, files);
      } catch (IOException | UncheckedIOException _) {
        // A class loader also skips what it cannot read.
      }
    }
    CRC32 all = new CRC32();
    files.forEach((name, checksum) -> all.update((name + checksum).getBytes(UTF_8)));
    Runtime.Version jdk = Runtime.version();
    return new Origin(
        jdk.feature() + "." + jdk.interim() + "." + jdk.update() + "+" + jdk.build().orElse(0),
        HexFormat.of().toHexDigits((int) all.getValue()));
  }

  /// Adds the checksums of the files in one class path entry, which is a JAR or a directory. Like a
  /// class loader, it ignores a file if an earlier entry has one of the same name.
  private static void read(Path entry, Map<String, Long> files) throws IOException {
    if (!Files.isDirectory(entry)) {
      try (ZipFile jar = new ZipFile(entry.toFile())) {
        jar.stream()
            .filter(file -> isChecksummed(file.getName()))
            .forEach(file -> files.putIfAbsent(file.getName(), file.getCrc()));
      }
      return;
    }
    Path root = entry.toRealPath();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        String name = root.relativize(file).toString().replace(File.separatorChar, '/');
        if (isChecksummed(name)) {
          CRC32 checksum = new CRC32();
          checksum.update(Files.readAllBytes(file));
          files.putIfAbsent(name, checksum.getValue());
        }
      }
    }
  }

  /// Selects class files and configuration files. `module-info.class` is excluded, because the JVM
  /// ignores it on a class path.
  private static boolean isChecksummed(String name) {
    return name.endsWith(".class") ? !name.endsWith("module-info.class") : CONFIGURATION.test(name);
  }

  /// Parses an origin.
  ///
  /// @throws IllegalArgumentException unless the text has the format of [#toString]
  public static Origin parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "an origin must look like 25.0.3+9:1a2b3c4d, not \""
              + text
              + "\": copy it from the replay command");
    }
    return new Origin(parts.group(1), parts.group(2));
  }

  /// Returns a warning for each way in which a replay differs from this origin.
  public List<String> warnings(Origin replay) {
    List<String> differences = new ArrayList<>();
    if (!jdk.equals(replay.jdk)) {
      differences.add("JDK " + jdk + ", not " + replay.jdk);
    }
    if (!classPath.equals(replay.classPath)) {
      differences.add("another class path or build of dcore");
    }
    return differences.stream()
        .map(other -> "this seed was found with " + other + ", so its run may differ")
        .toList();
  }

  @Override
  public String toString() {
    return jdk + ":" + classPath;
  }
}
