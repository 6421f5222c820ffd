package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Memory;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells which program a class loader belongs to, and how it locks. A loader's *creator* is the
/// loader of the class that constructed it. A *serial* loader has not registered as parallel
/// capable.
@SuppressWarnings("ReferenceEquality") // A program's loader may override equals.
public final class Lineage {
  /// The key under which a loader's `classLoaderValueMap` stores its creator. It cannot collide
  /// with a class name.
  public static final String CREATOR = "dcore/creator";

  private static final Memory MEMORY = Memory.raw();
  private static final long TABLE = offset("classLoaderValueMap");
  private static final long LOCKS = offset("parallelLockMap");
  private static final long ASSERTION_LOCK = offset("assertionLock");

  private Lineage() {}

  private static long offset(String field) {
    return MEMORY.objectFieldOffset(ClassLoader.class, field);
  }

  /// Returns the loader of the class that created `loader`, or null if no simulated program created
  /// it.
  public static @Nullable ClassLoader creatorOf(ClassLoader loader) {
    return MEMORY.getReference(loader, TABLE) instanceof Map<?, ?> table
        ? (ClassLoader) table.get(CREATOR)
        : null;
  }

  /// Returns whether `loader` is `root`, or `root` can be reached from it by following parents and
  /// creators.
  public static boolean stemsFrom(@Nullable ClassLoader loader, ClassLoader root) {
    return loader != null
        && (loader == root
            || stemsFrom(creatorOf(loader), root)
            || stemsFrom(loader.getParent(), root));
  }

  /// Returns whether the object is a serial loader that was made to look parallel capable. Such a
  /// loader can still be recognized, because its `assertionLock` field points to the loader itself.
  public static boolean isSerial(Object object) {
    return object instanceof ClassLoader
        && MEMORY.getReference(object, ASSERTION_LOCK) == object
        && MEMORY.getReference(object, LOCKS) != null;
  }

  /// Returns the loader's locks by class name, or null if the JVM sees the loader as serial.
  public static @Nullable Object locksOf(ClassLoader loader) {
    return MEMORY.getReference(loader, LOCKS);
  }

  public static void setLocks(ClassLoader loader, Map<?, ?> locks) {
    MEMORY.putReference(loader, LOCKS, locks);
  }
}
