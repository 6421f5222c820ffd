package dev.dcore.checks.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that a researcher wrote against the released commit compile and run unchanged.
@Tag("slow")
class ReleasedProgramsTest {
  private static final Path SOURCES = Path.of("src/test/resources/released/programs");

  @TempDir private static Path classes;

  /// A protocol of one's own on the simulated network, with a mistake that some seeds show.
  @Test
  void aProtocolOfOnesOwnRunsInTheSimulator() throws Exception {
    List<String> said = run("lab.Lab");

    assertTrue(said.getFirst().matches("[1-9]\\d* of 200 seeds fail, \\d+ ms"), said::toString);
    assertEquals(said.get(1).replaceFirst(".*?: ", ""), said.get(2).replaceFirst(".*?: +", ""));
  }

  /// A state machine of one's own on three simulated nodes under the shipped faults.
  @Test
  void aStateMachineOfOnesOwnKeepsWhatItAcknowledged() throws Exception {
    List<String> said = run("lab.MachineLab");

    assertEquals(9, said.size());
    assertTrue(said.stream().allMatch(line -> line.endsWith(", ok")), said::toString);
    assertEquals(said.get(2).replace("seed 3", ""), said.get(8).replace("again 3", ""));
  }

  private static List<String> run(String main) throws Exception {
    compile();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream before = System.out;
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
      loader.loadClass(main).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
    } finally {
      System.setOut(before);
    }
    return out.toString(StandardCharsets.UTF_8).lines().toList();
  }

  private static void compile() throws Exception {
    List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
    try (Stream<Path> files = Files.list(SOURCES)) {
      files.map(Path::toString).sorted().forEach(arguments::add);
    }
    ByteArrayOutputStream complaints = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, complaints, complaints, arguments.toArray(String[]::new));
    assertEquals(0, exitCode, () -> complaints.toString(StandardCharsets.UTF_8));
  }
}
