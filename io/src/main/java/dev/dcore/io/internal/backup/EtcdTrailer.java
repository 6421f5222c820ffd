package dev.dcore.io.internal.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/// The trailer that is appended to a backup when it is downloaded through etcd's snapshot API.
/// etcdctl discards a snapshot unless it consists of whole 512-byte sectors followed by a hash.
///
/// ```text
/// | backup | zeros up to a multiple of 512 bytes | SHA-256 of all preceding bytes (32 bytes) |
/// ```
public final class EtcdTrailer {
  private static final int SECTOR_BYTES = 512;

  private final MessageDigest digest;
  private long length;

  public EtcdTrailer() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }

  /// Returns a stream that forwards the backup's bytes, while counting and hashing them.
  public OutputStream writing(OutputStream to) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int count) throws IOException {
        add(bytes, offset, count);
        to.write(bytes, offset, count);
      }
    };
  }

  /// Returns a stream that counts and hashes the backup's bytes as they are read.
  InputStream reading(InputStream from) {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] buffer = new byte[1];
        return read(buffer, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(buffer[0]);
      }

      @Override
      public int read(byte[] bytes, int offset, int count) throws IOException {
        int read = from.read(bytes, offset, count);
        add(bytes, offset, Math.max(0, read));
        return read;
      }

      @Override
      public int available() throws IOException {
        return from.available();
      }
    };
  }

  private void add(byte[] bytes, int offset, int count) {
    digest.update(bytes, offset, count);
    length += count;
  }

  /// Returns the trailer for the bytes seen so far. Call it only once.
  public byte[] bytes() {
    byte[] zeros = new byte[Math.floorMod(-length, SECTOR_BYTES)];
    byte[] hash = digest.digest(zeros);
    byte[] trailer = Arrays.copyOf(zeros, zeros.length + hash.length);
    System.arraycopy(hash, 0, trailer, zeros.length, hash.length);
    return trailer;
  }

  /// Returns whether the rest of the stream is either empty or exactly the backup's trailer.
  boolean accepts(InputStream rest) throws IOException {
    byte[] expected = bytes();
    byte[] found = rest.readNBytes(expected.length + 1);
    return found.length == 0 || Arrays.equals(found, expected);
  }
}
