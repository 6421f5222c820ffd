package dev.dcore.kernel.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.condition.OS;

/// Finds the programs listed in `programs.txt`. A test whose program is missing is skipped, unless
/// programs are required by `CI=true` or by `DCORE_LEAVE_NOTHING_OUT`, which `./dcore check
/// --install` sets. Programs are required only on Linux, and never if they come from conda-forge.
///
/// Two more names denote operating systems: `linux`, and `posix` for tests that need a shell,
/// signals, links or file modes, which Windows lacks.
public final class Programs {
  private record Row(String name, String command, String source) {
    String absence() {
      return name + " is not installed (package " + source + ")";
    }

    boolean isOptional() {
      return source.startsWith("conda-forge::");
    }
  }

  private static final String LINUX = "linux";
  private static final String POSIX = "posix";
  private static final List<Row> TABLE = table();

  private final Map<String, String> environment;
  private final OS system;

  Programs(Map<String, String> environment, OS system) {
    this.environment = environment;
    this.system = system;
  }

  private static Programs ofThisMachine() {
    return new Programs(System.getenv(), OS.current());
  }

  /// Returns the program's path. If it is missing, the calling test is skipped or fails.
  public static Path path(String name) {
    assume(name);
    return ofThisMachine().find(row(name)).orElseThrow();
  }

  /// The equivalent of [Needs] for helpers that many tests call.
  public static void assume(String name) {
    missing(name).ifPresent(Assumptions::abort);
  }

  /// Returns the reason to skip a test that needs these programs, or empty if all are installed.
  ///
  /// @throws AssertionError if one is missing and programs are required
  public static Optional<String> missing(String... names) {
    return ofThisMachine().reasonToSkip(names);
  }

  Optional<String> reasonToSkip(String... names) {
    if (List.of(names).contains(LINUX) && system != OS.LINUX) {
      return Optional.of("this test needs Linux");
    } else if (List.of(names).contains(POSIX) && system == OS.WINDOWS) {
      return Optional.of("this test needs a POSIX system, such as Linux or macOS");
    }
    List<Row> absent =
        Stream.of(names)
            .filter(name -> !name.equals(LINUX) && !name.equals(POSIX))
            .map(Programs::row)
            .filter(row -> find(row).isEmpty())
            .toList();
    for (Row row : absent) {
      if (areRequired() && !row.isOptional()) {
        throw new AssertionError(row.absence() + ", and this run may leave nothing out");
      }
    }
    return absent.stream().map(Row::absence).findFirst();
  }

  private boolean areRequired() {
    return system == OS.LINUX
        && (Boolean.parseBoolean(environment.get("CI"))
            || environment.containsKey("DCORE_LEAVE_NOTHING_OUT"));
  }

  private Optional<Path> find(Row row) {
    if (row.command.startsWith("/")) {
      return Optional.of(Path.of(row.command)).filter(Files::isRegularFile);
    }
    return Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .filter(directory -> !directory.isEmpty())
        .map(directory -> Path.of(directory, row.command))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }

  private static Row row(String name) {
    return TABLE.stream()
        .filter(row -> row.name.equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("add " + name + " to programs.txt"));
  }

  private static List<Row> table() {
    try (InputStream file = requireNonNull(Programs.class.getResourceAsStream("programs.txt"))) {
      return new String(file.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(line -> line.split(" +", -1))
          .map(cells -> new Row(cells[0], cells[1], cells[2]))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
