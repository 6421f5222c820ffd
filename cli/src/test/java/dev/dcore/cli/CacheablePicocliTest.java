package dev.dcore.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheablePicocliTest {
  @Test
  void everyClassOfTheCopyHasValidStackMaps(@TempDir Path lib) throws Exception {
    CacheablePicocli.main(new String[] {lib.toString()});

    try (FileSystem jar = FileSystems.newFileSystem(filesIn(lib).getFirst())) {
      List<Path> classes = filesIn(jar.getPath("picocli"));
      assertTrue(classes.contains(jar.getPath("picocli/CommandLine.class")));
      for (Path each : classes) {
        ClassModel copy = ClassFile.of().parse(each);
        assertEquals(ClassFile.JAVA_8_VERSION, copy.majorVersion(), each.toString());
        assertEquals(List.of(), ClassFile.of().verify(copy), each.toString());
      }
    }
  }

  private static List<Path> filesIn(Path directory) throws Exception {
    try (Stream<Path> files = Files.list(directory)) {
      return files.toList();
    }
  }
}
