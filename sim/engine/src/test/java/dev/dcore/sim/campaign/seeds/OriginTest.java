package dev.dcore.sim.campaign.seeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OriginTest {
  @Test
  void onlyWhatALoaderWouldFindCounts(@TempDir Path directory) throws IOException {
    Path jar = directory.resolve("a.jar");
    try (FileSystem zip = FileSystems.newFileSystem(jar, Map.of("create", "true"))) {
      Files.writeString(zip.getPath("A.class"), "one");
      Files.writeString(zip.getPath("pom.properties"), "# built on Monday");
    }
    Origin packed = Origin.of(List.of(jar));

    Files.writeString(directory.resolve("A.class"), "one");
    assertEquals(packed, Origin.of(List.of(directory)));

    Files.writeString(directory.resolve("A.class"), "two");
    assertEquals(packed, Origin.of(List.of(jar, directory)));
    assertNotEquals(packed, Origin.of(List.of(directory, jar)));
  }
}
