package dev.dcore.sim.files;

import dev.dcore.sim.persistence.DirectFiles;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.BitSet;

/// The memory that backs all shared memory mappings (`mmap`) of one simulated file. Memory offsets
/// equal file offsets.
///
/// The simulator cannot intercept a program's writes to this memory. Instead, [#flush] finds them
/// later by comparing the memory with the file, and applies them to the file as unsynced writes.
/// Call it before each read, change or sync of the file. After each change of the file, call
/// [#refresh] to update the memory.
final class MappedPages {
  private static final int PAGE_BYTES = 4_096;

  /// Extra address space that is reserved so that the file can grow, because an existing mapping
  /// cannot be moved. The amount is smaller on Windows, where reserved space counts as used memory.
  static final long GROWTH_BYTES_MAX = Keys.ON_WINDOWS ? 64 << 20 : 1 << 30;

  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final FileTree tree;
  private final DirectFiles.Open file;
  private final MemorySegment memory;
  private final BitSet mapped = new BitSet();
  private final BitSet writable = new BitSet();

  MappedPages(FileTree tree, DirectFiles.Open file, long bytes) {
    this.tree = tree;
    this.file = file;
    this.memory = MapMemory.reserve(Math.ceilDiv(bytes, PAGE_BYTES) * PAGE_BYTES);
  }

  /// Returns whether the reserved memory extends at least to this offset.
  boolean reaches(long offset) {
    return offset <= memory.byteSize();
  }

  /// Maps a range. The caller must [#flush] that range first.
  MemorySegment map(long from, long to, boolean forWriting) {
    for (int page = firstPage(from), end = endPage(to); page < end; page++) {
      if (mapped.get(page) || !file.isBlank(offset(page), PAGE_BYTES)) {
        load(page);
      }
    }
    mapped.set(firstPage(from), endPage(to));
    if (forWriting) {
      writable.set(firstPage(from), endPage(to));
    }
    MemorySegment view = memory.asSlice(from, to - from);
    return forWriting ? view : view.asReadOnly();
  }

  /// Writes the modified bytes of the pages in this range to the file. Bytes past the end of the
  /// file are ignored.
  ///
  /// @return whether anything was written
  boolean flush(long from, long to) {
    boolean modified = false;
    int end = endPage(Math.min(to, file.length()));
    for (int page = writable.nextSetBit(firstPage(from));
        page >= 0 && page < end;
        page = writable.nextSetBit(page + 1)) {
      modified |= flushPage(page);
    }
    return modified;
  }

  private boolean flushPage(int page) {
    byte[] old = content(page);
    int from = mismatch(page, old);
    int to = (int) Math.min(PAGE_BYTES, file.length() - offset(page));
    if (from < 0 || from >= to) {
      return false;
    }
    byte[] current = memory.asSlice(offset(page), to).toArray(ValueLayout.JAVA_BYTE);
    while (current[to - 1] == old[to - 1]) {
      to--;
    }
    try {
      file.write(offset(page) + from, Arrays.copyOfRange(current, from, to));
    } catch (IOException e) {
      throw new IllegalStateException("overwriting a mapped page failed unexpectedly", e);
    }
    tree.onChanged(file);
    return true;
  }

  /// Copies the pages of this range from the file.
  void refresh(long from, long to) {
    int end = endPage(to);
    for (int page = mapped.nextSetBit(firstPage(from));
        page >= 0 && page < end;
        page = mapped.nextSetBit(page + 1)) {
      load(page);
    }
  }

  private void load(int page) {
    byte[] bytes = content(page);
    if (mismatch(page, bytes) >= 0) {
      MemorySegment.copy(bytes, 0, memory, ValueLayout.JAVA_BYTE, offset(page), PAGE_BYTES);
    }
  }

  private byte[] content(int page) {
    return file.isBlank(offset(page), PAGE_BYTES) ? ZEROS : file.read(offset(page), PAGE_BYTES);
  }

  private int mismatch(int page, byte[] bytes) {
    return (int) memory.asSlice(offset(page), PAGE_BYTES).mismatch(MemorySegment.ofArray(bytes));
  }

  private int firstPage(long from) {
    return (int) (Math.min(from, memory.byteSize()) / PAGE_BYTES);
  }

  private int endPage(long to) {
    return (int) Math.ceilDiv(Math.min(to, memory.byteSize()), PAGE_BYTES);
  }

  private static long offset(int page) {
    return (long) page * PAGE_BYTES;
  }
}
