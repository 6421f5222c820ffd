package dev.dcore.kernel.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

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

/// Finds the programs of `programs.txt`. A test that lacks one is skipped, unless they are
/// required: `CI=true` requires them, and so does `DCORE_LEAVE_NOTHING_OUT`, which `./dcore check
/// --install` sets. A program from conda-forge is never required.
public final class Programs {
  private record Row(String name, String command, String source) {
    String absence() {
      return name + " is not installed (package " + source + ")";
    }

    boolean isOptional() {
      return source.startsWith("conda-forge::");
    }
  }

  private static final List<Row> TABLE = table();

  private final Map<String, String> environment;

  Programs(Map<String, String> environment) {
    this.environment = environment;
  }

  private static Programs ofThisMachine() {
    return new Programs(System.getenv());
  }

  /// Where the program is. If it is missing, the calling test is skipped or fails.
  public static Path path(String name) {
    Programs programs = ofThisMachine();
    programs.reasonToSkip(name).ifPresent(Assumptions::abort);
    return programs.find(row(name)).orElseThrow();
  }

  /// Why a test has to do without these programs; empty if all are installed.
  ///
  /// @throws AssertionError if one is missing and programs are required
  public static Optional<String> missing(String... names) {
    return ofThisMachine().reasonToSkip(names);
  }

  Optional<String> reasonToSkip(String... names) {
    List<Row> absent =
        Stream.of(names).map(Programs::row).filter(row -> find(row).isEmpty()).toList();
    for (Row row : absent) {
      if (areRequired() && !row.isOptional()) {
        throw new AssertionError(row.absence() + ", and this run may leave nothing out");
      }
    }
    return absent.stream().map(Row::absence).findFirst();
  }

  private boolean areRequired() {
    return Boolean.parseBoolean(environment.get("CI"))
        || environment.containsKey("DCORE_LEAVE_NOTHING_OUT");
  }

  private Optional<Path> find(Row row) {
    if (row.command.startsWith("/")) {
      return Optional.of(Path.of(row.command)).filter(Files::isRegularFile);
    }
    return Stream.of(environment.getOrDefault("PATH", "").split(":", -1))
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
