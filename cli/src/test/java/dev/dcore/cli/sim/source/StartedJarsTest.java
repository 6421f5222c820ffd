package dev.dcore.cli.sim.source;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.sim.campaign.seeds.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class StartedJarsTest {
  @TempDir private Path directory;

  @Test
  void theOriginCoversAStartedJarAndItsLibraries() throws Exception {
    build("App", "1");
    build("Library", "1");
    String text =
        "void main() { dev.dcore.sim.program.Simulated.machine(\"a\").startJar(\"%s\", \"/\"); }"
            .formatted(directory.resolve("App.jar"));
    Path source = Files.writeString(directory.resolve("Starts.java"), text);
    StartedJars jars = StartedJars.of(CompiledSource.of(source, List.of()));
    Origin base = Origin.parse("25:00000000");
    Origin first = jars.addTo(base);

    assertTrue(jars.callsStartJar());
    for (String each : List.of("App", "Library")) {
      build(each, "changed");
      assertNotEquals(first, jars.addTo(base), each);
      build(each, "1");
      assertEquals(first, jars.addTo(base), each);
    }
  }

  private void build(String name, String code) throws IOException {
    Path jar = directory.resolve(name + ".jar");
    Files.deleteIfExists(jar);
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(jar))) {
      zip.putNextEntry(new ZipEntry("META-INF/MANIFEST.MF"));
      zip.write("Main-Class: App\nClass-Path: Library.jar\n".getBytes(UTF_8));
      zip.putNextEntry(new ZipEntry(name + ".class"));
      zip.write(code.getBytes(UTF_8));
    }
  }
}
