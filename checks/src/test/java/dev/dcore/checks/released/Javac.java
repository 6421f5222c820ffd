package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/// Runs the Java compiler. A compilation error fails the test with the compiler's messages.
public final class Javac {
  private Javac() {}

  /// Compiles the sources in a directory against the test class path.
  static void compile(Path sources, Path classes) throws IOException {
    compile(List.of(sources), classes, List.of());
  }

  /// @param paths source files, or directories of them
  public static void compile(List<Path> paths, Path classes, List<String> options)
      throws IOException {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    arguments.addAll(options);
    for (Path sources : paths) {
      try (Stream<Path> files = Files.walk(sources, 1)) {
        files
            .map(Path::toString)
            .filter(file -> file.endsWith(".java"))
            .sorted()
            .forEach(arguments::add);
      }
    }
    ByteArrayOutputStream complaints = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, complaints, complaints, arguments.toArray(String[]::new));
    assertEquals(0, exitCode, () -> complaints.toString(StandardCharsets.UTF_8));
  }
}
