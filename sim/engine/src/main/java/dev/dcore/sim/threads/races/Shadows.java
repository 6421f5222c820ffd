package dev.dcore.sim.threads.races;

import dev.dcore.sim.threads.agent.Memory;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/// A weak map from objects to their [Shadow]s, with open addressing.
///
/// It hashes an object's address. Asking for its identity hash would change the hashes that the
/// program gets later, and with them the run. The garbage collector moves objects, so a miss counts
/// only if there was no collection since the table was built. Otherwise the table is rebuilt, which
/// also drops the dead objects. This requires a collector that moves objects only in pauses.
@SuppressWarnings("ReferenceEquality")
final class Shadows {
  /// The number of objects that are accessed in one *generation*. Accesses are forgotten after two
  /// generations, which bounds the memory for a large heap.
  static final int GENERATION_OBJECTS = 1 << 15;

  private static final int CAPACITY_MIN = 64;
  private static final Memory MEMORY = Memory.raw();
  private static final long FIRST_ELEMENT = MEMORY.arrayBaseOffset(Object[].class);

  /// The offset of the static field in which every collection stores its time, in milliseconds.
  private static final long COLLECTED = MEMORY.objectFieldOffset(SoftReference.class, "clock");

  private @Nullable Shadow[] table = {};

  /// The hash of each entry of `table`; 0 for a free one.
  private int[] hashes = {};

  private int size;
  private int generation = 1;
  private int accessedInGeneration;

  /// Holds a reference while its bits are read. The second element pads a compressed reference.
  private @Nullable Object[] holder = {};

  /// Refers to a new object, which the next collection frees or moves. It reveals a second
  /// collection within one millisecond.
  private WeakReference<Object> canary = new WeakReference<>(this);

  private int canaryHash;
  private long collectedMillis;

  Shadows() {
    rebuild();
  }

  @Nullable Shadow find(Object object) {
    while (true) {
      int hash = hash(object);
      int mask = hashes.length - 1;
      for (int i = hash & mask; hashes[i] != 0; i = (i + 1) & mask) {
        Shadow shadow = hashes[i] == hash ? table[i] : null;
        if (shadow != null && shadow.get() == object) {
          return shadow;
        }
      }
      if (MEMORY.getLong(SoftReference.class, COLLECTED) == collectedMillis
          && hash(canary.get()) == canaryHash) {
        return null;
      }
      rebuild();
    }
  }

  /// Returns the object's shadow, and creates it if necessary.
  Shadow of(Object object) {
    Shadow shadow = find(object);
    if (shadow == null) {
      if (2 * size >= table.length) {
        rebuild();
      }
      shadow = new Shadow(object);
      insert(shadow, object);
    }
    return shadow;
  }

  /// Like [#of], for an object whose variables are about to be accessed.
  Shadow forAccess(Object object) {
    Shadow shadow = of(object);
    if (shadow.generation != generation) {
      shadow.generation = generation;
      if (++accessedInGeneration == GENERATION_OBJECTS) {
        accessedInGeneration = 0;
        generation++;
        rebuild();
      }
    }
    return shadow;
  }

  int size() {
    return size;
  }

  private void insert(Shadow shadow, Object object) {
    int hash = hash(object);
    int mask = hashes.length - 1;
    int i = hash & mask;
    while (hashes[i] != 0) {
      i = (i + 1) & mask;
    }
    hashes[i] = hash;
    table[i] = shadow;
    size++;
  }

  private void rebuild() {
    @Nullable Shadow[] old = table;
    table = new Shadow[Math.max(CAPACITY_MIN, 4 * Integer.highestOneBit(size))];
    hashes = new int[table.length];
    holder = new Object[2]; // Storing into a young array is cheaper.
    size = 0;
    Object young = new Object();
    canary = new WeakReference<>(young);
    collectedMillis = MEMORY.getLong(SoftReference.class, COLLECTED);
    canaryHash = hash(young);
    for (Shadow shadow : old) {
      if (shadow != null && (shadow.generation >= generation - 1 || shadow.hasClock())) {
        Object alive = shadow.get();
        if (alive != null) {
          insert(shadow, alive);
        }
      }
    }
  }

  /// Returns a hash of the object's present address, which is never 0.
  private int hash(@Nullable Object object) {
    holder[0] = object;
    long address = MEMORY.getLong(holder, FIRST_ELEMENT);
    return (int) ((address * 0x9e3779b97f4a7c15L) >>> Integer.SIZE) | Integer.MIN_VALUE;
  }
}
