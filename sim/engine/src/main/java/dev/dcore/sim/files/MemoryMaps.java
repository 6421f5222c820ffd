package dev.dcore.sim.files;

import dev.dcore.sim.threads.Carrier;
import java.io.FileDescriptor;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The memory-mapped files of a simulated file system. All shared mappings of a file are views of
/// the same [MappedPages], whereas a private mapping has its own copy.
///
/// A mapping is removed when it is unmapped, when its arena is closed, or when its process ends.
/// Garbage collection never removes a mapping, because that would be nondeterministic.
final class MemoryMaps {
  private final FileTree tree;
  private final List<Mapping> live = new ArrayList<>();
  private boolean writeBackScheduled;

  private static final class Mapping {
    final FileDescriptor identity = new FileDescriptor();
    final OpenFile file;
    final MapMode mode;
    final long offset;
    final MappedPages pages;
    final MemorySegment memory;
    final MemorySegment.Scope scope;
    final @Nullable DiskUser owner;

    /// The buffer that the program received. Refers to null if the program mapped a
    /// `MemorySegment`.
    WeakReference<@Nullable ByteBuffer> buffer = new WeakReference<>(null);

    Mapping(OpenFile file, MapMode mode, long offset, long end, MappedPages pages, Arena arena) {
      this.file = file;
      this.mode = mode;
      this.offset = offset;
      this.pages = pages;
      this.memory = pages.map(offset, end, !mode.equals(MapMode.READ_ONLY));
      this.scope = arena.scope();
      this.owner = file.calls.caller();
    }

    boolean hasEnded() {
      return !scope.isAlive() || (owner != null && !owner.isAlive());
    }

    boolean changesFile() {
      return mode.equals(MapMode.READ_WRITE);
    }

    void flush() {
      if (changesFile()) {
        flush(offset, offset + memory.byteSize());
      }
    }

    /// Writes modified pages to the file and updates its timestamps. As on Linux, this triggers no
    /// watch event.
    void flush(long from, long to) {
      if (pages.flush(from, to) && owner != null) {
        file.metadata.modified = FileTime.fromMillis(owner.wallMillis());
        file.metadata.changed = file.metadata.modified;
      }
    }
  }

  MemoryMaps(FileTree tree) {
    this.tree = tree;
  }

  MappedByteBuffer buffer(OpenFile file, MapMode mode, long offset, long size) throws IOException {
    Mapping mapping = add(file, mode, offset, size, Arena.global());
    MappedByteBuffer buffer = MapMemory.buffer(mapping.memory, mapping.identity);
    mapping.buffer = new WeakReference<>(buffer);
    return buffer;
  }

  MemorySegment segment(OpenFile file, MapMode mode, long offset, long size, Arena arena)
      throws IOException {
    Mapping mapping = add(file, mode, offset, size, arena);
    return MapMemory.segment(mapping.memory, mapping.identity, arena);
  }

  private Mapping add(OpenFile file, MapMode mode, long offset, long size, Arena arena)
      throws IOException {
    removeEnded();
    long end = offset + size;
    file.beforeRead(offset, size);
    MappedPages pages =
        mode.equals(MapMode.PRIVATE) || file.metadata.device != null
            ? new MappedPages(tree, file.file(), end)
            : sharedPages(file, end);
    Mapping mapping = new Mapping(file, mode, offset, end, pages, arena);
    live.add(mapping);
    if (mapping.changesFile()) {
      scheduleWriteBack();
    }
    return mapping;
  }

  private MappedPages sharedPages(OpenFile file, long end) throws IOException {
    Mapping other = findSharedMapping(file.metadata);
    if (other == null) {
      return new MappedPages(tree, file.file(), file.size() + MappedPages.GROWTH_BYTES_MAX);
    } else if (!other.pages.reaches(end)) {
      throw Objects.requireNonNull(Carrier.current())
          .refuse(
              "maps a file that has grown by more than "
                  + (MappedPages.GROWTH_BYTES_MAX >> 20)
                  + " MB while it was mapped: unmap it first, or set its length in advance");
    }
    return other.pages;
  }

  private @Nullable Mapping findSharedMapping(Metadata file) {
    for (Mapping mapping : live) {
      if (mapping.file.metadata.equals(file) && !mapping.mode.equals(MapMode.PRIVATE)) {
        return mapping;
      }
    }
    return null;
  }

  /// Whether the file has a shared, writable mapping.
  boolean isWritable(Metadata file) {
    return !live.isEmpty()
        && live.stream()
            .anyMatch(mapping -> mapping.file.metadata.equals(file) && mapping.changesFile());
  }

  /// Writes to the file whatever the program has stored into mapped memory in this range.
  void flush(Metadata file, long from, long to) {
    Mapping mapping = findSharedMapping(file);
    if (mapping != null) {
      mapping.flush(from, to);
    }
  }

  /// Makes a change of the file visible in its mappings.
  void refresh(Metadata file, long from, long to) {
    Mapping mapping = findSharedMapping(file);
    if (mapping != null) {
      mapping.pages.refresh(from, to);
    }
  }

  private void scheduleWriteBack() {
    if (!writeBackScheduled) {
      writeBackScheduled = true;
      tree.beforeNextWriteBack(this::onWriteBack);
    }
  }

  private void onWriteBack() {
    writeBackScheduled = false;
    removeEnded();
    for (Mapping mapping : live) {
      if (mapping.changesFile()) {
        mapping.flush();
        scheduleWriteBack();
      }
    }
  }

  /// Syncs a range of a mapping to disk, like `msync`.
  ///
  /// @return whether the descriptor identifies a live mapping
  boolean force(FileDescriptor identity, long address, long length) throws IOException {
    for (Mapping mapping : live) {
      if (mapping.identity.equals(identity)) {
        if (length > 0 && mapping.file.writable && !mapping.mode.equals(MapMode.PRIVATE)) {
          long from = mapping.offset + address - mapping.memory.address();
          mapping.file.force(from, from + length);
        }
        return true;
      }
    }
    return false;
  }

  /// Writes back and removes the mapping behind a buffer.
  ///
  /// @return whether the buffer belonged to a live mapping
  boolean unmap(ByteBuffer buffer) {
    for (Mapping mapping : live) {
      if (mapping.buffer.refersTo(buffer)) {
        remove(mapping);
        return true;
      }
    }
    return false;
  }

  void removeEnded() {
    for (int i = live.size() - 1; i >= 0; i--) {
      if (live.get(i).hasEnded()) {
        remove(live.get(i));
      }
    }
  }

  private void remove(Mapping ended) {
    ended.flush();
    live.remove(ended);
  }
}
