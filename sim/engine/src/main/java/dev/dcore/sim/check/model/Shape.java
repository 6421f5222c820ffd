package dev.dcore.sim.check.model;

import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.threads.agent.RawFields.Slot;
import java.io.PrintStream;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.Buffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Describes how the instances of one class hold their state, so that the model checker can compare
/// ([Fingerprint]) and save ([Snapshot]) them.
///
/// @param number a unique id that stands for the class in fingerprints
/// @param compared the fields that are compared to tell two states apart
/// @param references all fields that refer to other objects
/// @param mutable all fields that are not final
/// @param changes whether an instance's own elements or compared fields can change. Changes inside
///   the objects that it refers to do not count
record Shape(
    int number, Kind kind, Slot[] compared, Slot[] references, Slot[] mutable, boolean changes) {
  /// Marks the model checker's own objects, which a node may refer to but which are not node state.
  interface Stateless {}

  enum Kind {
    /// Has no state that matters.
    STATELESS,
    /// Immutable, and equal only to itself.
    CONSTANT,
    /// Immutable, and fully described by `toString`.
    TEXT,
    /// Compared by its fields, without regard to its identity: a record, a lambda or a boxed
    /// number.
    VALUE,
    /// An immutable list, compared by its elements.
    LIST_VALUE,
    /// A collection that is compared by its elements in order, whatever its capacity or tree shape.
    CONTAINER,
    ARRAY,
    OBJECT,
    /// Has state outside the heap, such as a thread or a file.
    FOREIGN
  }

  private static final Pattern STATELESS =
      Pattern.compile(
          "dev\\.dcore\\.(kernel\\.base\\.Choices?|sim\\.service\\.(SimulatedCluster|Trial|Clients))");

  /// Logger types, given by name because this module depends on none of these libraries.
  private static final List<String> LOGGERS =
      List.of(
          "java.lang.System$Logger",
          "java.util.logging.Logger",
          "org.slf4j.Logger",
          "org.apache.logging.log4j.Logger",
          "org.apache.commons.logging.Log");

  private static final Pattern HASH_TABLES =
      Pattern.compile(
          "java\\.util\\.(HashMap|Hashtable|concurrent\\.ConcurrentHashMap"
              + "|ImmutableCollections\\$(Set|Map)N)");
  private static final List<Class<?>> CONSTANTS =
      List.of(
          Enum.class,
          Class.class,
          ClassValue.class,
          MethodHandle.class,
          Pattern.class,
          Charset.class,
          Locale.class,
          ByteOrder.class,
          PrintStream.class,
          MessageTable.class,
          RecordCodec.class,
          SimProcess.class);
  private static final List<Class<?>> TEXTS =
      List.of(String.class, BigInteger.class, BigDecimal.class, Address.class);
  private static final List<Class<?>> HOLDERS =
      List.of(Collection.class, Map.class, ThreadLocal.class, Buffer.class, StringBuffer.class);
  private static final List<Class<?>> CONTAINERS =
      List.of(
          ArrayList.class,
          ArrayDeque.class,
          LinkedList.class,
          HashMap.class,
          LinkedHashMap.class,
          TreeMap.class,
          StringBuilder.class);
  private static final Pattern JDK_VALUES =
      Pattern.compile(
          "java\\.lang\\.(Boolean|Byte|Short|Character|Integer|Long|Float|Double)"
              + "|java\\.time\\.(Duration|Instant)|java\\.util\\.(Optional\\w*|UUID)");
  private static final Pattern JDK_LISTS =
      Pattern.compile("java\\.util\\.ImmutableCollections\\$List(12|N)");

  /// The JDK's classes whose whole state is in their fields.
  private static final Pattern JDK_OBJECTS =
      Pattern.compile(
          "java\\.lang\\.(Object|String\\$.*)|java\\.nio\\.Heap\\w+|java\\.io\\.(ByteArray|Data)\\w+"
              + "|java\\.time\\..*|java\\.util\\.(?!Timer|WeakHashMap|IdentityHashMap)[\\w$]+"
              + "|java\\.util\\.concurrent\\.(atomic\\.|Concurrent|CopyOnWrite|Completable).*");

  /// Fields in which the JDK's collections count their changes or cache their views.
  private static final Pattern BOOKKEEPING = Pattern.compile("modCount|keySet|values|entrySet");

  /// The fields that determine where a container puts elements that are added later. They are
  /// compared along with the elements.
  private static final Pattern ORDERING = Pattern.compile("comparator|accessOrder");

  private static final AtomicInteger NUMBERS = new AtomicInteger();
  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return read(type);
        }
      };

  static Shape of(Object object) {
    return SHAPES.get(object.getClass());
  }

  static boolean isJdk(Class<?> type) {
    String module = type.getModule().getName();
    return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
  }

  static boolean isLogger(ClassDesc type) {
    return LOGGERS.contains(type.packageName() + "." + type.displayName());
  }

  private static boolean isLogger(@Nullable Class<?> type) {
    return type != null
        && (LOGGERS.contains(type.getName())
            || isLogger(type.getSuperclass())
            || Stream.of(type.getInterfaces()).anyMatch(Shape::isLogger));
  }

  /// Whether this is a hash table whose order depends on the identity hash of a key.
  static boolean isOrderedByIdentity(Object object) {
    return HASH_TABLES.matcher(object.getClass().getName()).matches()
        && (object instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) object)
            .stream().anyMatch(Shape::hasIdentityHash);
  }

  private static boolean hasIdentityHash(@Nullable Object key) {
    if (key instanceof Record) {
      return Stream.of(of(key).references).anyMatch(it -> hasIdentityHash(it.reference(key)));
    }
    try {
      return key != null
          && key.getClass().getMethod("hashCode").getDeclaringClass() == Object.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Whether the object is a collection, buffer or similar holder of data that code may read back.
  static boolean holdsData(Object object) {
    return HOLDERS.stream().anyMatch(each -> each.isInstance(object));
  }

  /// Whether a snapshot must traverse the object's fields or elements.
  boolean hasParts() {
    return switch (kind) {
      case STATELESS, CONSTANT, TEXT, FOREIGN -> false;
      case VALUE, LIST_VALUE, CONTAINER, ARRAY, OBJECT -> true;
    };
  }

  private static Shape read(Class<?> type) {
    Kind kind = kind(type);
    List<Slot> compared = new ArrayList<>();
    List<Slot> references = new ArrayList<>();
    List<Slot> mutable = new ArrayList<>();
    boolean changes = kind == Kind.CONTAINER || kind == Kind.ARRAY;
    for (Class<?> declaringClass = type;
        declaringClass != null;
        declaringClass = declaringClass.getSuperclass()) {
      for (Field field : declaringClass.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers())) {
          continue;
        }
        Slot slot = Slot.of(field);
        boolean isCompared =
            kind == Kind.CONTAINER
                ? ORDERING.matcher(field.getName()).matches()
                : !isBookkeeping(field);
        if (isCompared) {
          compared.add(slot);
        }
        // A size of 0 marks a reference field.
        if (slot.bytes() == 0) {
          references.add(slot);
        }
        if (!Modifier.isFinal(field.getModifiers())) {
          mutable.add(slot);
          changes |= isCompared;
        }
      }
    }
    return new Shape(
        NUMBERS.getAndIncrement(),
        kind,
        compared.toArray(Slot[]::new),
        references.toArray(Slot[]::new),
        mutable.toArray(Slot[]::new),
        changes);
  }

  private static boolean isBookkeeping(Field field) {
    return isJdk(field.getDeclaringClass()) && BOOKKEEPING.matcher(field.getName()).matches();
  }

  private static Kind kind(Class<?> type) {
    String name = type.getName();
    if (type.isArray()) {
      return Kind.ARRAY;
    } else if (Stateless.class.isAssignableFrom(type)
        || STATELESS.matcher(name).matches()
        || isLogger(type)) {
      return Kind.STATELESS;
    } else if (CONSTANTS.stream().anyMatch(each -> each.isAssignableFrom(type))) {
      return Kind.CONSTANT;
    } else if (TEXTS.contains(type)) {
      return Kind.TEXT;
    } else if (CONTAINERS.contains(type)) {
      return Kind.CONTAINER;
    } else if (type.isRecord() || type.isHidden() || JDK_VALUES.matcher(name).matches()) {
      return Kind.VALUE;
    } else if (JDK_LISTS.matcher(name).matches()) {
      return Kind.LIST_VALUE;
    } else if (ThreadLocal.class.isAssignableFrom(type)) {
      return Kind.FOREIGN;
    }
    return !isJdk(type) || JDK_OBJECTS.matcher(name).matches() ? Kind.OBJECT : Kind.FOREIGN;
  }
}
