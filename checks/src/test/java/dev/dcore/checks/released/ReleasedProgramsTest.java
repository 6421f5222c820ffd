package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.cli.Dcore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that a researcher wrote against the released commit compile and run unchanged.
@Tag("real-time")
class ReleasedProgramsTest {
  private static final Path SOURCES = Path.of("src/test/resources/released/programs");

  @TempDir private static Path classes;

  @BeforeAll
  static void compile() throws IOException {
    Javac.compile(SOURCES, classes);
  }

  /// The program runs a custom protocol on the simulated network, with a bug that some seeds
  /// expose.
  @Test
  void aCustomProtocolRunsInTheSimulator() throws Exception {
    List<String> said = run("lab.Lab");

    assertTrue(said.getFirst().matches("[1-9]\\d* of 200 seeds fail, \\d+ ms"), said::toString);
    assertEquals(said.get(1).replaceFirst(".*?: ", ""), said.get(2).replaceFirst(".*?: +", ""));
  }

  /// The program runs a custom state machine on three simulated nodes under the built-in faults.
  @Test
  void aCustomStateMachineKeepsAcknowledgedWrites() throws Exception {
    List<String> said = run("lab.MachineLab");

    assertEquals(9, said.size());
    assertTrue(said.stream().allMatch(line -> line.endsWith(", ok")), said::toString);
    assertEquals(said.get(2).replace("seed 3", ""), said.get(8).replace("again 3", ""));
  }

  /// Deprecated members still behave as in release 0.1.
  @Test
  void anOperatorsProgramPrintsWhatItDid(@TempDir Path directory) throws Exception {
    assertEquals(
        Files.readAllLines(SOURCES.resolve("Operator.txt")),
        run("lab.Operator", directory.toString()));
  }

  private static List<String> run(String main, String... arguments) throws Exception {
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      Method method = loader.loadClass(main).getMethod("main", String[].class);
      Callable<Integer> program =
          () -> {
            method.invoke(null, (Object) arguments);
            return 0;
          };
      return Dcore.execute(InputStream.nullInputStream(), program).out().lines().toList();
    }
  }
}
