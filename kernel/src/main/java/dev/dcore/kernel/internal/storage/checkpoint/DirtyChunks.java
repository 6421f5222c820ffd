package dev.dcore.kernel.internal.storage.checkpoint;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks which [Chunk]s (key ranges) of a checkpoint have changed since the checkpoint was taken.
/// It also plans the next incremental checkpoint, which rewrites the changed chunks and reuses the
/// rest.
///
/// Invariant: a chunk is clean only if no key in its range has been written. Marking too many
/// chunks as dirty is safe, and only costs extra writes.
final class DirtyChunks {
  /// Maximum number of older data files that a checkpoint may refer to. The chunks of any files
  /// beyond this limit are rewritten, so that the space of deleted keys is eventually reclaimed.
  private static final int FILES_MAX = 8;

  private final Manifest manifest;
  private final BitSet changed;

  /// The number of clean chunks. Under load it soon reaches 0, and writes then skip the lookup.
  private int cleanCount;

  /// A part of the next checkpoint: a reused chunk, or a key range to write.
  sealed interface Part {
    record Reuse(Chunk chunk) implements Part {}

    /// A key range that must be written.
    ///
    /// @param to the exclusive end, or null for no upper bound
    record Write(byte[] from, byte @Nullable [] to) implements Part {}
  }

  private DirtyChunks(Manifest manifest, BitSet changed) {
    this.manifest = manifest;
    this.changed = changed;
    this.cleanCount = manifest.chunks().size() - changed.cardinality();
  }

  /// Returns a tracker for a state that equals the checkpoint.
  static DirtyChunks allClean(Manifest manifest) {
    return new DirtyChunks(manifest, new BitSet(manifest.chunks().size()));
  }

  /// Returns a tracker for a state whose changes since the checkpoint are unknown.
  static DirtyChunks allDirty(Manifest manifest) {
    BitSet dirty = new BitSet();
    dirty.set(0, manifest.chunks().size());
    return new DirtyChunks(manifest, dirty);
  }

  Manifest manifest() {
    return manifest;
  }

  /// Records that a key was written or removed.
  void mark(byte[] key) {
    if (cleanCount == 0) {
      return;
    }
    int index = chunkOf(key);
    if (!changed.get(index)) {
      changed.set(index);
      cleanCount--;
    }
  }

  /// Plans the next checkpoint, and returns its parts in key order.
  ///
  /// @param smallBytes the threshold for merging small chunks. A clean chunk below this size is
  ///   rewritten too if one of its neighbours is being rewritten
  List<Part> plan(int smallBytes) {
    List<Chunk> chunks = manifest.chunks();
    if (chunks.isEmpty()) {
      return fullPlan();
    }
    BitSet rewritten = (BitSet) changed.clone();
    addSparseFiles(rewritten);
    addSmallNeighbours(rewritten, smallBytes);
    List<Part> parts = new ArrayList<>();
    int index = 0;
    byte[] from = new byte[0];
    while (index < chunks.size()) {
      int nextReused = rewritten.nextClearBit(index);
      if (nextReused > index) {
        parts.add(
            new Part.Write(
                from, nextReused < chunks.size() ? chunks.get(nextReused).firstKey() : null));
      }
      index = Math.max(index, nextReused);
      for (; index < chunks.size() && !rewritten.get(index); index++) {
        parts.add(new Part.Reuse(chunks.get(index)));
      }
      from = index < chunks.size() ? chunks.get(index).firstKey() : from;
    }
    return parts;
  }

  /// Returns the plan of a full checkpoint.
  static List<Part> fullPlan() {
    return List.of(new Part.Write(new byte[0], null));
  }

  /// Returns a tracker for another checkpoint, whose chunk boundaries may differ. A chunk of that
  /// checkpoint is dirty if it overlaps a dirty chunk of this one.
  DirtyChunks projectOnto(Manifest other) {
    DirtyChunks target = allClean(other);
    if (other.chunks().isEmpty()) {
      return target;
    }
    BitSet overlapping = new BitSet(other.chunks().size());
    List<Chunk> chunks = manifest.chunks();
    for (int index = changed.nextSetBit(0); index >= 0; index = changed.nextSetBit(index + 1)) {
      int first = index == 0 ? 0 : target.chunkOf(chunks.get(index).firstKey());
      int last = other.chunks().size() - 1;
      if (index + 1 < chunks.size()) {
        last = target.chunkOf(chunks.get(index + 1).firstKey());
        // The dirty range's end is exclusive, so a chunk that starts exactly there does not
        // overlap.
        last -= startsAtSameKey(other, last, chunks.get(index + 1)) ? 1 : 0;
      }
      overlapping.set(first, Math.max(first, last) + 1);
    }
    return new DirtyChunks(other, overlapping);
  }

  private static boolean startsAtSameKey(Manifest other, int index, Chunk end) {
    return index > 0 && Arrays.equals(other.chunks().get(index).firstKey(), end.firstKey());
  }

  /// Returns the index of the chunk whose range contains the key. There must be at least one chunk.
  private int chunkOf(byte[] key) {
    List<Chunk> chunks = manifest.chunks();
    int low = 1;
    int high = chunks.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(chunks.get(middle).firstKey(), key) <= 0) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    // Keys before the first chunk's first key belong to that chunk.
    return high;
  }

  private void addSmallNeighbours(BitSet rewritten, int smallBytes) {
    List<Chunk> chunks = manifest.chunks();
    for (int i = 0; i < chunks.size(); i++) {
      boolean adjacent = rewritten.get(i + 1) || (i > 0 && rewritten.get(i - 1));
      if (adjacent && chunks.get(i).length() < smallBytes) {
        rewritten.set(i);
      }
    }
  }

  /// Marks all chunks in sparse or old data files for rewriting. A file is sparse if less than half
  /// of it would be reused, and old if it is not among the newest [#FILES_MAX] files.
  private void addSparseFiles(BitSet rewritten) {
    List<Chunk> chunks = manifest.chunks();
    long[] files = chunks.stream().mapToLong(Chunk::file).distinct().sorted().toArray();
    for (int i = 0; i < files.length; i++) {
      long reusedBytes = 0;
      long end = 0;
      for (int index = 0; index < chunks.size(); index++) {
        Chunk chunk = chunks.get(index);
        if (chunk.file() == files[i]) {
          reusedBytes += rewritten.get(index) ? 0 : chunk.length();
          end = Math.max(end, chunk.offset() + chunk.length());
        }
      }
      if (2 * reusedBytes < end || i < files.length - FILES_MAX) {
        for (int index = 0; index < chunks.size(); index++) {
          rewritten.set(index, rewritten.get(index) || chunks.get(index).file() == files[i]);
        }
      }
    }
  }
}
