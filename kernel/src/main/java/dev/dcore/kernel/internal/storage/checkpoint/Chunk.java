package dev.dcore.kernel.internal.storage.checkpoint;

import dev.dcore.kernel.internal.base.Invariant;

/// Describes one chunk in a checkpoint's manifest. A chunk holds the entries of a key range, stored
/// contiguously in a data file. The range ends at the next chunk's first key. A chunk is immutable,
/// so several checkpoints can share it.
///
/// @param file the number of the checkpoint that wrote the chunk
/// @param offset the chunk's offset in that checkpoint's data file
/// @param length the chunk's size in bytes
/// @param checksum the checksum of the chunk's location and content ([ChunkFormat#checksum])
/// @param entries the number of keys
/// @param firstKey the inclusive start of the range
record Chunk(long file, long offset, int length, int checksum, int entries, byte[] firstKey) {
  Chunk {
    Invariant.check(
        file > 0 && offset >= 0 && length > 0 && entries > 0,
        "a chunk must have a valid location and at least one entry");
  }
}
