package dev.dcore.kernel.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that a torn write is distinguished from corruption at every position in a sector.
@Tag("slow")
final class TornWriteTest {
  private static final int SECTOR = 512;
  private static final int BATCH_BYTES_MAX = 1 << 20;
  private static final long LOG = 0x5783fbfa725b34f1L;

  /// Bytes that were written at `expected.offset()`, of which the first `length` are under test.
  private record Write(BatchHeader.Expected expected, byte[] bytes, int length) {
    int sectorEnd(int at) {
      return Math.min(bytes.length, at + SECTOR - (expected.offset() + at) % SECTOR);
    }

    Supplier<String> at(int position) {
      return () -> "byte " + position + " of " + length + ", " + expected;
    }
  }

  private final CRC32C crc = new CRC32C();
  private final List<Write> writes = new ArrayList<>();

  TornWriteTest() {
    for (int offset = SECTOR; offset < 2 * SECTOR; offset += 8) {
      // Some header fields are zero in a log's first batch and in a batch of several streams.
      writes.add(batch(expected(1, offset, 1, 0), 0, 0));
      writes.add(batch(expected(3, offset, 836, 0xcb7aaf99), 835, 3));
      writes.add(markBeforeBatch(expected(3, offset, 836, 0xcb7aaf99)));
    }
  }

  /// The exception is a write that lacks only one bit, which looks the same as a bit flip.
  @Test
  void writeThatStopsAtAnyByteIsTorn() {
    for (Write write : writes) {
      for (int kept = 0; kept < write.length; kept++) {
        assertTorn(write, kept, write.bytes.length);
      }
    }
  }

  @Test
  void sectorThatStopsAtAnyByteIsTorn() {
    for (Write write : writes) {
      for (int kept = 0; kept < write.length; kept++) {
        assertTorn(write, kept, write.sectorEnd(kept));
      }
    }
  }

  @Test
  void flippedBitIsDamage() {
    for (Write write : writes) {
      for (int at = 0; at < write.length; at++) {
        boolean nearEnd = at < BatchHeader.BYTES || at >= write.sectorEnd(at) - 8;
        for (int bit = nearEnd ? 0 : at % 8; bit < 8; bit += nearEnd ? 1 : 8) {
          assertFalse(torn(write, changed(write, at, 1 << bit)), write.at(at));
        }
      }
    }
  }

  @Test
  void byteChangedToNonZeroIsDamage() {
    for (Write write : writes) {
      for (int at = 0; at < write.length; at++) {
        byte[] found = changed(write, at, write.bytes[at] == 0x5a ? 0x3c : 0x5a);
        assertFalse(torn(write, found), write.at(at));
      }
    }
  }

  @Test
  void garbageInAHeaderIsDamage() {
    SplittableRandom random = new SplittableRandom(1);
    for (Write write : writes) {
      for (int from = 0; from < BatchHeader.BYTES; from++) {
        byte[] found = changed(write, from, write.bytes[from] == 0x5a ? 0x3c : 0x5a);
        for (int at = from + 1; at < Math.min(from + 16, write.length); at++) {
          found[at] = (byte) random.nextInt(1, 256);
          assertFalse(torn(write, found), write.at(from));
        }
      }
    }
  }

  /// A mark has zeros in the same places as a torn header, but an acknowledged batch may follow it.
  @Test
  void markThatSeemsToHaveRecordsIsDamage() {
    for (Write write : writes) {
      if (write.length == BatchHeader.BYTES) {
        assertFalse(torn(write, changed(write, 15, 48)), write.at(15));
        assertFalse(torn(write, changed(write, 39, 3)), write.at(39));
      }
    }
  }

  @Test
  void zeroAtTheEndOfASectorDoesNotExcuseOtherDamage() {
    for (Write write : writes) {
      if (write.length > BatchHeader.BYTES) {
        byte[] found = changed(write, BatchHeader.BYTES, 0x5a);
        found[write.length - 1] = 0;
        assertFalse(torn(write, found), write.at(write.length - 1));
      }
    }
  }

  private void assertTorn(Write write, int from, int to) {
    int lostBits = 0;
    for (int i = from; i < Math.min(to, write.length); i++) {
      lostBits += Integer.bitCount(write.bytes[i] & 0xff);
    }
    byte[] found = write.bytes.clone();
    Arrays.fill(found, from, to, (byte) 0);
    if (lostBits > 1) {
      assertTrue(torn(write, found), write.at(from));
    } else if (lostBits == 1) {
      assertNotEquals(BatchHeader.Tear.EXCLUDED, tear(write, found), write.at(from));
    }
  }

  private static BatchHeader.Expected expected(long ordinal, int offset, long first, int previous) {
    return new BatchHeader.Expected(LOG, ordinal, offset, first, previous, BATCH_BYTES_MAX);
  }

  private static byte[] changed(Write write, int at, int bits) {
    byte[] found = write.bytes.clone();
    found[at] ^= (byte) bits;
    return found;
  }

  private boolean torn(Write write, byte[] found) {
    return tear(write, found) == BatchHeader.Tear.CERTAIN;
  }

  private BatchHeader.Tear tear(Write write, byte[] found) {
    ByteBuffer batch = ByteBuffer.wrap(found.clone());
    BatchHeader header = BatchHeader.decode(batch, 0, crc);
    if (header == null) {
      return BatchHeader.headerTear(batch, 0, found.length, write.expected);
    }
    assertFalse(header.bodyIntact(batch, 0, crc, new RecordRuns()));
    BatchHeader.Tear tear = header.bodyTear(batch, 0);
    assertEquals(ByteBuffer.wrap(found), batch, "the buffer is as it was");
    return tear;
  }

  /// Builds a batch with all-zero payloads, which are the hardest to tell from unwritten space.
  private Write batch(BatchHeader.Expected at, long durableThrough, int run) {
    byte[] bytes = new byte[BatchHeader.BYTES + 2 * (16 + 280)];
    ByteBuffer batch = ByteBuffer.wrap(bytes).position(BatchHeader.BYTES);
    RecordFormat.write(batch, 0, RecordKind.DATA, 1, new byte[280], 0, 280);
    RecordFormat.write(batch, 0, RecordKind.DATA, 2, new byte[280], 0, 280);
    seal(batch, at, 2, durableThrough, run);
    return new Write(at, bytes, bytes.length);
  }

  /// A mark is not synced before the next batch, so the batch may survive while the mark is lost.
  private Write markBeforeBatch(BatchHeader.Expected at) {
    ByteBuffer mark = ByteBuffer.allocate(BatchHeader.BYTES);
    long synced = at.firstSequence() - 1;
    seal(mark, at, 0, synced, 0);
    int offset = at.offset() + BatchHeader.BYTES;
    BatchHeader.Expected next = expected(at.ordinal(), offset, at.firstSequence(), at.previous());
    byte[] batch = batch(next, synced, 1).bytes;
    ByteBuffer both = ByteBuffer.allocate(BatchHeader.BYTES + batch.length);
    return new Write(at, both.put(mark.array()).put(batch).array(), BatchHeader.BYTES);
  }

  private void seal(ByteBuffer batch, BatchHeader.Expected at, int records, long synced, int run) {
    long first = at.firstSequence();
    BatchHeader.encode(
        batch, crc, LOG, at.ordinal(), at.offset(), records, first, synced, at.previous(), run);
  }
}
