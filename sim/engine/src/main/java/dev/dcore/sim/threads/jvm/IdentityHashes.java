package dev.dcore.sim.threads.jvm;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Internals;
import dev.dcore.sim.threads.NativeThread;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.RealMocks;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.classes.RewritingLoader;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.reflect.Proxy;
import java.security.ProtectionDomain;
import org.jspecify.annotations.Nullable;

/// Makes identity hashes deterministic, so that a `HashSet` of arbitrary objects has the same order
/// in every run of a seed.
///
/// HotSpot generates an object's hash on first use, with a per-thread xorshift generator whose
/// state is four words: W, X, Y and Z. Before each call that may generate a hash, this class
/// overwrites that state so that it yields the desired value. The `carrier` parameters are the real
/// thread whose generator is used.
///
/// Classes and enum constants outlive a run, so their hashes are derived from their names, even on
/// threads outside a simulation. Other objects get their hashes from a counter, and each run has
/// one counter per class. A single counter would not work: the JDK hashes some of its own objects
/// only in a JVM's first run, so all later hashes in that run would differ from those in a repeat.
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
public final class IdentityHashes {
  /// The length of a run's counter table. The table uses open addressing, and each entry takes two
  /// ints: a class's counter and the hash of the class's name.
  private static final int COUNTERS = Carrier.HASH_COUNTERS;

  /// The maximum number of table entries to search. If none of them is free, the class shares
  /// another class's counter.
  private static final int PROBES_MAX = 64;

  private static final int HASH_MASK = Integer.MAX_VALUE;

  /// Number of bytes of HotSpot's thread structure to search for the generator, which is near the
  /// start.
  private static final int THREAD_BYTES_MAX = 1_400;

  /// The offset of X from W. The generator's state is the words W, X, Y and Z. If X is 0, the next
  /// hash depends only on W.
  private static final int X_OFFSET = Integer.BYTES;

  private static final Memory MEMORY = Memory.raw();

  /// Caches the names of classes that are neither hidden nor proxies, to save two native calls.
  /// Races are harmless: a lost update only repeats the check.
  private static final @Nullable String[] STABLE_NAMES = new String[1 << 13];

  /// The offset of W in HotSpot's thread structure; negative on a JVM that generates hashes
  /// differently.
  private static final long GENERATOR = findGenerator();

  private IdentityHashes() {}

  /// Finds W, which holds the most recently generated hash.
  private static long findGenerator() {
    long thread = NativeThread.address(Internals.carrier());
    for (int offset = 0; offset < THREAD_BYTES_MAX; offset += Integer.BYTES) {
      if (holdsLatestHash(thread + offset) && controlsNextHash(thread + offset)) {
        return offset;
      }
    }
    return -1; // Not found.
  }

  /// Whether the word at this address holds the latest hash. Checks twice to rule out a
  /// coincidence.
  private static boolean holdsLatestHash(long address) {
    for (int i = 0; i < 2; i++) {
      if (System.identityHashCode(new Object()) != (MEMORY.getInt(address) & HASH_MASK)) {
        return false;
      }
    }
    return true;
  }

  private static boolean controlsNextHash(long generator) {
    int w = MEMORY.getInt(generator);
    int x = MEMORY.getInt(generator + X_OFFSET);
    MEMORY.putInt(generator + X_OFFSET, 0);
    boolean controlsNextHash = System.identityHashCode(new Object()) == hashOf(w);
    MEMORY.putInt(generator + X_OFFSET, x);
    return controlsNextHash;
  }

  private static int hashOf(int w) {
    return (w ^ (w >>> 19)) & HASH_MASK;
  }

  /// Replaces calls to `hashCode`. Common key types that always override the method take a fast
  /// path, since they need no identity hash.
  public static int hashCode(Thread carrier, Object object) {
    return object instanceof String
            || object instanceof Integer
            || object instanceof Long
            || object instanceof Record
        ? object.hashCode()
        : assignHash(carrier, object, false);
  }

  /// Replaces calls of `System.identityHashCode`.
  static int identityHashCode(Thread carrier, @Nullable Object object) {
    return object == null ? 0 : assignHash(carrier, object, true);
  }

  /// Assigns a class's hash early. The JVM would generate it during linking, where no hook can run.
  @Patch("java/lang/ClassLoader.addClass(Ljava/lang/Class;)")
  static void onDefined(Thread carrier, ClassLoader loader, Class<?> type) {
    int _ = assignHash(carrier, type, true);
  }

