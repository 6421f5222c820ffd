package dev.dcore.jackson;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compiles and runs a Kotlin program that checks its own classes. The compiler is available only
/// in the `soak` profile. [JacksonCodecTest] is the short form.
@Tag("soak")
@Tag("soak-only")
class KotlinTest {
  @TempDir Path scratch;

  @Test
  void dataClassesAndSealedClassesAreValues() throws Exception {
    String libraries = System.getProperty("java.class.path");
    String source = Path.of("src/test/resources/Values.kt").toAbsolutePath().toString();
    String classes = scratch.resolve("classes").toString();

    java(
        scratch,
        libraries,
        "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
        "-no-stdlib",
        "-jvm-target",
        "21",
        "-cp",
        libraries,
        "-d",
        classes,
        source);
    java(scratch, classes + File.pathSeparator + libraries, "ValuesKt");
  }

  static void java(Path scratch, String classPath, String... arguments) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath));
    command.addAll(List.of(arguments));
    Path log = scratch.resolve("log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertEquals(0, process.waitFor(), Files.readString(log));
    } finally {
      process.destroyForcibly();
    }
  }
}
