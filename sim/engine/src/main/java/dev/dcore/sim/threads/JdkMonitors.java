package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Privates;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import java.util.Properties;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Simulator hooks that run before calls in which the JDK enters a monitor, as synchronized
/// collections do. A preempted thread may hold that monitor, for example in a callback of
/// `computeIfAbsent`.
///
/// Simulated threads take turns on one real thread, the [Carrier]. A thread in a static initializer
/// or a class loader is pinned to the carrier, so blocking on the monitor would hang the whole
/// simulation. For such a thread, these hooks first let the monitor's holder run until it releases
/// the monitor. See [PreemptedThreads].
@SuppressWarnings("ReferenceEquality") // A monitor belongs to an object's identity.
final class JdkMonitors {
  private static final String COLLECTIONS = Collections.class.getName();
  private static final String CONCURRENT_MAP = ConcurrentHashMap.class.getName();

  /// The fields that hold the monitor of a `Collections.synchronized…` wrapper or of one of its
  /// views.
  private static final List<Field> MUTEXES =
      List.of(
          Privates.field(COLLECTIONS + "$SynchronizedCollection", "mutex"),
          Privates.field(COLLECTIONS + "$SynchronizedMap", "mutex"));

  /// The fields that point from a view, such as a key set, to its backing map.
  private static final List<Field> BACKING =
      List.of(
          Privates.field(COLLECTIONS + "$SetFromMap", "m"),
          Privates.field(CONCURRENT_MAP + "$CollectionView", "map"));

  private static final Field BUCKETS = Privates.field(CONCURRENT_MAP, "table");

  private JdkMonitors() {}

  static void beforeRead(Carrier carrier, @Nullable Object receiver) {
    beforeCall(carrier, receiver, false);
  }

  static void beforeUpdate(Carrier carrier, @Nullable Object receiver) {
    beforeCall(carrier, receiver, true);
  }

  private static void beforeCall(Carrier carrier, @Nullable Object receiver, boolean updates) {
    // `carrier.loads` tracks the threads that are inside a class loader.
    boolean inClassLoader = carrier.loads.includes(carrier.running());
    if (!(inClassLoader || (!carrier.preempted.isEmpty() && NativeThread.mayBeInInitializer()))
        || carrier.where() != Where.THREAD) {
      return;
    }
    Object backing = read(BACKING, receiver);
    Object target = backing != null ? backing : receiver;
    Object monitor = isSynchronized(target, updates) ? target : read(MUTEXES, target);
    if (monitor != null) {
      carrier.preempted.freeForInitializer(held -> held == monitor);
      carrier.loads.awaitMonitor(monitor);
    } else if (updates && target instanceof ConcurrentHashMap<?, ?> table) {
      carrier.preempted.freeForInitializer(held -> isBucket(held, table));
      if (inClassLoader) {
        carrier.loads.awaitMonitors(held -> isBucket(held, table));
      }
    }
  }

  /// Returns the value of the first of these fields that the object has, or null if it has none of
  /// them.
  private static @Nullable Object read(List<Field> fields, @Nullable Object object) {
    for (int i = 0; i < fields.size(); i++) {
      if (fields.get(i).getDeclaringClass().isInstance(object)) {
        return Privates.get(fields.get(i), object);
      }
    }
    return null;
  }

  private static boolean isBucket(@Nullable Object monitor, ConcurrentHashMap<?, ?> table) {
    if (BUCKETS.getType().getComponentType().isInstance(monitor)
        && Privates.get(BUCKETS, table) instanceof Object[] buckets) {
      for (Object each : buckets) {
        if (each == monitor) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isSynchronized(@Nullable Object target, boolean updates) {
    return target instanceof Properties
        ? updates
        : target instanceof Hashtable || target instanceof Vector || target instanceof StringBuffer;
  }
}
