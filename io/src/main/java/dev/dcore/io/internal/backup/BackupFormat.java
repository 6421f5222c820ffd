package dev.dcore.io.internal.backup;

import dev.dcore.kernel.internal.replica.StoredState;
import dev.dcore.kernel.internal.storage.checkpoint.ChunkFormat;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.persistence.state.ByteWrites;
import dev.dcore.kernel.persistence.state.OrderedView.Cursor;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The format of a backup: one portable file that is not tied to any node.
///
/// ```text
/// format 1:  header, STORE
/// format 2:  header, EXTRAS, STORE, DATA_TYPES
///
/// header:    | magic 4 | version 4 | position 8 | keys 8 | checksum 4 |
/// section:   chunk, …, end
/// chunk:     | length 4 | entries 4 | checksum 4 | guard 4 | keys and values (ChunkFormat) |
/// end:       | 0: 4     | chunks 4  | checksum 4 | guard 4 |
/// ```
///
/// Numbers are big endian, and checksums are CRC32C. A chunk's checksum also covers its entry count
/// and its sequence number in the file. The checksum of the header or of an end marker covers the
/// fields before it. The *guard*, absent in format 1, is a checksum of the length and the section.
/// It lets a reader detect a corrupt length before allocating memory.
///
/// A file without its last end marker is incomplete. Only an [EtcdTrailer] may follow that marker.
public final class BackupFormat {
  /// The format that holds only the store; see [BackupFormat1Reader].
  public static final int STORE_ONLY = 1;

  /// The format that also holds revocations, grants and the replicated data types.
  public static final int COMPLETE = 2;

  private static final int MAGIC = 0x4443424B;
  private static final int HEADER_BYTES = 24;
  private static final int END = 0;
  private static final int CHUNK_BYTES = 256 << 10;

  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  /// The sections, in the order of the file.
  public enum Section {
    /// See [BackupExtras].
    EXTRAS(0),
    /// The entries of the store's backend.
    STORE(1),
    /// The keys that hold one replica's copy of the replicated data types (CRDTs).
    DATA_TYPES(2);

    private final int code;

    Section(int code) {
      this.code = code;
    }
  }

  /// The decoded header of a backup.
  ///
  /// @param position the store's log position when the backup was taken
  /// @param keys the number of keys in the store, including internal ones
  public record Header(int version, long position, long keys) {}

  /// Receives each chunk in turn.
  @FunctionalInterface
  public interface Chunks {
    void take(Section section, ByteWrites chunk) throws MalformedFrame;
  }

  /// Receives keys with their values, in ascending order.
  @FunctionalInterface
  public interface Entries {
    void take(byte[] key, byte[] value) throws MalformedFrame;

    default void takeAll(ByteWrites chunk) throws MalformedFrame {
      List<Map.Entry<byte[], byte[]>> entries = new ArrayList<>();
      chunk.forEach((key, value) -> entries.add(Map.entry(key, Objects.requireNonNull(value))));
      for (Map.Entry<byte[], byte[]> each : entries) {
        take(each.getKey(), each.getValue());
      }
    }
  }

  private BackupFormat() {}

