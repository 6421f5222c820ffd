package dev.dcore.io.internal.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.kernel.internal.storage.checkpoint.ChunkFormat;
import dev.dcore.kernel.testing.Soak;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// `format-2.bin` is a backup of an agent with certificates. Every later release must read it.
class BackupFormatTest {
  private static final int HEADER_BYTES = 28;
  private static final int FRAME_BYTES = 16;

  @Test
  void aRecordedBackupIsRead() throws Exception {
    BackupContents contents = read(recorded());

    assertEquals(BackupFormat.COMPLETE, contents.version());
    assertTrue(contents.taken().orElseThrow().isAfter(Instant.parse("2026-01-01T00:00:00Z")));
    assertEquals(1, contents.store().whole().keys());
    assertEquals(1, contents.dataTypes().objects());
    assertEquals(1, contents.dataTypes().entries());
    assertEquals(List.of(1, 1), List.of(contents.grants(), contents.revocations()));
    assertEquals(List.of(), contents.lacks());
  }

  @Test
  void anyCorruptByteOrTruncationIsDetected() throws Exception {
    byte[] whole = recorded();
    for (int at = 0; at < whole.length; at++) {
      byte[] damaged = whole.clone();
      damaged[at] ^= 0x40;
      assertThrows(IOException.class, () -> read(damaged), "byte " + at);
      byte[] cut = Arrays.copyOf(whole, at);
      assertThrows(IOException.class, () -> read(cut), "cut at " + at);
    }
    assertThrows(IOException.class, () -> read(Arrays.copyOf(whole, whole.length + 1)));
  }

  @Test
  void aNewerFormatIsRefusedWithItsVersion() throws Exception {
    ByteBuffer later = ByteBuffer.wrap(recorded()).putInt(4, 3);
    later.putInt(24, ChunkFormat.checksum(0, 0, later.slice(0, 24)));

    IOException refused = assertThrows(IOException.class, () -> read(later.array()));

    assertEquals("the backup has format 3, which needs a later release", refused.getMessage());
  }

  /// Recomputes the checksum after each mutation, so that the corrupt data reaches the decoders.
  @Test
  @Tag("soak")
  void anyContentIsReadOrRefusedInOneSentence() throws Exception {
    byte[] whole = recorded();
    List<Integer> chunks = chunks(ByteBuffer.wrap(whole));
    int refused = 0;
    int seeds = Soak.size("dcore.backup.seeds", 2_000, 200_000);
    for (int seed = 0; seed < seeds; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      ByteBuffer file = ByteBuffer.wrap(whole.clone());
      int index = random.nextInt(chunks.size());
      int at = chunks.get(index);
      ByteBuffer body = file.slice(at + FRAME_BYTES, file.getInt(at));
      for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
        body.put(random.nextInt(body.limit()), (byte) random.nextInt(256));
      }
      file.putInt(at + 8, ChunkFormat.checksum(index + 1L, file.getInt(at + 4), body));
      try {
        BackupContents contents = read(file.array());
        assertTrue(contents.grants() + contents.revocations() >= 0);
      } catch (IOException _) {
        refused++;
      } catch (RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertTrue(refused > 0 && refused < seeds, refused + " were refused");
  }

  /// Returns the offsets of the chunks.
  private static List<Integer> chunks(ByteBuffer file) {
    List<Integer> chunks = new ArrayList<>();
    for (int at = HEADER_BYTES; at < file.limit(); at += FRAME_BYTES + file.getInt(at)) {
      if (file.getInt(at) > 0) {
        chunks.add(at);
      }
    }
    return chunks;
  }

  private static byte[] recorded() throws IOException {
    try (InputStream in = BackupFormatTest.class.getResourceAsStream("format-2.bin")) {
      return in.readAllBytes();
    }
  }

  private static BackupContents read(byte[] bytes) throws IOException {
    return BackupContents.read(new ByteArrayInputStream(bytes));
  }
}
