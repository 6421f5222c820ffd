package dev.dcore.kernel.testing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.sun.management.ThreadMXBean;
import dev.dcore.kernel.base.Choice;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What all fuzz tests share: mutations, a bound on allocation, and the replay of Jazzer's
/// findings.
public final class Fuzzing {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Fuzzing() {}

  /// Replays the failing inputs that Jazzer has saved in the test resources.
  ///
  /// @param search the class with the `@FuzzTest`
  public static void replayFindings(Class<?> search, Consumer<byte[]> target) throws IOException {
    Path findings =
        Path.of(
            System.getProperty("basedir", ""),
            "src/test/resources",
            search.getName().replace('.', '/') + "Inputs");
    if (Files.isDirectory(findings)) {
      try (Stream<Path> files = Files.walk(findings)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          assertDoesNotThrow(() -> target.accept(Files.readAllBytes(file)), file::toString);
        }
      }
    }
  }

  /// Returns the result of `work`, and fails if it allocates more than `bytesMax`, including
  /// garbage.
  public static <T> T allocatingAtMost(long bytesMax, Supplier<T> work) {
    long allocated = 0;
    // Any run may include the JVM's one-time work, such as loading a class or specializing a method
    // handle. The work's own allocations recur in every run.
    for (int run = 0; run < 5; run++) {
      long before = THREADS.getCurrentThreadAllocatedBytes();
      T result = work.get();
      allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
      if (allocated <= bytesMax) {
        return result;
      }
    }
    throw new AssertionError("allocated " + allocated + " bytes instead of at most " + bytesMax);
  }

  /// Returns a copy with one to four random changes.
  public static byte[] mutated(byte[] good, Choice choice) {
    byte[] bytes = good.clone();
    int changes = 1 + choice.below(4);
    for (int i = 0; i < changes; i++) {
      bytes = mutatedOnce(bytes, choice);
    }
    return bytes;
  }

  private static byte[] mutatedOnce(byte[] bytes, Choice choice) {
    if (bytes.length == 0) {
      return new byte[] {(byte) choice.bits()};
    }
    int at = choice.below(bytes.length);
    byte[] changed = bytes.clone();
    switch (choice.below(6)) {
      case 0 -> changed[at] ^= (byte) (1 << choice.below(8));
      case 1 -> changed[at] = (byte) choice.bits();
      case 2 -> changed[at] = (byte) 0xFF;
      case 3 -> changed = Arrays.copyOf(bytes, at);
      case 4 -> changed = spliced(bytes, at, choice.below(bytes.length));
      default -> changed = spliced(bytes, at, at + 1);
    }
    return changed;
  }

  /// Returns the bytes before `to`, followed by the bytes starting at `from`.
  private static byte[] spliced(byte[] bytes, int to, int from) {
    byte[] joined = Arrays.copyOf(bytes, to + bytes.length - from);
    System.arraycopy(bytes, from, joined, to, bytes.length - from);
    return joined;
  }
}
