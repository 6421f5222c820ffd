package dev.dcore.io.persistence;

import dev.dcore.kernel.persistence.checkpoint.ChunkFormat;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedView;
import dev.dcore.kernel.persistence.state.StateFailed;
import dev.dcore.kernel.persistence.state.StateView;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/// A backup of a state in one portable file, which is not tied to any node.
///
/// ```text
/// header:  | magic 4 | version 4 | position 8 | keys 8 | checksum 4 |
/// chunk:   | length 4 | entries 4 | checksum 4 | keys and values (ChunkFormat) |
/// …
/// end:     | 0: 4 | chunks 4 | checksum 4 |
/// ```
///
/// Big endian. A chunk's checksum (CRC32C) also covers its number and its entry count. The
/// checksums of the header and the end marker cover the numbers before them. A file without an end
/// marker is incomplete.
public final class BackupFile {
  private static final int MAGIC = 0x4443424B;
  private static final int VERSION = 1;
  private static final int CHUNK_BYTES = 256 << 10;

  /// A longer chunk, as of one very large value, is believed only if the file has that much left.
  private static final int CHUNK_BYTES_MAX = 64 << 20;

  private static final int HEADER_BYTES = 24;
  private static final int END = 0;

  private BackupFile() {}

  /// The summary of a backup.
  ///
  /// @param position the log position of the state
  /// @param keys the number of keys
  public record Summary(long position, long keys) {}

  /// Writes a whole state, without the history that a restore would discard. The view may be a
  /// snapshot of a store that is still being written to.
  ///
  /// @throws IOException if writing fails, or if the state cannot be read to its end, as when its
  ///   node stops
  public static void write(StateView view, OutputStream to) throws IOException {
    DataOutputStream out = new DataOutputStream(to);
    ByteBuffer header =
        ByteBuffer.allocate(HEADER_BYTES)
            .putInt(MAGIC)
            .putInt(VERSION)
            .putLong(view.position())
            .putLong(view.keys())
            .flip();
    out.write(header.array());
    out.writeInt(ChunkFormat.checksum(0, 0, header));
    int chunks = 0;
    try (OrderedView.Cursor cursor = view.backup()) {
      boolean more = cursor.next();
      while (more) {
        ChunkFormat.Filled filled = ChunkFormat.fill(cursor, CHUNK_BYTES);
        chunks++;
        ByteBuffer bytes = filled.bytes();
        out.writeInt(bytes.remaining());
        out.writeInt(filled.entries());
        out.writeInt(ChunkFormat.checksum(chunks, filled.entries(), bytes));
        out.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
        more = filled.more();
      }
    } catch (StateFailed e) {
      throw new IOException(e.getMessage(), e);
    }
    out.writeInt(END);
    out.writeInt(chunks);
    out.writeInt(ChunkFormat.checksum(END, chunks, ByteBuffer.allocate(0)));
    out.flush();
  }

  /// Reads a backup and verifies every byte. To avoid using any part of a damaged file, read it
  /// twice: first to verify it, then to load it.
  ///
  /// @param chunks receives the writes of each chunk in turn
  /// @throws IOException if the file is not a complete, intact backup
  public static Summary read(Path file, Consumer<ByteWrites> chunks) throws IOException {
    try (InputStream raw = Files.newInputStream(file);
        DataInputStream in = new DataInputStream(new BufferedInputStream(raw, CHUNK_BYTES))) {
      return read(in, chunks);
    } catch (EOFException e) {
      throw new IOException("the backup is incomplete: its end is missing", e);
    }
  }

  private static Summary read(DataInputStream in, Consumer<ByteWrites> chunks) throws IOException {
    byte[] header = new byte[HEADER_BYTES];
    in.readFully(header);
    ByteBuffer numbers = ByteBuffer.wrap(header);
    boolean known = numbers.getInt(0) == MAGIC && numbers.getInt(4) == VERSION;
    if (in.readInt() != ChunkFormat.checksum(0, 0, numbers) || !known) {
      throw new IOException("this is not a backup, or its beginning is damaged");
    }
    Summary summary = new Summary(numbers.getLong(8), numbers.getLong(16));
    for (int chunk = 1; ; chunk++) {
      int length = in.readInt();
      int entries = in.readInt();
      int checksum = in.readInt();
      if (length == END) {
        if (entries != chunk - 1
            || checksum != ChunkFormat.checksum(END, entries, ByteBuffer.allocate(0))) {
          throw new IOException("the end of the backup is damaged");
        }
        if (in.read() >= 0) {
          throw new IOException("there is data after the end of the backup");
        }
        return summary;
      }
      chunks.accept(chunk(in, chunk, length, entries, checksum));
    }
  }

  private static ByteWrites chunk(
      DataInputStream in, int chunk, int length, int entries, int checksum) throws IOException {
    ByteWrites writes = null;
    if (length > 0 && (length <= CHUNK_BYTES_MAX || length <= in.available())) {
      byte[] bytes = new byte[length];
      in.readFully(bytes);
      boolean whole = checksum == ChunkFormat.checksum(chunk, entries, ByteBuffer.wrap(bytes));
      writes = whole ? ChunkFormat.parse(ByteBuffer.wrap(bytes), entries) : null;
    }
    if (writes == null) {
      throw new IOException("part " + chunk + " of the backup is damaged");
    }
    return writes;
  }
}
