package dev.dcore.sim.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.internal.backup.BackupContents;
import dev.dcore.kernel.applications.ApplicationSpec;
import dev.dcore.node.Application;
import dev.dcore.node.ApplicationContext;
import dev.dcore.node.ApplicationRun;
import dev.dcore.node.Group;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import dev.dcore.sim.chaos.FaultKind;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FileWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that a simulated file's name resolves to the simulated file, never to a real one.
final class RealFilesTest {
  interface Use {
    void of(Path simulated) throws IOException;
  }

  static List<Named<Use>> uses() {
    return List.of(
        Named.of("FileWriter", file -> new FileWriter(file.toString(), UTF_8).close()),
        Named.of("FileOutputStream", file -> new FileOutputStream(file.toString()).close()),
        Named.of("RandomAccessFile", file -> new RandomAccessFile(file.toString(), "rw").close()),
        Named.of("mkdirs", file -> IO.println(new File(file.toString()).mkdirs())),
        Named.of("toFile", file -> IO.println(file.toFile().createNewFile())),
        Named.of(
            "renameTo",
            file -> IO.println(File.createTempFile("new", null).renameTo(file.toFile()))),
        Named.of("Path.of", file -> Files.writeString(Path.of(file.toString()), "kept")),
        Named.of(
            "FileChannel",
            file -> FileChannel.open(Path.of(file.toString()), CREATE, WRITE).close()));
  }

  @ParameterizedTest
  @MethodSource("uses")
  void theNameOfATemporaryFileMeansTheSimulatedOne(Use use) {
    List<String> names = new ArrayList<>();

    Runs.calmly(
        () -> {
          Path file = Files.createTempDirectory("shop").resolve("orders");
          use.of(file);
          assertTrue(Files.exists(file));
          names.add(file.getParent().toString());
        });

    assertFalse(Files.exists(Path.of(names.getFirst())));
  }

  @Test
  void dataDirectoryIsSimulatedAndTheFileBesideItIsReal(@TempDir Path real) throws IOException {
    Path data = real.resolve("data");
    File beside = Files.writeString(real.resolve("data.txt"), "real").toFile();

    Runs.calmly(
        () -> {
          try (var _ = Node.builder().name("n1").dataDirectory(data).start();
              InputStream in = new FileInputStream(beside)) {
            assertEquals("real", new String(in.readAllBytes(), UTF_8));
            assertEquals("real", Files.readString(beside.toPath()));
            assertTrue(data.resolve("orders").toFile().mkdirs());
          }
        });

    assertFalse(Files.exists(data));
  }

  @Test
  void theProductsOfflineBackupUsesSimulatedFiles() {
    Runs.calmly(
        () -> {
          Path data = Files.createTempDirectory("n1");
          try (Node node = Node.builder().name("n1").dataDirectory(data).expect(1).start()) {
            node.keyValues().put("greeting", "hello");
          }
          Path backup = Files.createTempDirectory("backups").resolve("first");
          var _ = Group.backupOffline(data, backup);
          assertTrue(BackupContents.read(backup).store().whole().keys() > 0);
        });
  }

  /// Repeatedly overwrites a file in place. Records I/O errors and the file's state after a
  /// restart.
  private record Saver(Set<String> seen) implements Application {
    @Override
    public ApplicationSpec spec() {
      return ApplicationSpec.of("saver");
    }

    @Override
    public ApplicationRun start(ApplicationContext context) {
      Path file = context.node().dataDirectory().resolve("saved");
      context.thread(
          () -> {
            seen.add(Files.exists(file) && Files.size(file) == 0 ? "empty" : "whole");
            while (true) {
              try (FileChannel out = FileChannel.open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
                out.write(UTF_8.encode("state"));
                out.force(true);
              } catch (IOException e) {
                seen.add("error");
              }
              Thread.sleep(200);
            }
          });
      return () -> {};
    }
  }

  private static void assertSeen(String wanted, FaultKind kind) {
    Set<String> seen = new TreeSet<>();
    for (long seed = 1; seed <= 12 && !seen.contains(wanted); seed++) {
      Simulated.Outcome end =
          Simulated.attempt(
              Runs.heavy(seed, kind),
              () -> {
                var _ = LocalCluster.start(1, node -> node.application(new Saver(seen)));
                Thread.sleep(20_000);
                Simulated.heal();
                Thread.sleep(1_000);
              });
      assertEquals("", end.why(), end::details);
    }
    assertTrue(seen.contains(wanted), seen::toString);
  }

  @Test
  void faultsStrikeInsideAnApplicationsSave() {
    assertSeen("empty", FaultKind.CRASH);
    assertSeen("error", FaultKind.DISK_FAILURES);
  }
}
