package dev.dcore.sim.files;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SPARSE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.Privates;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.ref.Reference;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Allocates the real memory behind simulated memory-mapped files, and wraps it in the JDK's
/// buffers and segments.
///
/// The memory is freed only by the garbage collector, for two reasons. A simulated process that
/// crashes never unmaps its files. And a program that accesses memory after unmapping it must not
/// crash the real JVM.
final class MapMemory {
  /// An unlinked sparse file that is never written. Memory is allocated by mapping this file
  /// privately, because such a mapping uses physical memory only for modified pages. The JDK's
  /// allocators would touch every page.
  private static @Nullable FileChannel zeros;

  private MapMemory() {}

  /// Returns zeroed, page-aligned memory.
  static MemorySegment reserve(long bytes) {
    try {
      return Carrier.outside(() -> mapZeros(bytes));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(Carrier.current())
          .refuse("maps a file, but this computer cannot reserve the memory: " + e.getMessage());
    }
  }

  private static synchronized MemorySegment mapZeros(long bytes) {
    try {
      if (zeros == null) {
        Path name = Files.createTempFile("dcore-zeros", "");
        Files.delete(name); // Only a new file can be made sparse.
        zeros = FileChannel.open(name, CREATE_NEW, SPARSE, READ, WRITE, DELETE_ON_CLOSE);
        var _ =
            Privates.call(
                Privates.method("sun.nio.ch.FileChannelImpl", "setUninterruptible", 0), zeros);
      }
      return zeros.map(FileChannel.MapMode.PRIVATE, 0, bytes, Arena.ofAuto());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Wraps the memory in a `MappedByteBuffer`. The buffer is flagged as non-volatile memory, so
  /// that the JDK's `load` and `unload` do nothing. A real `unload` would discard the modified
  /// pages.
  ///
  /// @param identity a descriptor that identifies the mapping. The simulator uses it to find the
  ///   file when the program calls `force` on the buffer or on a view of it
  @SuppressWarnings("ReachabilityFenceUsage") // The fence makes the lambda retain the memory.
  static MappedByteBuffer buffer(MemorySegment memory, FileDescriptor identity) {
    // The buffer holds on to this action, which prevents the memory from being collected.
    Runnable keepMemoryAlive = () -> Reference.reachabilityFence(memory);
    String factory = memory.isReadOnly() ? "newMappedByteBufferR" : "newMappedByteBuffer";
    int size = Math.toIntExact(memory.byteSize());
    return (MappedByteBuffer)
        call(
            "sun.nio.ch.Util",
            factory,
            null,
            size,
            memory.address(),
            identity,
            keepMemoryAlive,
            true);
  }

  /// Like [#buffer], but returns a segment with the arena's lifetime.
  static MemorySegment segment(MemorySegment memory, FileDescriptor identity, Arena arena) {
    Object unmapper =
        call("java.nio.MappedByteBuffer", "unmapper", buffer(memory.asSlice(0, 0), identity));
    Object[] arguments = {memory.byteSize(), unmapper, memory.isReadOnly(), arena.scope()};
    return (MemorySegment)
        call("jdk.internal.foreign.SegmentFactories", "mapSegment", null, arguments);
  }

  private static Object call(
      String type, String name, @Nullable Object receiver, Object... values) {
    return Carrier.outside(
        () ->
            Objects.requireNonNull(
                Privates.call(Privates.method(type, name, values.length), receiver, values)));
  }
}
