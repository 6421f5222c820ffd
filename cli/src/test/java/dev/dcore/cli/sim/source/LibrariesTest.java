package dev.dcore.cli.sim.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class LibrariesTest {
  @Test
  void compilationsShareOneDirectoryToDeleteAtExit() throws IOException {
    Path system = Path.of(System.getProperty("java.io.tmpdir"));
    Path first = system.relativize(Libraries.temporaryDirectory());
    Path second = system.relativize(Libraries.temporaryDirectory());

    assertNotEquals(first, second);
    assertEquals(first.getName(0), second.getName(0));
  }
}
