package dev.dcore.sim.loading;

import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tracks the classes that a program generates at run time, for example with CGLIB or Byte Buddy,
/// in a [ReusableLoader]. That loader serves several simulated runs, and the JVM cannot unload
/// individual classes. A class that an earlier run generated is therefore hidden until the current
/// run generates it again.
///
/// If a run generates different code under an old name, the new class is renamed with a suffix.
final class GeneratedClasses {
  /// Maximum number of hidden classes before the loader is no longer reused. Without a limit,
  /// classes with random names would accumulate. A mock has a small class for each of its methods.
  private static final int INVISIBLE_MAX = 10_000;

  static final String SUFFIX = "$$Again";

  private record Generated(byte[] file, Class<?> type) {}

  private final Map<String, Generated> generated = new ConcurrentSkipListMap<>();
  private final Map<String, Class<?>> visible = new ConcurrentSkipListMap<>();

  /// Maps original internal names to their suffixed names.
  private final Map<String, String> renamed = new TreeMap<>();

  Class<?> define(byte[] classBytes, Function<byte[], Class<?>> defineInJvm) {
    String internal;
    try {
      internal = ClassFile.of().parse(classBytes).thisClass().asInternalName();
    } catch (IllegalArgumentException _) {
      return defineInJvm.apply(classBytes); // Let the JVM report the malformed class.
    }
    String name = internal.replace('/', '.');
    Generated old = visible.containsKey(name) ? null : generated.get(name);
    if (old != null && Arrays.equals(old.file, withNewNames(classBytes))) {
      visible.put(name, old.type);
      return old.type;
    } else if (old != null) {
      renamed.put(internal, internal + SUFFIX);
    }
    Class<?> type = defineInJvm.apply(withNewNames(classBytes));
    // Never hide a proxy class: the JDK caches it, and would not generate it again in a later run.
    if (type.getSuperclass() != Proxy.class) {
      generated.put(name, new Generated(classBytes.clone(), type));
      visible.put(name, type);
    }
    return type;
  }

  /// Applies the renames to the constant pool. Plain byte replacement is safe, because a class file
  /// contains no absolute offsets.
  private byte[] withNewNames(byte[] file) {
    if (renamed.isEmpty()) {
      return file;
    }
    String bytes = new String(file, StandardCharsets.ISO_8859_1);
    for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
      if (entry instanceof Utf8Entry text) {
        String changed = renamed.getOrDefault(text.stringValue(), text.stringValue());
        for (Map.Entry<String, String> each : renamed.entrySet()) {
          changed = changed.replace('L' + each.getKey() + ';', 'L' + each.getValue() + ';');
        }
        bytes = bytes.replace(encoded(text.stringValue()), encoded(changed));
      }
    }
    return bytes.getBytes(StandardCharsets.ISO_8859_1);
  }

  /// Encodes the text as a `CONSTANT_Utf8_info` (JVMS 4.4.7). Each character of the result stands
  /// for one byte.
  private static String encoded(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    char[] head = {PoolEntry.TAG_UTF8, (char) (bytes.length >> 8), (char) (bytes.length & 0xff)};
    return new String(head) + new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /// Returns the version of a loaded class that the current run should see, or null if the class is
  /// hidden.
  @Nullable Class<?> current(Class<?> loaded) {
    return generated.containsKey(loaded.getName()) ? visible.get(loaded.getName()) : loaded;
  }

  boolean areReusable() {
    return renamed.isEmpty() && generated.size() - visible.size() <= INVISIBLE_MAX;
  }

  void reset() {
    visible.clear();
  }
}