  /// Primes the generator, and returns the object's hash. Calls `System.identityHashCode` if
  /// `identity` is true, and otherwise the object's `hashCode`.
  @SuppressWarnings("EnumOrdinal") // The ordinal is the same in every JVM.
  private static int assignHash(Thread carrier, Object object, boolean identity) {
    int[] counters = null;
    int key;
    Carrier run = Carrier.of(carrier);
    if (object instanceof Class<?> type) {
      key = nameHash(type);
      if (!hasStableName(type) && type.isHidden() && OwnLoader.covers(type.getClassLoader())) {
        // The JVM already gave this hidden class a random hash when it defined it. Ignore that
        // hash.
        return key & HASH_MASK;
      }
    } else if (object instanceof Enum<?> constant) {
      key = nameHash(constant.getDeclaringClass()) * 31 + constant.ordinal() + 1;
    } else if (run != null && object instanceof String text) {
      key = text.hashCode(); // A literal may outlive the run, so hash its content.
    } else if (run != null) {
      // Only an earlier mock causes lookups, so they must not advance the program's counters.
      key = ~nameHash(object.getClass()) * (RealMocks.isLookingUp() ? 31 : 1);
      counters = outlivesRun(object) ? null : run.hashCounters;
    } else {
      return callHash(object, identity);
    }
    if (GENERATOR < 0) {
      return callHash(object, identity);
    }
    int counter = counters == null ? 0 : counterIndex(key, counters);
    int w = mix(key, counters == null ? 0 : counters[counter]);
    long generator = NativeThread.address(carrier) + GENERATOR;
    int oldX = MEMORY.getInt(generator + X_OFFSET);
    int oldW = MEMORY.getInt(generator);
    MEMORY.putInt(generator + X_OFFSET, 0);
    MEMORY.putInt(generator, w);
    try {
      int hash = callHash(object, identity);
      if (counters != null && hash == hashOf(w)) {
        counters[counter]++;
      }
      return hash;
    } finally {
      // Restore the generator only if the real thread still exists. A `hashCode` that blocked may
      // have resumed on another real thread.
      if (NativeThread.address(carrier) != 0) {
        MEMORY.putInt(generator + X_OFFSET, oldX);
        MEMORY.putInt(generator, oldW);
      }
    }
  }

  /// Returns whether the object, and therefore its hash, survives into later runs when a class
  /// loader is reused. This is true of non-capturing lambdas, for example, because they are
  /// singletons.
  private static boolean outlivesRun(Object object) {
    Class<?> type = object.getClass();
    if (hasStableName(type)) {
      return (object instanceof ClassLoader && object instanceof RewritingLoader)
          || type == Module.class
          || type == ProtectionDomain.class;
    }
    return type.getClassLoader() instanceof RewritingLoader
        && type.isHidden()
        && type.getDeclaredFields().length == 0;
  }

  private static int counterIndex(int key, int[] counters) {
    int offset = mix(key, 0) & (COUNTERS - 2);
    for (int i = 0; i < PROBES_MAX && counters[offset] != 0 && counters[offset + 1] != key; i++) {
      offset = (offset + 2) & (COUNTERS - 1);
    }
    if (counters[offset] == 0) {
      counters[offset + 1] = key;
    }
    return offset;
  }

  private static int callHash(Object object, boolean identity) {
    return identity ? System.identityHashCode(object) : object.hashCode();
  }

  /// Returns a hash of the class's name. For lambdas and proxies, it omits the numbers that differ
  /// between JVMs.
  private static int nameHash(Class<?> type) {
    String name = type.getName();
    if (hasStableName(type)) {
      return name.hashCode();
    }
    return type.isHidden() ? name.substring(0, name.indexOf('/')).hashCode() : 1;
  }

  private static boolean hasStableName(Class<?> type) {
    String name = type.getName();
    int slot = name.hashCode() & (STABLE_NAMES.length - 1);
    if (!name.equals(STABLE_NAMES[slot])) {
      if (type.isHidden() || type.getSuperclass() == Proxy.class) {
        return false;
      }
      STABLE_NAMES[slot] = name;
    }
    return true;
  }

  /// The finalizer of SplitMix64.
  private static int mix(int key, int number) {
    long bits = ((long) key << 32 | number) * 0x9e3779b97f4a7c15L;
    bits = (bits ^ (bits >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return (int) (bits ^ (bits >>> 31));
  }
}
