package dev.dcore.io.internal.disk;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.URLDecoder;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.NoSuchElementException;

/// Calls Linux's `fallocate(2)` for [FileDisk]. The call reserves disk blocks for a file without
/// writing them. The new blocks read as zeros, even after a power loss. Java itself can only create
/// a sparse file, which reserves no space.
///
/// The method handles are deliberately not cached. The simulator blocks native calls by providing
/// no linker, and a cached handle would bypass that and reach the real file system. Linking on each
/// call is affordable, because the JVM caches the native stubs.
final class Fallocate {
  private static final int O_WRONLY = 1;

  /// The mode that also sets the file's length.
  private static final int EXTEND = 0;

  private Fallocate() {}

  /// Extends an existing file as far as the operating system, the JVM's flags and the free space
  /// allow. The caller must check the resulting length.
  ///
  /// @param from the current length
  /// @param to the desired length
  static void attempt(Path file, long from, long to) throws IOException {
    if (from >= to || !available() || !file.getFileSystem().equals(FileSystems.getDefault())) {
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      MethodHandle open = link("open", ADDRESS, JAVA_INT);
      MethodHandle fallocate = link("fallocate", JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG);
      MethodHandle close = link("close", JAVA_INT);
      int descriptor = (int) open.invokeExact(nameOf(file, arena), O_WRONLY);
      if (descriptor >= 0) {
        int _ = (int) fallocate.invokeExact(descriptor, EXTEND, from, to - from);
        int _ = (int) close.invokeExact(descriptor);
      }
    } catch (UnsupportedOperationException | NoSuchElementException _) {
      // There is no linker, as in the simulator, or the C library lacks the function.
    } catch (Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IOException("cannot call fallocate: " + e, e);
    }
  }

  /// Returns the file's absolute name as a C string. The name is taken from the path's URI, which
  /// preserves the raw bytes. `Path.toString` depends on the locale, and may be relative to a
  /// directory other than the process's working directory.
  private static MemorySegment nameOf(Path file, Arena arena) {
    String escaped = file.toUri().getRawPath().replace("+", "%2B");
    return arena.allocateFrom(URLDecoder.decode(escaped, ISO_8859_1), ISO_8859_1);
  }

  /// Returns whether `fallocate` can be called. This requires Linux and permission for native
  /// access, without which the JVM would print a warning. It also requires a 64-bit platform,
  /// because this class passes `off_t` as a `long`.
  private static boolean available() {
    return "Linux".equals(System.getProperty("os.name"))
        && Fallocate.class.getModule().isNativeAccessEnabled()
        && ADDRESS.byteSize() == Long.BYTES;
  }

  @SuppressWarnings("restricted") // Called only if native access is enabled.
  private static MethodHandle link(String function, MemoryLayout... parameters) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(
        linker.defaultLookup().findOrThrow(function), FunctionDescriptor.of(JAVA_INT, parameters));
  }
}
