package dev.dcore.checks.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.testbed.maven.OutsideProject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the workload in `checks/src/test/resources/kafka`. Loading Kafka costs more than a seed, so
/// the tests share one JVM. `-Ddcore.kafka.seeds=N` sets how many seeds must pass.
@Tag("slow")
@Tag("soak")
@Tag("soak-only")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KafkaIT {
  private static final List<String> LIBRARIES =
      List.of("org.apache.kafka:kafka_2.13:4.4.0", "org.slf4j:slf4j-simple:1.7.36");
  private static final int SEEDS = Integer.getInteger("dcore.kafka.seeds", 5);
  private static final int SEARCH_SEEDS_MAX = 30;
  private static final String LOST = "acknowledged messages are lost";

  private static final List<Process> JVMS = new ArrayList<>();

  @TempDir private static Path scratch;

  @BeforeAll
  static void compileAndStart() throws Exception {
    OutsideProject.in(scratch).fetch(LIBRARIES, scratch.resolve("lib"));
    Path sources = OutsideProject.checkout().resolve("checks/src/test/resources/kafka");
    Process compiler =
        tool("javac", "-d", "classes", sources + "/KafkaTest.java", sources + "/KafkaRuns.java");
    assertEquals(0, compiler.waitFor());
    JVMS.add(startJvm());
  }

  @AfterAll
  static void stop() {
    JVMS.forEach(Process::destroyForcibly);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1 unsynced PARTITION", "all unsynced POWER_LOSS_OF_ALL"})
  void aLostMessageIsFound(String setup) throws IOException {
    String result = "";
    for (int seed = 1; seed <= SEARCH_SEEDS_MAX && !result.contains(LOST); seed++) {
      result = run(JVMS.getFirst(), setup, seed);
    }

    assertTrue(result.contains(LOST), result);
  }

  @ParameterizedTest
  @CsvSource({
    "'all unsynced CRASH,PARTITION', CRASH PARTITION",
    "all synced POWER_LOSS_OF_ALL, POWER_LOSS_OF_ALL",
    "all synced ALL, ''"
  })
  void noMessageIsLost(String setup, String struck) throws IOException {
    StringBuilder results = new StringBuilder();
    for (int seed = 1; seed <= SEEDS; seed++) {
      String result = run(JVMS.getFirst(), setup, seed);
      assertTrue(result.contains("| passes |"), result);
      results.append(result);
    }
    for (String kind : struck.split(" ", -1)) {
      assertTrue(
          results.toString().matches(".*" + kind + "=[1-9].*"),
          () -> "a fault had no effect: " + results);
    }
  }

  /// The second JVM's first run is on fresh classes, and the first JVM's last one on reused ones.
  @Test
  void seedsRepeatInASecondJvm() throws IOException {
    String setup = "all synced ALL";
    String one = run(JVMS.getFirst(), setup, 1);
    String two = run(JVMS.getFirst(), setup, 2);
    JVMS.add(startJvm());

    assertEquals(two, run(JVMS.getLast(), setup, 2));
    assertEquals(one, run(JVMS.getLast(), setup, 1));
  }

  private static String run(Process jvm, String setup, int seed) throws IOException {
    jvm.outputWriter().append(setup + " " + seed + "\n").flush();
    String result = jvm.inputReader().readLine();
    assertNotNull(result, "the JVM has ended");
    IO.println(result);
    return result;
  }

  private static Process startJvm() throws IOException {
    return tool(
        "java",
        "-ea",
        "-Xms1500m",
        "-Xmx4g",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:ReservedCodeCacheSize=1g",
        "-XX:+EnableDynamicAgentLoading",
        "-Djdk.attach.allowAttachSelf=true",
        "KafkaRuns");
  }

  /// Starts a program of the JDK, with the workload, Kafka and the simulator on its class path.
  private static Process tool(String name, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", name).toString());
    command.add("-cp");
    command.add("classes:lib/*:" + OutsideProject.checkout().resolve("cli/target/lib/*"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .directory(scratch.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
