package dev.dcore.postgres.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Needs("posix")
final class ProgramsTest {
  @TempDir Path directory;

  @Test
  void whatIsMissingIsNamedWithItsRemedy() throws IOException {
    assertRefused("in a Linux container", "Mac OS X", Map.of());
    install("17/bin", "psql");
    assertRefused("package postgresql", "Linux", Map.of());
    install("15/bin", "postgres", "initdb", "psql");
    assertRefused("needs a C compiler", "Linux", Map.of());
    assertRefused(
        "set it to a directory", "Linux", Map.of(Programs.VARIABLE, directory.toString()));
  }

  @Test
  void theVariableComesBeforeThePathAndThatBeforeDebiansNewest() throws IOException {
    Path old = install("14/bin", "postgres", "initdb", "psql", "cc");
    Path newest = install("16/bin", "postgres", "initdb", "psql", "cc");
    Path own = install("own", "postgres", "initdb", "psql", "cc");
    assertEquals(newest, Programs.find("Linux", Map.of(), directory).bin());
    assertEquals(own, Programs.find("Linux", Map.of("PATH", own.toString()), directory).bin());
    var both = Map.of("PATH", own.toString(), Programs.VARIABLE, old.toString());
    assertEquals(old, Programs.find("Linux", both, directory).bin());
  }

  private Path install(String where, String... programs) throws IOException {
    Path bin = Files.createDirectories(directory.resolve(where));
    for (String each : programs) {
      assertTrue(Files.createFile(bin.resolve(each)).toFile().setExecutable(true));
    }
    return bin;
  }

  private void assertRefused(String words, String system, Map<String, String> environment) {
    String why =
        assertThrows(
                IllegalStateException.class, () -> Programs.find(system, environment, directory))
            .getMessage();
    assertTrue(why.contains(words), why);
  }
}
