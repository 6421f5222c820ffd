package dev.dcore.sim.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.kernel.testing.Soak;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that a run depends only on its seed, not on the JVM's identity hash codes, hash table
/// order, timing, JIT compiler, processor count, heap size or regional settings.
@Tag("slow")
@Tag("soak")
final class SecondJvmTest {
  private static final int SEEDS = 2;

  /// JVM options that imitate different hosts. Only soak runs use more than the first.
  private static final List<List<String>> HOSTS =
      List.of(
          host(16, "700m", "tr", "Asia/Kathmandu", "ISO-8859-9"),
          host(1, "1g", "de", "America/St_Johns", "US-ASCII"),
          host(2, "3g", "ja", "Pacific/Auckland", "UTF-8"));

  private static List<String> host(
      int processors, String heap, String language, String zone, String charset) {
    return List.of(
        "-XX:ActiveProcessorCount=" + processors,
        "-Xmx" + heap,
        "-Duser.name=user-" + language,
        "-Duser.language=" + language,
        "-Duser.timezone=" + zone,
        "-Dfile.encoding=" + charset,
        "-Dstdout.encoding=" + charset);
  }

  @Test
  void anotherJvmProducesTheSameRun() throws IOException, InterruptedException {
    for (List<String> host : Soak.ON ? HOSTS : HOSTS.subList(0, 1)) {
      compareWith(host);
    }
  }

  private static void compareWith(List<String> host) throws IOException, InterruptedException {
    List<Long> seeds = ParallelSeeds.chosen(1, SEEDS);
    System.out.println("seeds in two JVMs: " + seeds + ", the second with " + host);
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=" + (Soak.ON ? 1 : 4), // Only one of the two JVMs has C2.
                "-XX:CICompilerCount=2",
                "-XX:+UseSerialGC",
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:hashCode=2",
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf=true",
                "-Ddcore.soak=" + Soak.ON,
                "-cp",
                System.getProperty("java.class.path"),
                SecondJvm.class.getName()));
    command.addAll(1, host);
    seeds.forEach(seed -> command.add(seed.toString()));
    Process second =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();

    List<String> here = seeds.stream().flatMap(seed -> SecondJvm.lines(seed).stream()).toList();

    String there = new String(second.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, second.waitFor());
    assertEquals(here, there.lines().toList(), "-Ddcore.seed=N runs one seed again");
  }
}