  /// Returns the format of a backup, [#STORE_ONLY] or [#COMPLETE]. Reads only the header.
  ///
  /// @throws IOException if the file is not a backup, or its format needs a later release
  public static int version(Path file) throws IOException {
    try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
      return header(in).version();
    } catch (EOFException e) {
      throw incomplete(e);
    }
  }

  /// Returns the [id][StoredState.Reader#storeId] of the store that a backup was taken from. Reads
  /// only the beginning of the file.
  ///
  /// @throws IOException if the file is not a backup, or its beginning is damaged
  public static long storeId(Path file) throws IOException {
    try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
      Reader reader = reader(header(in), in);
      while (reader.sections().contains(Section.EXTRAS) && reader.next(Section.EXTRAS) != null) {
        // The extras come first, and say nothing about the store.
      }
      StoredState.Reader store = new StoredState.Reader();
      Optional.ofNullable(reader.next(Section.STORE)).ifPresent(store);
      return store.storeId();
    } catch (RuntimeException e) {
      // A valid checksum does not guarantee well-formed content.
      throw new IOException("the backup's store is not valid", e);
    }
  }

  /// Writes a backup in the format [#STORE_ONLY].
  ///
  /// @throws IOException if writing fails, or if the state cannot be read to its end
  public static void write(StateView store, OutputStream to) throws IOException {
    Writer writer = new Writer(to, STORE_ONLY, store);
    writer.store(store);
    to.flush();
  }

  /// Writes a backup in the format [#COMPLETE].
  ///
  /// @throws IOException if writing fails, or if the state cannot be read to its end
  public static void write(StateView store, BackupExtras extras, OutputStream to)
      throws IOException {
    Writer writer = new Writer(to, COMPLETE, store);
    writer.section(Section.EXTRAS, extras.entries());
    writer.store(store);
    writer.section(Section.DATA_TYPES, extras.dataTypeEntries());
    to.flush();
  }

  /// Reads a backup of any format and verifies every byte. Only one chunk is in memory at a time.
  ///
  /// @throws IOException if this is not a complete, intact backup
  public static Header read(InputStream from, Chunks chunks) throws IOException {
    InputStream buffered = new BufferedInputStream(from, CHUNK_BYTES);
    EtcdTrailer trailer = new EtcdTrailer();
    Header header = sections(trailer.reading(buffered), chunks);
    if (!trailer.accepts(buffered)) {
      throw new IOException("there is data after the end of the backup");
    }
    return header;
  }

  /// Verifies every byte of a backup file.
  ///
  /// @throws IOException if the file is not a complete, intact backup
  public static Header verify(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, (_, _) -> {});
    }
  }

  /// Reads one section of a backup that [#read] has verified. It checks the checksums again, but
  /// not the trailer, whose hash costs more than the rest of the reading.
  public static void reread(Path file, Section wanted, Chunks chunks) throws IOException {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file), CHUNK_BYTES)) {
      Header _ =
          sections(
              in,
              (section, chunk) -> {
                if (section == wanted) {
                  chunks.take(section, chunk);
                }
              });
    }
  }

  private static Header sections(InputStream from, Chunks chunks) throws IOException {
    DataInputStream in = new DataInputStream(from);
    try {
      Header header = header(in);
      Reader reader = reader(header, in);
      for (Section section : reader.sections()) {
        reader.section(section, chunks);
      }
      return header;
    } catch (EOFException e) {
      throw incomplete(e);
    } catch (MalformedFrame e) {
      throw new IOException("the backup cannot be read: " + e.reason(), e);
    }
  }

  private static Reader reader(Header header, DataInputStream in) {
    return header.version() == STORE_ONLY ? new BackupFormat1Reader(in) : new Reader(in);
  }

  private static IOException incomplete(EOFException cause) {
    return new IOException("the backup is incomplete: its end is missing", cause);
  }

  private static Header header(DataInputStream in) throws IOException {
    byte[] bytes = new byte[HEADER_BYTES];
    in.readFully(bytes);
    ByteBuffer numbers = ByteBuffer.wrap(bytes);
    int version = numbers.getInt(4);
    if (in.readInt() != ChunkFormat.checksum(0, 0, numbers)
        || numbers.getInt(0) != MAGIC
        || version < STORE_ONLY) {
      throw new IOException("this is not a backup, or its beginning is damaged");
    }
    if (version > COMPLETE) {
      throw new IOException("the backup has format " + version + ", which needs a later release");
    }
    return new Header(version, numbers.getLong(8), numbers.getLong(16));
  }

  private static int guard(Section section, int length) {
    return ChunkFormat.checksum(section.code, length, EMPTY);
  }

  private static final class Writer {
    private final DataOutputStream out;
    private final boolean guarded;
    private int chunks;

    Writer(OutputStream to, int version, StateView store) throws IOException {
      out = new DataOutputStream(to);
      guarded = version != STORE_ONLY;
      ByteBuffer header =
          ByteBuffer.allocate(HEADER_BYTES)
              .putInt(MAGIC)
              .putInt(version)
              .putLong(store.position())
              .putLong(store.keys())
              .flip();
      out.write(header.array());
      out.writeInt(ChunkFormat.checksum(0, 0, header));
    }

    void store(StateView store) throws IOException {
      try {
        section(Section.STORE, store.backup());
      } catch (StateFailed e) {
        throw new IOException(e.getMessage(), e);
      }
    }

    void section(Section section, Cursor entries) throws IOException {
      try (entries) {
        for (boolean more = entries.next(); more; ) {
          ChunkFormat.Filled filled = ChunkFormat.fill(entries, CHUNK_BYTES);
          frame(section, ++chunks, filled.entries(), filled.bytes());
          more = filled.more();
        }
      }
      frame(section, END, chunks, EMPTY);
    }

    private void frame(Section section, int number, int count, ByteBuffer bytes)
        throws IOException {
      out.writeInt(bytes.remaining());
      out.writeInt(count);
      out.writeInt(ChunkFormat.checksum(number, count, bytes));
      if (guarded) {
        out.writeInt(guard(section, bytes.remaining()));
      }
      out.write(bytes.array(), bytes.arrayOffset(), bytes.remaining());
    }
  }

  /// Reads the sections that follow the header.
  static class Reader {
    final DataInputStream in;
    private int chunks;

    Reader(DataInputStream in) {
      this.in = in;
    }

    List<Section> sections() {
      return List.of(Section.values());
    }

    /// Reads the rest of a chunk's header, and returns whether its length can be trusted.
    boolean verifyLength(Section section, int length) throws IOException {
      return in.readInt() == guard(section, length);
    }

    void section(Section section, Chunks to) throws IOException, MalformedFrame {
      for (ByteWrites chunk = next(section); chunk != null; chunk = next(section)) {
        to.take(section, chunk);
      }
    }

    /// Returns the section's next chunk, or null at its end.
    @Nullable ByteWrites next(Section section) throws IOException {
      int length = in.readInt();
      int count = in.readInt();
      int checksum = in.readInt();
      if (!verifyLength(section, length) || length < 0) {
        throw damaged();
      }
      if (length == END) {
        if (count != chunks || checksum != ChunkFormat.checksum(END, count, EMPTY)) {
          throw damaged();
        }
        return null;
      }
      ByteWrites chunk = chunk(length, count, checksum);
      chunks++;
      return chunk;
    }

    private ByteWrites chunk(int length, int count, int checksum) throws IOException {
      ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(length));
      if (bytes.remaining() < length) {
        throw new EOFException();
      }
      boolean intact = checksum == ChunkFormat.checksum(chunks + 1L, count, bytes);
      ByteWrites writes = intact ? ChunkFormat.parse(bytes, count) : null;
      if (writes == null) {
        throw damaged();
      }
      return writes;
    }

    private IOException damaged() {
      return new IOException("part " + (chunks + 1) + " of the backup is damaged");
    }
  }
}
