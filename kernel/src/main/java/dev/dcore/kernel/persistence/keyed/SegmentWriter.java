package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Writes sorted records to new segment files, syncs the files and their directory, and verifies
/// them by reading them back. The files become part of the log only when a manifest lists them, so
/// a crash before that leaves only garbage.
final class SegmentWriter implements Job {
  /// The size of one read or write. It is small compared with an idle node's memory, but large
  /// enough to amortise the overhead of a disk operation.
  static final int CHUNK_BYTES = 64 << 10;

  private final KeyedFiles files;
  private final LongSupplier newId;
  private final int level;
  private final NavigableSet<Key> cuts;
  private final long segmentBytesMax;
  private final ArrayDeque<FileOperation> pendingOperations = new ArrayDeque<>();
  private final List<KeyedSegment> outputs = new ArrayList<>();
  private @Nullable SegmentEncoder encoder;
  private boolean ended;

  /// The number of outputs that have been read back.
  private int verified;

  private @Nullable SegmentDecoder verifier;

  /// Creates a writer. At level 0 it writes a single segment. At higher levels it splits its output
  /// according to the last two parameters.
  ///
  /// @param cuts the keys at which a new segment must begin
  /// @param segmentBytesMax the target size of a segment. Once it is reached, the next distinct key
  ///   begins a new segment
  SegmentWriter(
      KeyedFiles files, LongSupplier newId, int level, List<Key> cuts, long segmentBytesMax) {
    this.files = files;
    this.newId = newId;
    this.level = level;
    this.cuts = new TreeSet<>(cuts);
    this.segmentBytesMax = segmentBytesMax;
  }

  List<KeyedSegment> outputs() {
    return List.copyOf(outputs);
  }

  /// Returns the files that may have been created so far.
  List<String> createdFiles() {
    List<String> names = new ArrayList<>();
    outputs.forEach(output -> names.add(files.segment(output.id())));
    SegmentEncoder current = encoder;
    if (current != null) {
      names.add(files.segment(current.id()));
    }
    return names;
  }

  void add(KeyedRecord record) {
    SegmentEncoder current = encoder;
    if (current != null && endsBefore(current, record.key())) {
      close(current);
      current = null;
    }
    if (current == null) {
      current = new SegmentEncoder(files.log(), newId.getAsLong(), level);
      encoder = current;
    }
    current.add(record);
    if (current.bufferedBytes() >= CHUNK_BYTES) {
      writeChunk(current);
    }
  }

  /// Finishes the last segment. No record may follow.
  void end() {
    SegmentEncoder current = encoder;
    if (current != null) {
      close(current);
    }
    ended = true;
    if (!outputs.isEmpty()) {
      pendingOperations.add(new FileOperation.SyncDirectory());
    }
  }

  /// Returns the next file operation to execute. Returns null if more records are needed first, or
  /// if all output segments are durable and verified.
  @Override
  public @Nullable FileOperation next() {
    FileOperation next = pendingOperations.poll();
    return next != null || !ended || verified == outputs.size() ? next : readBack();
  }

  @Override
  public void onBytes(byte[] bytes) throws DamagedSegment {
    SegmentDecoder current = Invariant.present(verifier, "no output is being verified");
    current.decode(bytes, _ -> {});
    if (current.complete()) {
      verifier = null;
      verified++;
    }
  }

  private FileOperation readBack() {
    KeyedSegment output = outputs.get(verified);
    SegmentDecoder current = verifier;
    if (current == null) {
      current = new SegmentDecoder(files.log(), files.segment(output.id()), output);
      verifier = current;
    }
    return new FileOperation.Read(
        files.segment(output.id()), current.position(), current.nextReadLength());
  }

  /// Returns whether the current output segment must end before the next key. Level 0 has a single
  /// output. At higher levels, all versions of a key stay in one output.
  private boolean endsBefore(SegmentEncoder current, Key next) {
    Key last = current.lastKey();
    if (level == 0 || last == null || last.equals(next)) {
      return false;
    }
    Key cut = cuts.higher(last);
    return current.bytes() >= segmentBytesMax || (cut != null && cut.compareTo(next) <= 0);
  }

  private void close(SegmentEncoder current) {
    writeChunk(current);
    pendingOperations.add(new FileOperation.Sync(files.segment(current.id())));
    outputs.add(current.finish());
    encoder = null;
  }

  private void writeChunk(SegmentEncoder current) {
    if (current.bufferedBytes() > 0) {
      long offset = current.bytes() - current.bufferedBytes();
      pendingOperations.add(
          new FileOperation.Write(files.segment(current.id()), offset, current.takeChunk()));
    }
  }
}
