package dev.dcore.io.internal.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.dcore.kernel.persistence.log.LogRecord;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Soak;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks the logs of real processes after kills, failed syncs and a full disk.
@Tag("real-time")
@Tag("soak")
final class LogProcessesTest {
  private static final int KILLS = Soak.size("dcore.log.kills", 4, 100);

  @TempDir private Path directory;

  /// The output of one writer process.
  ///
  /// @param found the last sequence recovered on opening the log, or -1 if the process died earlier
  private record Said(long found, long acknowledged) {}

  @Test
  void acknowledgedRecordsSurviveAKill() throws Exception {
    long acknowledged = 0;
    int opened = 0;
    for (int kill = 1; kill <= KILLS; kill++) {
      // The kill comes anywhere between startup and the 200th record.
      Said said = run(List.of(), kill % 10 == 2 ? -1 : kill * 37 % 200);
      assertTrue(
          said.found() < 0 || said.found() >= acknowledged,
          "found " + said.found() + ", acknowledged " + acknowledged + ", kill " + kill);
      opened += said.found() < 0 ? 0 : 1;
      acknowledged = Math.max(acknowledged, said.acknowledged());
    }
    assertTrue(opened > KILLS / 2, "opened " + opened + " times");
    assertWhole(acknowledged);
  }

  @Test
  @Needs("fiu-run")
  void aFailedSyncStopsTheLogAndLosesNothing() throws Exception {
    long acknowledged = 0;
    for (int round = 0; round < 10; round++) {
      List<String> fiu =
          List.of(
              "fiu-run",
              "-x",
              "-c",
              "enable_random name=posix/io/sync/fdatasync,probability=0.02",
              "-c",
              "enable_random name=posix/io/sync/fsync,probability=0.02");
      acknowledged = Math.max(acknowledged, run(fiu, 100_000).acknowledged());
    }
    assertTrue(acknowledged > 0, "no sync worked");
    assertWhole(acknowledged);
  }

  @Test
  @Needs("linux")
  void fullDiskMakesItReadOnlyUntilThereIsSpaceAgain() throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "unshare -m true 2>/dev/null").start().waitFor() == 0,
        "only root can mount a small file system in a namespace of its own");
    String script = "mount -t tmpfs -o size=16m small \"$0\" && exec \"$@\" \"$0\"";
    List<String> command =
        new ArrayList<>(List.of("unshare", "-m", "sh", "-c", script, directory.toString()));
    command.addAll(java());
    command.add(FullDiskChild.class.getName());
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    // Makes the OS report errors in German, if the translations are installed.
    builder.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
    Process child = builder.start();
    String said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertEquals(0, child.waitFor(), said);
    assertTrue(said.contains("all there"), said);
  }

  /// Asserts that the log contains every record up to `acknowledged`, unchanged.
  private void assertWhole(long acknowledged) throws InterruptedException {
    List<LogRecord> records = LogReading.all(directory, LogWriterChild.CONFIG);
    assertTrue(records.size() >= acknowledged, records.size() + " of " + acknowledged);
    for (int i = 0; i < records.size(); i++) {
      assertEquals(i + 1, records.get(i).sequence());
      assertArrayEquals(LogWriterChild.payload(i + 1L), records.get(i).bytes());
    }
  }

  /// Runs a writer and kills it.
  ///
  /// @param acknowledgements how many acknowledgements to wait for; negative to kill immediately
  private Said run(List<String> under, int acknowledgements) throws IOException {
    List<String> command = new ArrayList<>(under);
    command.addAll(java());
    command.add(LogWriterChild.class.getName());
    command.add(directory.toString());
    Process child =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    long found = -1;
    long last = 0;
    try (DataInputStream said = new DataInputStream(child.getInputStream())) {
      if (acknowledgements < 0) {
        child.toHandle().destroyForcibly();
      }
      found = said.readLong();
      for (int i = 0; ; i++) {
        if (i == acknowledgements) {
          child.toHandle().destroyForcibly();
        }
        last = said.readLong();
      }
    } catch (EOFException ended) {
      return new Said(found, last);
    } finally {
      child.toHandle().destroyForcibly();
      child.onExit().join();
    }
  }

  private static List<String> java() {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "--enable-native-access=ALL-UNNAMED", // So that large batches take Fallocate's path.
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-Xshare:auto",
        "-Xmx64m",
        "-cp",
        System.getProperty("java.class.path"));
  }
}
