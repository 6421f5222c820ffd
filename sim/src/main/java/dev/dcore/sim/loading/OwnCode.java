package dev.dcore.sim.loading;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The classes of an executable jar that are the user's own, as opposed to its libraries.
///
/// @param jars the jars that hold the application
/// @param prefix what the names of the application's classes begin with
record OwnCode(List<Path> jars, String prefix) {
  static final OwnCode NONE = in(List.of());

  static OwnCode in(List<Path> jars) {
    return new OwnCode(List.copyOf(jars), "");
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
