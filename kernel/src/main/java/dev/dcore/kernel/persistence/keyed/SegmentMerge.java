package dev.dcore.kernel.persistence.keyed;

import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.persistence.compaction.Key;
import dev.dcore.kernel.persistence.compaction.KeyedRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A k-way merge of segments, which yields their records by key, newest version first. It buffers
/// one chunk per segment, and does not read a segment until the merge reaches its first key.
///
/// Some segments take part only as *witnesses*. A compaction does not replace them. It reads them
/// only to learn which versions in the other segments have been superseded.
final class SegmentMerge {
  private static final class Cursor {
    final String file;
    final boolean witness;
    final SegmentDecoder decoder;
    final ArrayDeque<KeyedRecord> buffered = new ArrayDeque<>();

    /// A lower bound of the remaining keys.
    Key lowerBound;

    Cursor(KeyedFiles files, KeyedSegment segment, boolean witness) {
      this.file = files.segment(segment.id());
      this.witness = witness;
      this.decoder = new SegmentDecoder(files.log(), file, segment);
      this.lowerBound = segment.stats().firstKey();
    }

    boolean finished() {
      return buffered.isEmpty() && decoder.complete();
    }

    Key lowerBound() {
      KeyedRecord head = buffered.peek();
      return head == null ? lowerBound : head.key();
    }

    /// Returns whether this cursor comes before the other in the merge. For equal keys, a cursor
    /// with an empty buffer comes first, because its unread record may be the newer version.
    boolean before(Cursor other) {
      int byKey = lowerBound().compareTo(other.lowerBound());
      if (byKey != 0) {
        return byKey < 0;
      }
      KeyedRecord mine = buffered.peek();
      KeyedRecord theirs = other.buffered.peek();
      if (mine == null || theirs == null) {
        return mine == null;
      }
      return KeyedRecord.compareInSegment(mine, theirs) < 0;
    }
  }

  /// A record that the merge yields.
  ///
  /// @param witness whether the record comes from a witness segment
  record Merged(KeyedRecord record, boolean witness) {}

  private final List<Cursor> cursors = new ArrayList<>();

  /// Caches the cursor that has the next record. Null if the cache is invalid, or if all cursors
  /// are exhausted.
  private @Nullable Cursor head;

  private @Nullable Cursor reading;
  private long bytesRead;

  SegmentMerge(KeyedFiles files, List<KeyedSegment> inputs, List<KeyedSegment> witnesses) {
    inputs.forEach(each -> cursors.add(new Cursor(files, each, false)));
    witnesses.forEach(each -> cursors.add(new Cursor(files, each, true)));
  }

  long bytesRead() {
    return bytesRead;
  }

  /// Returns the file read that the caller must perform before it can call [#pop], or null if no
  /// read is needed. Pass the result of the read to `onBytes`.
  FileOperation.@Nullable Read next() {
    Cursor first = first();
    if (first == null || !first.buffered.isEmpty()) {
      return null;
    }
    reading = first;
    return new FileOperation.Read(
        first.file, first.decoder.position(), first.decoder.nextReadLength());
  }

  void onBytes(byte[] bytes) throws DamagedSegment {
    Cursor cursor = Invariant.present(reading, "no read is in flight");
    reading = null;
    bytesRead += bytes.length;
    head = null;
    cursor.decoder.decode(bytes, cursor.buffered::add);
  }

  /// Removes the next record. Call it only when [#next] returns null.
  ///
  /// @return null if all segments are exhausted
  @Nullable Merged pop() {
    Cursor first = first();
    if (first == null) {
      return null;
    }
    KeyedRecord record =
        Invariant.present(first.buffered.poll(), "the next record has not been read");
    head = null;
    first.lowerBound = record.key();
    if (first.finished()) {
      cursors.remove(first);
    }
    return new Merged(record, first.witness);
  }

  private @Nullable Cursor first() {
    Cursor first = head;
    if (first == null) {
      for (Cursor cursor : cursors) {
        if (first == null || cursor.before(first)) {
          first = cursor;
        }
      }
      head = first;
    }
    return first;
  }
}
