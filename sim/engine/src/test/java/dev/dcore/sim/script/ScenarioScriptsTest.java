package dev.dcore.sim.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that every script prints its recorded output. `-Ddcore.golden=rewrite` updates the
/// recorded output.
final class ScenarioScriptsTest {
  private static final Path SCRIPTS = Path.of("src/main/resources/scenarios");

  static List<Path> scripts() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      return files.sorted().toList();
    }
  }

  @Test
  void allShippedScriptsAreListed() throws IOException {
    assertEquals(
        scripts().stream().map(file -> file.getFileName().toString()).sorted().toList(),
        ShippedScripts.NAMES.stream().map(name -> name + ".txt").sorted().toList());
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void scriptPrintsItsRecordedOutput(Path file) throws IOException {
    String text = Files.readString(file);

    String printed;
    try (SimulatedWorld world = new SimulatedWorld(1)) {
      printed = Script.parse(text).run(world).text();
    }

    if ("rewrite".equals(System.getProperty("dcore.golden"))) {
      Files.writeString(file, printed);
    } else {
      assertEquals(text, printed, "to rewrite: ./dcore test -pl sim/engine -Ddcore.golden=rewrite");
    }
  }
}
