package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.agent.Privates;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes the private fields of `Class` objects, which HotSpot calls mirrors. The
/// simulator runs static initializers itself, and keeps each class's pending [Initialization] in
/// such a field. It also clears the JDK's caches in a `Class` before it reuses that class in
/// another run.
public final class Mirrors {
  private static final Memory MEMORY = Memory.raw();

  /// The offset of the field in which the simulator stores the pending initialization. The field is
  /// free for this, because the JDK uses it only in hidden classes.
  private static final long DATA = offset("classData");

  private static final long REDEFINITIONS = offset("classRedefinedCount");

  private static final long STATIC_BASE =
      MEMORY.objectFieldOffset(
          Privates.type("java.lang.invoke.DirectMethodHandle$StaticAccessor"), "staticBase");

  /// Offsets of the `Class` caches to clear between runs. A stale cache would keep the previous
  /// run's enum constants, or skip a class initialization.
  private static final long[] CACHES =
      Stream.of(
              "enumConstants",
              "enumConstantDirectory",
              "annotationData",
              "annotationType",
              "reflectionData",
              "classValueMap")
          .mapToLong(Mirrors::offset)
          .toArray();

  private static final Method TABLE =
      Privates.method("java.lang.ClassLoader", "createOrGetClassLoaderValueMap", 0);

  private static final MethodType NO_ARGUMENTS = MethodType.methodType(void.class);

  private static final MethodHandles.Lookup TRUSTED =
      (MethodHandles.Lookup)
          Objects.requireNonNull(
              MEMORY.getReference(
                  MethodHandles.Lookup.class,
                  MEMORY.objectFieldOffset(MethodHandles.Lookup.class, "IMPL_LOOKUP")));

  private Mirrors() {}

  private static long offset(String field) {
    return MEMORY.objectFieldOffset(Class.class, field);
  }

  /// Returns the class's pending initialization, or null if the class and all its supertypes are
  /// initialized.
  static @Nullable Initialization pending(@Nullable Class<?> type) {
    return type != null && MEMORY.getReference(type, DATA) instanceof Initialization pending
        ? pending
        : null;
  }

  static void pending(Class<?> type, @Nullable Initialization initialization) {
    MEMORY.putReference(type, DATA, initialization);
  }

  /// The class whose static field this method handle accesses.
  static @Nullable Object staticBase(Object handle) {
    return MEMORY.getReference(handle, STATIC_BASE);
  }

  /// Returns the JDK's internal map for attaching data to a class loader. The map lives as long as
  /// the loader.
  @SuppressWarnings("unchecked") // The map holds keys and values of any type.
  public static Map<Object, Object> table(ClassLoader loader) {
    return (Map<Object, Object>) Objects.requireNonNull(Privates.call(TABLE, loader));
  }

  static MethodHandle initializer(Class<?> type) {
    try {
      return TRUSTED.findStatic(type, Initialization.METHOD, NO_ARGUMENTS);
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof LinkageError cause ? cause : new LinkageError(e.toString(), e);
    }
  }

  /// Returns a handle for a virtual method, ignoring access checks. Unlike reflection, a handle
  /// adds no stack frames and does not wrap exceptions.
  static MethodHandle virtual(Class<?> type, String name, MethodType signature) {
    try {
      return TRUSTED.findVirtual(type, name, signature);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.toString(), e);
    }
  }

  public static void clearCaches(Class<?> type) {
    for (long cache : CACHES) {
      MEMORY.putReference(type, cache, null);
    }
  }

  /// Whether an agent has changed the class since it was loaded.
  public static boolean isRedefined(Class<?> type) {
    return MEMORY.getInt(type, REDEFINITIONS) != 0;
  }

  /// Whether the static initializer has yet to run.
  public static boolean isUninitialized(Class<?> type) {
    Initialization pending = pending(type);
    return MEMORY.shouldBeInitialized(type) || (pending != null && !pending.isDone());
  }
}
