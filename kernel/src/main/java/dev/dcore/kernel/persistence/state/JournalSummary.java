package dev.dcore.kernel.persistence.state;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.persistence.state.OrderedView.Order;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A bounded summary of the old changes that the [Journal] (the keys' change history) has
/// discarded. With it, [ExpiredChanges] can prove that a key range has not changed since some log
/// position, even if the journal no longer reaches back that far.
///
/// A put needs no record here, because the key's current version stores the position that wrote it.
/// A deletion leaves a [Mark] for its key. When there are too many marks, a group of them is merged
/// into one mark for their common prefix. This can make an unchanged range appear changed, but
/// never the reverse.
final class JournalSummary {
  /// Maximum number of marks. Even with the longest keys, they take less than 1 MiB.
  static final int MARKS_MAX = 2_048;

  /// Maximum length of a mark's key. A longer key is truncated, and its mark then covers that whole
  /// prefix.
  static final int KEY_BYTES_MAX = 256;

  /// Minimum number of marks to merge at once. The longest prefix with this many marks is chosen,
  /// so many deletions under one prefix do not make the marks of other prefixes less precise.
  private static final int GROUP_MARKS = 128;

  private final TreeMap<byte[], Mark> marks = new TreeMap<>(Arrays::compareUnsigned);
  private SummaryMeta meta = SummaryMeta.NONE;

  /// The summary knows only the changes after this log position. This field and the next two are
  /// copied into `meta` at the end of each write batch.
  private long floor;

  /// No tracked key has changed after this position.
  private long latest;

  /// The position of the newest change that the journal has discarded.
  private long discarded;

  /// Records that a key, or some key with a prefix, was deleted.
  ///
  /// ```text
  /// offset  0          8       9
  ///         +----------+-------+
  ///         | position | exact |      big endian
  ///         +----------+-------+
  /// ```
  ///
  /// @param position the log position of the last deletion
  /// @param exact true if the mark covers a single key, and false if it covers a prefix
  record Mark(long position, boolean exact) {
    byte[] encode() {
      return ByteBuffer.allocate(Long.BYTES + 1)
          .putLong(position)
          .put((byte) (exact ? 1 : 0))
          .array();
    }

    static Mark decode(byte[] encoded) {
      return new Mark(Bytes.getLong(encoded, 0), encoded[Long.BYTES] == 1);
    }

    Mark mergedWith(Mark other) {
      return new Mark(Math.max(position, other.position), exact && other.exact);
    }
  }

  void load(OrderedView backend) {
    byte[] found = backend.get(StateKeys.SUMMARY_META);
    setMeta(found == null ? SummaryMeta.NONE : SummaryMeta.decode(found));
    marks.clear();
    byte[] end = {StateKeys.DELETION + 1};
    try (var cursor = backend.cursor(StateKeys.deletion(new byte[0]), end, Order.ASCENDING)) {
      while (cursor.next()) {
        marks.put(Bytes.unprefixed(cursor.key()), Mark.decode(cursor.value()));
      }
    }
  }

  private void setMeta(SummaryMeta newMeta) {
    meta = newMeta;
    floor = newMeta.floor();
    latest = newMeta.latest();
    discarded = newMeta.discarded();
  }

  /// Returns the summary's header as of the last [#commit].
  SummaryMeta meta() {
    return meta;
  }

  /// Creates the summary if it does not exist yet. `position` is the log position of the current
  /// write batch.
  ///
  /// @param hidden the prefix of the keys that the summary ignores
  void start(byte[] hidden, JournalMeta journal, long position) {
    if (!meta.exists()) {
      setMeta(new SummaryMeta(hidden, Math.max(journal.since(), journal.horizon()), position, 0));
    }
  }

  /// Discards what is known about the changes up to this position.
  void raiseFloor(long position) {
    floor = Math.max(floor, position);
  }

  void onChanged(byte[] key, long position) {
    if (meta.covers(key)) {
      latest = position;
    }
  }

  /// Records a change that the journal has discarded. This includes a change that expired
  /// immediately, and so was never written to the journal.
  void onDiscarded(ByteWrites writes, byte[] key, long position, boolean deleted) {
    if (!meta.covers(key) || position <= floor) {
      return;
    }
    discarded = Math.max(discarded, position);
    if (deleted) {
      boolean exact = key.length <= KEY_BYTES_MAX;
      mark(writes, exact ? key : Arrays.copyOf(key, KEY_BYTES_MAX), new Mark(position, exact));
      if (marks.size() > MARKS_MAX) {
        merge(writes, longestSharedPrefix());
      }
    }
  }

  private void mark(ByteWrites writes, byte[] key, Mark mark) {
    writes.put(StateKeys.deletion(key), marks.merge(key, mark, Mark::mergedWith).encode());
  }

  private byte[] longestSharedPrefix() {
    byte[][] keys = marks.keySet().toArray(byte[][]::new);
    byte[] longest = {};
    for (int first = 0; first + GROUP_MARKS <= keys.length; first++) {
      int shared = Arrays.mismatch(keys[first], keys[first + GROUP_MARKS - 1]);
      if (shared > longest.length) {
        longest = Arrays.copyOf(keys[first], shared);
      }
    }
    return longest;
  }

  private void merge(ByteWrites writes, byte[] prefix) {
    byte[] end = KeyRange.successor(prefix);
    SortedMap<byte[], Mark> group = end == null ? marks.tailMap(prefix) : marks.subMap(prefix, end);
    Mark merged = new Mark(0, false);
    for (Map.Entry<byte[], Mark> each : group.entrySet()) {
      merged = merged.mergedWith(each.getValue());
      writes.remove(StateKeys.deletion(each.getKey()));
    }
    group.clear();
    mark(writes, prefix, merged);
  }

  /// Ends the write batch at this position, and updates `meta`.
  ///
  /// Clients use `latest` as the starting position of a watch, and a watch can start only above
  /// `floor`. This method therefore raises `latest` to at least `floor + 1`, once the log has
  /// reached that position.
  void commit(long position) {
    if (meta.exists()) {
      latest = Math.max(latest, Math.min(floor + 1, position));
      meta = new SummaryMeta(meta.hidden(), floor, latest, discarded);
    }
  }

  void writeMeta(ByteWrites writes) {
    if (meta.exists()) {
      writes.put(StateKeys.SUMMARY_META, meta.encode());
    }
  }
}
