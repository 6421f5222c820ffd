package dev.dcore.sim.threads;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends a class's calls of native methods, which cannot be patched, to the hooks of the same
/// names. Only the constant pool changes, so that this is quick and needs no other class.
@SuppressWarnings("ReferenceEquality") // An array that needs no change is returned itself.
final class Redirects {
  private static final List<String> CLOCKS =
      List.of("java/lang/System.nanoTime", "java/lang/System.currentTimeMillis");

  private static final String CURRENT_THREAD = "java/lang/Thread.currentThread";

  private static final List<String> ALL =
      Stream.concat(CLOCKS.stream(), Stream.of(CURRENT_THREAD, "java/lang/Thread.onSpinWait"))
          .toList();

  /// The parts of the JDK that wait, or tell the time to programs.
  private static final List<String> JDK =
      List.of(
          "java/util/concurrent/",
          "java/util/Timer",
          "java/util/Date",
          "java/util/GregorianCalendar",
          "java/util/Random",
          "java/time/Clock",
          "java/lang/VirtualThread",
          "sun/util/locale/provider/CalendarProviderImpl");

  /// Libraries that keep the real time, because they outlive a run.
  private static final List<String> UNTOUCHED =
      List.of(
          "dev/dcore/sim/threads/",
          "io/netty/",
          "ch/qos/logback/",
          "org/junit/",
          "org/apache/maven/",
          "org/gradle/",
          "org/jacoco/");

  private static final int POOL_COUNT_OFFSET = 8;

  private Redirects() {}

  /// The calls that are redirected in this class.
  static List<String> of(String name, @Nullable ClassLoader loader) {
    if (loader != null && loader != ClassLoader.getPlatformClassLoader()) {
      return beginsWithAny(name, UNTOUCHED) ? List.of() : ALL;
    }
    if (name.startsWith("java/util/concurrent/ThreadPerTaskExecutor")) {
      return ALL; // It finds its own threads by their identity.
    }
    return beginsWithAny(name, JDK) ? CLOCKS : List.of();
  }

  // No lambdas from here on: linking one loads classes, and this runs while a class is loaded.
  private static boolean beginsWithAny(String name, List<String> prefixes) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  /// @return the same array if the class has none of these calls
  static byte[] apply(byte[] original, List<String> calls) {
    if (calls.isEmpty()) {
      return original;
    }
    var pool = ClassFile.of().parse(original).constantPool();
    int bridge = pool.size() + 1;
    ByteBuffer bytes = ByteBuffer.wrap(original);
    int at = POOL_COUNT_OFFSET + Short.BYTES;
    for (PoolEntry entry : pool) {
      if (entry instanceof MethodRefEntry method && calls.contains(nameOf(method))) {
        bytes = bytes.array() == original ? ByteBuffer.wrap(original.clone()) : bytes;
        bytes.putShort(at + 1, (short) bridge);
      }
      at += 1 + length(bytes, at);
    }
    return bytes.array() == original ? original : withBridge(bytes.array(), at, pool.size());
  }

  private static String nameOf(MethodRefEntry method) {
    return method.owner().asInternalName().concat(".").concat(method.name().stringValue());
  }

  /// Of a constant, without its tag (JVMS 4.4).
  private static int length(ByteBuffer bytes, int at) {
    return switch (bytes.get(at)) {
      case PoolEntry.TAG_UTF8 -> 2 + Short.toUnsignedInt(bytes.getShort(at + 1));
      case PoolEntry.TAG_LONG, PoolEntry.TAG_DOUBLE -> 8;
      case PoolEntry.TAG_METHOD_HANDLE -> 3;
      case PoolEntry.TAG_CLASS,
          PoolEntry.TAG_STRING,
          PoolEntry.TAG_METHOD_TYPE,
          PoolEntry.TAG_MODULE,
          PoolEntry.TAG_PACKAGE ->
          2;
      default -> 4;
    };
  }

  /// Appends the bridge's name and class to the pool.
  private static byte[] withBridge(byte[] bytes, int poolEnd, int count) {
    byte[] name = Bridge.NAME.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(bytes.length + name.length + 6)
        .put(bytes, 0, poolEnd)
        .put((byte) PoolEntry.TAG_UTF8)
        .putShort((short) name.length)
        .put(name)
        .put((byte) PoolEntry.TAG_CLASS)
        .putShort((short) count)
        .put(bytes, poolEnd, bytes.length - poolEnd)
        .putShort(POOL_COUNT_OFFSET, (short) (count + 2))
        .array();
  }
}
