package dev.dcore.node.internal.coordination.applications;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurablePortsTest {
  @TempDir private Path directory;

  @Test
  void anApplicationGetsItsPortAgainAndNotThatOfAnother() throws IOException {
    DurablePorts ports = new DurablePorts(directory.resolve("ports"));
    assertEquals(List.of(80, 81, 82), ports.candidates("a 80", 80, 3));
    ports.save("a 80", 81);
    ports.save("b 80", 80);
    assertEquals(List.of(81, 82), ports.candidates("a 80", 80, 3));
    assertEquals(List.of(82), ports.candidates("new 80", 80, 3));
  }

  @Test
  void aDamagedFileIsIgnored() throws IOException {
    Path file = Files.writeString(directory.resolve("ports"), "a 80 81\n\nb");
    assertEquals(List.of(80, 81), new DurablePorts(file).candidates("b 80", 80, 2));
  }
}
