package dev.dcore.postgres.server;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Locates the installed PostgreSQL and C compiler.
///
/// @param bin the directory of PostgreSQL's programs
/// @param isChosen whether the user has named that directory
record Programs(Path bin, Path compiler, boolean isChosen) {
  /// The environment variable that names the directory of PostgreSQL's programs.
  static final String VARIABLE = "DCORE_POSTGRES_BIN";

  /// The directory in which Debian installs PostgreSQL, with one subdirectory per release. Those
  /// subdirectories are not on the `PATH`.
  static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  /// Finds the programs. Unless the environment variable names PostgreSQL's directory, this
  /// searches the `PATH` and then `releasesDirectory`.
  ///
  /// @throws IllegalStateException if the system is not Linux, or a program is missing
  static Programs find(String system, Map<String, String> environment, Path releasesDirectory) {
    if (!system.equals("Linux")) {
      throw new IllegalStateException(
          "a simulated PostgreSQL needs Linux, not "
              + system
              + ": run this test in a Linux container");
    }
    List<Path> path =
        Arrays.stream(environment.getOrDefault("PATH", "").split(":"))
            .filter(each -> !each.isEmpty())
            .map(Path::of)
            .toList();
    String configuredDirectory = environment.get(VARIABLE);
    Stream<Path> candidates =
        configuredDirectory != null
            ? Stream.of(Path.of(configuredDirectory))
            : Stream.concat(path.stream(), newestFirst(releasesDirectory));
    String notFoundMessage =
        configuredDirectory != null
            ? VARIABLE
                + " is "
                + configuredDirectory
                + ": set it to a directory with postgres, initdb and psql"
            : "PostgreSQL is not installed: install Debian's or conda-forge's package postgresql, or set "
                + VARIABLE
                + " to the directory of its programs";
    Path bin =
        candidates
            .filter(Programs::hasAllPrograms)
            .findFirst()
            .orElseThrow(() -> new IllegalStateException(notFoundMessage));
    Path compiler =
        Stream.concat(path.stream(), Stream.of(bin))
            .flatMap(each -> Stream.of("cc", "gcc", "clang").map(each::resolve))
            .filter(Files::isExecutable)
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "a simulated PostgreSQL needs a C compiler: install Debian's packages gcc and libc6-dev, or conda-forge's gcc"));
    return new Programs(
        bin.toAbsolutePath(), compiler.toAbsolutePath(), configuredDirectory != null);
  }

  private static Stream<Path> newestFirst(Path releasesDirectory) {
    return Stream.ofNullable(releasesDirectory.toFile().list())
        .flatMap(Arrays::stream)
        .filter(each -> each.matches("\\d\\d"))
        .sorted(Comparator.reverseOrder())
        .map(each -> releasesDirectory.resolve(each, "bin"));
  }

  private static boolean hasAllPrograms(Path bin) {
    return Stream.of("postgres", "initdb", "psql").map(bin::resolve).allMatch(Files::isExecutable);
  }

  String path(String program) {
    return bin.resolve(program).toString();
  }
}
