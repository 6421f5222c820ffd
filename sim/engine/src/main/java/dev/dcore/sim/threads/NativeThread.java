package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Memory;

/// Finds out cheaply whether the current thread is in a static initializer. Plain Java code would
/// need a stack walk. This class instead reads HotSpot's native thread structure, in which one word
/// points to the class being initialized. A virtual thread has no such structure, but an
/// initializer pins it to its carrier thread, so the carrier's structure gives the answer.
public final class NativeThread {
  /// Number of bytes of the structure to search. On Linux, the structure is slightly larger.
  private static final int THREAD_BYTES_MAX = 2_200;

  /// How many bytes of a `Class` object to search for its pointer to the native class structure.
  /// The exact offset depends on the size of the object header.
  private static final int CLASS_BYTES_MAX = 32;

  private static final Memory MEMORY = Memory.raw();
  private static final long ADDRESS = MEMORY.objectFieldOffset(Thread.class, "eetop");

  /// The offset of the word that points to the class being initialized; negative if it was not
  /// found.
  private static final int INITIALIZING = confirmed(offsetOf(NativeThread.class));

  /// Repeats the search for another class, because a single match could be a coincidence.
  private static final class Nested {
    static final int INITIALIZING = offsetOf(Nested.class);
  }

  private NativeThread() {}

  /// Returns the address of the thread's native structure, or 0 if the thread has ended.
  public static long address(Thread real) {
    return MEMORY.getLong(real, ADDRESS);
  }

  /// Returns false if the caller is certainly not in a static initializer. If the word's offset
  /// could not be found, this always returns true.
  public static boolean mayBeInInitializer() {
    return INITIALIZING < 0 || MEMORY.getLong(address(Internals.carrier()) + INITIALIZING) != 0;
  }

  private static int confirmed(int offset) {
    return offset == Nested.INITIALIZING && offset == offsetOf(NativeThread.class) ? offset : -1;
  }

  private static int offsetOf(Class<?> initializing) {
    long thread = address(Internals.carrier());
    for (int offset = 0; offset < THREAD_BYTES_MAX; offset += Long.BYTES) {
      long word = MEMORY.getLong(thread + offset);
      for (int field = Long.BYTES; word != 0 && field < CLASS_BYTES_MAX; field += Long.BYTES) {
        if (word == MEMORY.getLong(initializing, field)) {
          return offset;
        }
      }
    }
    return -1; // Not found.
  }
}
