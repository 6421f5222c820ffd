package dev.dcore.kernel.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.log.LogIdentity;
import dev.dcore.kernel.wire.Golden;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// Checks that the log's file format stays compatible with all earlier versions, and that every
/// single-bit flip is detected.
final class LogBytesTest {
  private static final LogIdentity IDENTITY =
      new LogIdentity(0x0102030405060708L, 0x1112131415161718L, "blue");
  private static final SegmentHeader HEADER =
      new SegmentHeader(
          IDENTITY, 7, 1_001, 500, 1_000, 1_005, 5, 0x2a2b2c2d, 4_096, 65_536, 6, true);
  private final CRC32C crc = new CRC32C();

  @Test
  void segmentHeaderIsPinnedAndRoundTrips() throws IOException {
    byte[] bytes = header();

    Golden.check("log-segment-header", bytes);

    assertEquals(HEADER, SegmentHeader.decode(bytes));
    assertEquals(HEADER, SegmentHeader.decode(Golden.read("log-segment-header-of-version-1")));
    assertEquals(HEADER, SegmentHeader.decode(Golden.read("log-segment-header-of-version-2")));
  }

  @Test
  void singleStreamBatchIsPinnedAndRoundTrips() throws IOException {
    byte[] bytes = batchOfOneStream();
    ByteBuffer batch = ByteBuffer.wrap(bytes);

    Golden.check("log-batch-of-one-stream", bytes);

    RecordRuns runs = new RecordRuns();
    BatchHeader header = Invariant.present(BatchHeader.decode(batch, 0, crc), "it is intact");
    assertTrue(header.bodyIntact(batch, 0, crc, runs));
    assertEquals(2, runs.records());
    assertEquals(1, runs.count());
    assertEquals(3, runs.stream(0));
    assertEquals(17, runs.first(0));
    assertEquals(18, runs.last(0));
    assertEquals(BatchHeader.BYTES, runs.position(0));
  }

  @Test
  void batchIsPinnedAndRoundTrips() throws IOException {
    byte[] bytes = batch();
    ByteBuffer batch = ByteBuffer.wrap(bytes);

    Golden.check("log-batch", bytes);

    assertIsBatch(batch);
    assertIsBatch(ByteBuffer.wrap(Golden.read("log-batch-of-version-2")));
  }

  private void assertIsBatch(ByteBuffer batch) {
    BatchHeader header = Invariant.present(BatchHeader.decode(batch, 0, crc), "it is intact");
    assertEquals(3, header.records());
    assertEquals(1_001, header.firstSequence());
    assertEquals(1_003, header.lastSequence());
    assertEquals(1_000, header.durableThrough());
    assertEquals(0x2a2b2c2d, header.previous());
    assertEquals(batch.capacity(), header.bytes());
    RecordRuns runs = new RecordRuns();
    assertTrue(header.bodyIntact(batch, 0, crc, runs));
    assertEquals(3, runs.count());
  }

  @Test
  void sealIsPinnedAndRoundTrips() throws IOException {
    byte[] bytes = seal();

    Golden.check("log-seal", bytes);

    BatchHeader header =
        Invariant.present(BatchHeader.decode(ByteBuffer.wrap(bytes), 0, crc), "it is intact");
    assertEquals(0, header.records());
    assertEquals(9, header.nextOrdinal());
  }

  @Test
  void newerHeaderIsDistinguishedFromCorruption() {
    byte[] bytes = header();
    ByteBuffer.wrap(bytes).putInt(4, 4);
    assertFalse(SegmentHeader.newer(bytes), "its checksum is of other bytes");
    crc.update(bytes, 0, 8);
    crc.update(bytes, 12, bytes.length - 12);
    ByteBuffer.wrap(bytes).putInt(8, (int) crc.getValue());

    assertTrue(SegmentHeader.newer(bytes));
    assertNull(SegmentHeader.decode(bytes));
  }

