package dev.dcore.jackson;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compiles and runs a program that checks its own Lombok classes. Only the profile `soak` has
/// Lombok. [ChangedClassesTest] is the short form.
@Tag("soak")
@Tag("soak-only")
class LombokTest {
  @Test
  void anAddedFieldKeepsItsInitialValue(@TempDir Path scratch) throws Exception {
    String libraries = System.getProperty("java.class.path");
    Path source =
        Files.copy(Path.of("src/test/resources/Beans.java.txt"), scratch.resolve("Beans.java"));
    Files.writeString(scratch.resolve("lombok.config"), "lombok.jacksonized.jacksonVersion += 3\n");

    KotlinTest.java(
        scratch,
        libraries,
        "com.sun.tools.javac.Main",
        "-parameters",
        "-proc:full",
        source.toString());
    KotlinTest.java(scratch, scratch + File.pathSeparator + libraries, "Beans");
  }
}
