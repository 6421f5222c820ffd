package dev.dcore.node.internal.base;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Compresses and decompresses users' values. Neither JSON nor Protocol Buffers can start with
/// gzip's magic number, so compressed values need no separate flag.
public final class Gzip {
  private static final byte[] MAGIC = {0x1F, (byte) 0x8B};

  /// The limit on the decompressed size, because a small input can expand to gigabytes.
  private static final int BYTES_MAX = 64 << 20;

  private Gzip() {}

  public static boolean isPacked(byte[] bytes) {
    return bytes.length > 1 && bytes[0] == MAGIC[0] && bytes[1] == MAGIC[1];
  }

  public static byte[] pack(byte[] plain) throws IOException {
    ByteArrayOutputStream packed = new ByteArrayOutputStream(plain.length / 4);
    try (OutputStream out = new GZIPOutputStream(packed)) {
      out.write(plain);
    }
    return packed.toByteArray();
  }

  /// Decompresses the bytes, or returns them unchanged if they are not compressed.
  public static byte[] unpack(byte[] bytes) throws IOException {
    if (!isPacked(bytes)) {
      return bytes;
    }
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      byte[] plain = in.readNBytes(BYTES_MAX + 1);
      if (plain.length > BYTES_MAX) {
        throw new IOException("the decompressed value exceeds " + BYTES_MAX + " bytes");
      }
      return plain;
    }
  }
}
