package dev.dcore.kernel.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Checks that the runs read from a batch match the records written to it.
final class RecordRunsTest {
  private static final byte[] PAYLOAD = new byte[40];

  private final ByteBuffer batch = ByteBuffer.allocate(1_024);
  private final RecordRuns put = new RecordRuns();
  private final RecordRuns read = new RecordRuns();

  @Test
  void recordsOfOneStreamAreOneRunWhateverTheirLengths() {
    put(3, RecordKind.DATA, 7, 16);
    put(3, RecordKind.DATA, 8, 16);
    put(3, RecordKind.DATA, 9, 0);
    put(4, RecordKind.DATA, 1, 0);
    put(3, RecordKind.DATA, 10, 33);

    assertTrue(read.read(batch, 0, batch.position()));

    assertEquals(List.of("3 DATA 7-9 at 0", "4 DATA 1-1 at 80", "3 DATA 10-10 at 96"), words(read));
    assertEquals(words(put), words(read));
    assertEquals(5, read.records());
  }

  @Test
  void soleStreamRequiresConsecutiveRecordsOfOneStream() {
    assertEquals(0, put.soleStream());
    put(3, RecordKind.DATA, 7, 16);
    put(3, RecordKind.DATA, 8, 0);
    assertEquals(4, put.soleStream());
    put(3, RecordKind.DATA, 10, 0);
    assertEquals(0, put.soleStream());
  }

  @Test
  void identicalTruncationsAreSeparateRuns() {
    put(3, RecordKind.TRUNCATE_SUFFIX, 9, 0);
    put(3, RecordKind.TRUNCATE_SUFFIX, 5, 0);

    assertTrue(read.read(batch, 0, batch.position()));

    assertEquals(List.of("3 TRUNCATE_SUFFIX 9-9 at 0", "3 TRUNCATE_SUFFIX 5-5 at 16"), words(read));
    assertEquals(words(put), words(read));
  }

  @Test
  void recordThatOverrunsItsBatchIsRejected() {
    put(3, RecordKind.DATA, 7, 16);
    put(3, RecordKind.DATA, 8, 16);

    for (int bytes = 8; bytes < batch.position(); bytes += 8) {
      assertEquals(bytes == 32, read.read(batch, 0, bytes), bytes + " bytes");
    }
    batch.putInt(32, -1);
    assertFalse(read.read(batch, 0, batch.position()));
  }

  @Test
  void nothingIsReadPastTheEndOfTheBuffer() {
    put(3, RecordKind.DATA, 7, 0);
    ByteBuffer exact = ByteBuffer.allocate(RecordFormat.HEADER_BYTES + 8);
    exact.put(0, batch, 0, RecordFormat.HEADER_BYTES).put(RecordFormat.HEADER_BYTES, batch, 0, 8);

    assertFalse(read.read(exact, 0, exact.capacity()));
  }

  private void put(int stream, RecordKind kind, long index, int length) {
    put.add(stream, kind, index, batch.position());
    RecordFormat.write(batch, stream, kind, index, PAYLOAD, 0, length);
  }

  private static List<String> words(RecordRuns runs) {
    List<String> words = new ArrayList<>();
    for (int run = 0; run < runs.count(); run++) {
      for (RecordKind kind : RecordKind.values()) {
        if (runs.is(run, kind)) {
          String indexes = runs.first(run) + "-" + runs.last(run);
          words.add(runs.stream(run) + " " + kind + " " + indexes + " at " + runs.position(run));
        }
      }
    }
    return words;
  }
}
