package dev.dcore.cli.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The JVM flags for dcore's agents and commands. This class reads them from the same files as the
/// launcher scripts, because the JVM's ahead-of-time (AOT) cache works only with the flags that it
/// was built with.
public final class JvmFlags {
  private JvmFlags() {}

  /// Returns the flags for an agent that hosts a store. The flags for the AOT cache and the class
  /// path are not included.
  public static List<String> ofAgents() {
    return Stream.concat(common().stream(), hugePages().stream()).toList();
  }

  /// Returns the flags that every agent gets, regardless of its options.
  public static List<String> common() {
    return Stream.concat(read("jvm-always.flags"), read("jvm-agent.flags")).toList();
  }

  /// Returns the flags for a short-lived CLI command.
  public static List<String> ofCommands() {
    return Stream.concat(read("jvm-always.flags"), read("jvm-short.flags")).toList();
  }

  /// Returns the flag for transparent huge pages, which exists only on Linux. Huge pages save a
  /// busy store 4 % of its CPU time, but make an idle agent use more memory.
  static List<String> hugePages() {
    boolean linux = System.getProperty("os.name").equals("Linux");
    return linux ? List.of("-XX:+UseTransparentHugePages") : List.of();
  }

  /// Reads a resource that has one flag per line. Skips blank lines and lines that start with `#`.
  private static Stream<String> read(String file) {
    try (InputStream bytes = JvmFlags.class.getResourceAsStream("/dev/dcore/cli/" + file)) {
      String text =
          new String(Objects.requireNonNull(bytes, file).readAllBytes(), StandardCharsets.UTF_8);
      return text.lines().filter(line -> !line.isBlank() && !line.startsWith("#"));
    } catch (IOException e) {
      throw new UncheckedIOException(file + " cannot be read", e);
    }
  }
}