  @Test
  void flipOfAnyBitOfHeaderIsNoticed() {
    byte[] bytes = header();
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      bytes[bit / 8] ^= (byte) (1 << (bit % 8));
      assertNull(SegmentHeader.decode(bytes), "bit " + bit);
      bytes[bit / 8] ^= (byte) (1 << (bit % 8));
    }
  }

  @Test
  void flipOfAnyBitOfBatchIsNoticed() {
    assertFlipsAreNoticed(batch());
    assertFlipsAreNoticed(batchOfOneStream());
    assertFlipsAreNoticed(seal());
  }

  private void assertFlipsAreNoticed(byte[] bytes) {
    ByteBuffer batch = ByteBuffer.wrap(bytes);
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      bytes[bit / 8] ^= (byte) (1 << (bit % 8));
      BatchHeader header = BatchHeader.decode(batch, 0, crc);
      assertFalse(
          header != null && header.bodyIntact(batch, 0, crc, new RecordRuns()), "bit " + bit);
      bytes[bit / 8] ^= (byte) (1 << (bit % 8));
    }
  }

  /// Uses records with all-zero payloads, at every aligned offset in a sector.
  @Test
  void tornWriteIsDistinguishedFromCorruption() {
    for (int offset = 512; offset < 1_024; offset += 8) {
      byte[] bytes = batchOfZeros(offset);
      for (int kept = 0; kept <= bytes.length - 8; kept++) {
        assertTrue(neverWhole(Arrays.copyOf(Arrays.copyOf(bytes, kept), bytes.length), offset));
      }
      for (int from = 0; from < bytes.length; ) {
        int to = Math.min(bytes.length, (offset + from) / 512 * 512 + 512 - offset);
        byte[] lost = bytes.clone();
        Arrays.fill(lost, from, to, (byte) 0);
        assertTrue(neverWhole(lost, offset), "sector lost from byte " + from + " on, at " + offset);
        from = to;
      }
      for (int bit = offset % 7; bit < 8 * bytes.length; bit += 7) {
        byte[] flipped = bytes.clone();
        flipped[bit / 8] ^= (byte) (1 << (bit % 8));
        assertFalse(neverWhole(flipped, offset), "bit " + bit + " flipped, at " + offset);
      }
    }
  }

  private boolean neverWhole(byte[] bytes, int offset) {
    ByteBuffer batch = ByteBuffer.wrap(bytes);
    BatchHeader header = BatchHeader.decode(batch, 0, crc);
    if (header == null) {
      BatchHeader.Expected expected =
          new BatchHeader.Expected(IDENTITY.tag(), 1, offset, 1, 0, bytes.length);
      return BatchHeader.headerTear(batch, 0, bytes.length, expected) == BatchHeader.Tear.CERTAIN;
    }
    assertFalse(header.bodyIntact(batch, 0, crc, new RecordRuns()));
    return header.bodyTear(batch, 0) == BatchHeader.Tear.CERTAIN;
  }

  private byte[] batchOfZeros(int offset) {
    byte[] bytes = new byte[BatchHeader.BYTES + 2 * (16 + 600)];
    ByteBuffer batch = ByteBuffer.wrap(bytes).position(BatchHeader.BYTES);
    RecordFormat.write(batch, 0, RecordKind.DATA, 1, new byte[600], 0, 600);
    RecordFormat.write(batch, 0, RecordKind.DATA, 2, new byte[600], 0, 600);
    BatchHeader.encode(batch, crc, IDENTITY.tag(), 1, offset, 2, 1, 0, 0, 1);
    return bytes;
  }

  private static byte[] header() {
    ByteBuffer bytes = ByteBuffer.allocate(SegmentHeader.BYTES);
    HEADER.encode(bytes);
    return bytes.array();
  }

  private static byte[] seal() {
    Segment last = new Segment("", HEADER, HEADER.capacity());
    return Seal.of(last, 9, ByteBuffer::allocate).bytes().array();
  }

  private byte[] batchOfOneStream() {
    byte[] hello = "hello".getBytes(StandardCharsets.UTF_8);
    byte[] bytes = new byte[BatchHeader.BYTES + 24 + 16];
    ByteBuffer batch = ByteBuffer.wrap(bytes).position(BatchHeader.BYTES);
    RecordRuns runs = new RecordRuns();
    runs.add(3, RecordKind.DATA, 17, batch.position());
    RecordFormat.write(batch, 3, RecordKind.DATA, 17, hello, 0, hello.length);
    runs.add(3, RecordKind.DATA, 18, batch.position());
    RecordFormat.write(batch, 3, RecordKind.DATA, 18, hello, 0, 0);
    BatchHeader.encode(
        batch, crc, IDENTITY.tag(), 7, 512, 2, 1_001, 1_000, 0x2a2b2c2d, runs.soleStream());
    return bytes;
  }

  private byte[] batch() {
    byte[] hello = "hello".getBytes(StandardCharsets.UTF_8);
    byte[] bytes = new byte[BatchHeader.BYTES + 24 + 16 + 16];
    ByteBuffer batch = ByteBuffer.wrap(bytes).position(BatchHeader.BYTES);
    RecordFormat.write(batch, 3, RecordKind.DATA, 17, hello, 0, hello.length);
    RecordFormat.write(batch, 0xfffe, RecordKind.DATA, 1, hello, 0, 0);
    RecordFormat.write(batch, 3, RecordKind.TRUNCATE_SUFFIX, 12, hello, 0, 0);
    BatchHeader.encode(batch, crc, IDENTITY.tag(), 7, 512, 3, 1_001, 1_000, 0x2a2b2c2d, 0);
    return bytes;
  }
}
