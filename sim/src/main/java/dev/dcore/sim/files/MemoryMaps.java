package dev.dcore.sim.files;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Privates;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The memory maps of a file system. A map is a copy. That is exact while nobody changes the mapped
/// bytes, and a change fails the run. A map ends with its process or its arena, or when it is
/// unmapped, but not by garbage collection, which does not repeat.
final class MemoryMaps {
  private final List<Mapping> live = new ArrayList<>();

  /// @param buffer is empty for a segment
  private record Mapping(
      Metadata file,
      long from,
      long to,
      @Nullable DiskUser owner,
      MemorySegment.Scope scope,
      WeakReference<@Nullable ByteBuffer> buffer) {
    boolean hasEnded() {
      return !scope.isAlive() || (owner != null && !owner.isAlive());
    }
  }

  MappedByteBuffer buffer(OpenFile file, long offset, byte[] bytes, boolean readOnly) {
    ByteBuffer copy = ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    ByteBuffer map = readOnly ? copy.asReadOnlyBuffer() : copy;
    add(file, offset, bytes.length, Arena.global(), map);
    return (MappedByteBuffer) map;
  }

  /// The arena need not be able to allocate, and a crashed process never closes it. So the memory
  /// belongs to the garbage collector, and the segment only takes the arena's scope.
  @SuppressWarnings("ReachabilityFenceUsage") // The scope keeps the action, and so the memory.
  MemorySegment segment(OpenFile file, long offset, byte[] bytes, Arena arena) {
    MemorySegment copy =
        Arena.ofAuto().allocate(bytes.length, Long.BYTES).copyFrom(MemorySegment.ofArray(bytes));
    add(file, offset, bytes.length, arena, null);
    if (arena.scope().equals(Arena.global().scope())) {
      return copy;
    }
    // The public way, `reinterpret`, prints a warning about native access.
    Method scoped =
        Carrier.outside(
            () ->
                Privates.method(
                    "jdk.internal.foreign.SegmentFactories", "makeNativeSegmentUnchecked", 5));
    Runnable keep = () -> Reference.reachabilityFence(copy);
    return (MemorySegment)
        Objects.requireNonNull(
            Privates.call(
                scoped, null, copy.address(), copy.byteSize(), arena.scope(), false, keep));
  }

  private void add(OpenFile file, long offset, int size, Arena arena, @Nullable ByteBuffer buffer) {
    live.removeIf(Mapping::hasEnded);
    live.add(
        new Mapping(
            file.metadata,
            offset,
            offset + size,
            file.calls.caller(),
            arena.scope(),
            new WeakReference<>(buffer)));
  }

  /// @return whether the buffer was a map
  boolean unmap(ByteBuffer buffer) {
    return live.removeIf(each -> each.buffer.refersTo(buffer));
  }

  boolean overlap(Metadata file, long from, long to) {
    for (Mapping each : live) {
      if (each.file.equals(file) && from < each.to && each.from < to && !each.hasEnded()) {
        return true;
      }
    }
    return false;
  }
}
