package dev.dcore.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.bench.process.Dcore;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the C program does the work that it reports.
@Tag("real-time")
@Needs({"gcc", "libc6-dev"})
class FloorTest {
  @TempDir private Path directory;

  @Test
  void aMajorityHasEveryAcknowledgedRecord() throws Exception {
    try (Floor floor = new Floor(new Dcore(Path.of(".."), "java", "", directory), 16)) {
      // A turn without time sends one window of records.
      long operations =
          floor.run(Duration.ZERO).operations() + floor.run(Duration.ZERO).operations();

      assertEquals(32, operations);
      assertEquals(32, records("n0.log"));
      assertTrue(records("n1.log") == 32 || records("n2.log") == 32);
      assertEquals(4, floor.pids().size());
    }
  }

  private long records(String log) throws IOException {
    byte[] bytes = Files.readAllBytes(directory.resolve(log));
    return IntStream.range(0, bytes.length).filter(i -> bytes[i] != 0).count()
        / KvRecords.VALUE_BYTES;
  }
}
