package dev.dcore.sim.threads.races;

import dev.dcore.sim.threads.agent.Memory;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Says whether a class of the JDK is unsafe for threads, or is a *view*: an iterator, a wrapper or
/// a part of another collection. A program's subclass counts as its JDK class if it is *plain*,
/// that is, overrides no public method. Any other may add locks.
final class JdkType {
  private static final List<String> UNSAFE =
      List.of(
          """
          java.lang.StringBuilder java.security.MessageDigest$Delegate
          java.security.MessageDigest$Delegate$CloneableDelegate java.text.DecimalFormat
          java.text.SimpleDateFormat java.util.ArrayDeque java.util.ArrayList java.util.BitSet
          java.util.EnumMap java.util.GregorianCalendar java.util.HashMap java.util.IdentityHashMap
          java.util.JumboEnumSet java.util.LinkedHashMap java.util.LinkedList
          java.util.PriorityQueue java.util.RegularEnumSet java.util.StringJoiner java.util.TreeMap
          java.util.WeakHashMap java.util.regex.Matcher java.util.zip.CRC32 javax.crypto.Cipher
          javax.crypto.Mac\
          """
              .split("\\s", -1));

  /// The fields in which views keep what they show, most specific first.
  private static final List<String> BACKING =
      List.of("i", "root", "m", "c", "q", "map", "base", "this$0");

  private static final long ABSENT = -1;
  private static final Memory MEMORY = Memory.raw();
  private static final JdkType OTHER = new JdkType(Object.class);

  private static final ClassValue<JdkType> BY_CLASS =
      new ClassValue<>() {
        @Override
        protected JdkType computeValue(Class<?> type) {
          return new JdkType(type);
        }
      };

  /// Whether all subclasses of each name are plain. The map is replaced on each change, because a
  /// concurrent one would call the detector.
  private static volatile Map<String, Boolean> subclasses = new TreeMap<>();

  final boolean isUnsafe;

  // The offsets of fields.
  private final long version;
  private final long backing;
  private final long mutex;

  private JdkType(Class<?> type) {
    isUnsafe = UNSAFE.contains(type.getName());
    boolean mayBeView =
        type.getPackageName().equals("java.util")
            && (Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || Iterator.class.isAssignableFrom(type));
    version = isUnsafe ? offset(type, List.of("modCount", "size"), int.class) : ABSENT;
    backing = mayBeView ? offset(type, BACKING, Object.class) : ABSENT;
    mutex = mayBeView ? offset(type, List.of("mutex"), Object.class) : ABSENT;
  }

  static JdkType of(Object object) {
    Class<?> type = object.getClass();
    while (type.getClassLoader() != null) {
      if (!subclasses.getOrDefault(type.getName(), false)) {
        return OTHER;
      }
      type = type.getSuperclass();
    }
    return BY_CLASS.get(type);
  }

  static synchronized void addSubclass(String name, boolean isPlain) {
    Map<String, Boolean> changed = new TreeMap<>(subclasses);
    changed.put(name, isPlain && changed.getOrDefault(name, true));
    subclasses = changed;
  }

  /// Whether instances count their structural changes. The count shows that a `computeIfAbsent` has
  /// only read, or that a `get` has reordered a `LinkedHashMap`.
  boolean hasVersion() {
    return version != ABSENT;
  }

  int version(Object object) {
    return hasVersion() ? MEMORY.getInt(object, version) : 0;
  }

  /// Returns what a view shows, or null for any other object.
  @Nullable Object backing(Object object) {
    return backing == ABSENT ? null : MEMORY.getReference(object, backing);
  }

  /// Returns the monitor of a synchronized wrapper, or null for any other object.
  @Nullable Object mutex(Object object) {
    return mutex == ABSENT ? null : MEMORY.getReference(object, mutex);
  }

  private static long offset(Class<?> type, List<String> names, Class<?> fieldType) {
    for (String name : names) {
      for (Class<?> each = type; each != null; each = each.getSuperclass()) {
        for (Field field : each.getDeclaredFields()) {
          if (field.getName().equals(name)
              && fieldType.isAssignableFrom(field.getType())
              && !Modifier.isStatic(field.getModifiers())) {
            return MEMORY.objectFieldOffset(each, name);
          }
        }
      }
    }
    return ABSENT;
  }
}
