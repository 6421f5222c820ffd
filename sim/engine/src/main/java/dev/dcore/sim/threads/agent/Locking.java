package dev.dcore.sim.threads.agent;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The stack and the monitors of a thread, as the JVM reads them for a thread dump.
@SuppressWarnings("ReferenceEquality") // A monitor belongs to an object's identity.
public final class Locking {
  private static final String SNAPSHOT = "jdk.internal.vm.ThreadSnapshot";
  private static final Method CREATE = Privates.method(SNAPSHOT, "create", 1);
  private static final Field STACK = Privates.field(SNAPSHOT, "stackTrace");
  private static final Field LOCKS = Privates.field(SNAPSHOT, "locks");
  private static final Field BLOCKER = Privates.field(SNAPSHOT, "blockerObject");
  private static final Field LOCKED = Privates.field(SNAPSHOT + "$ThreadLock", "obj");
  private static final Field DEPTH = Privates.field(SNAPSHOT + "$ThreadLock", "depth");

  private static final Memory MEMORY = Memory.raw();

  /// The mask for the lock state in an object's header. The value 01 means that the object is
  /// unlocked.
  private static final long LOCK_BITS = 3;

  private static final long UNLOCKED = 1;

  private Object[] lockEntries = new Object[0];
  private StackTraceElement[] frames = new StackTraceElement[0];
  private @Nullable Object[] held = new Object[0];
  private @Nullable Object wanted;
  private @Nullable StackTraceElement topFrame;

  private Locking() {}

  public static Locking of(Thread thread) {
    Locking locking = new Locking();
    Object snapshot = Privates.call(CREATE, null, thread);
    if (snapshot != null) {
      locking.read(snapshot);
    }
    return locking;
  }

  /// Returns false if the object's header shows that it is unlocked. This is much cheaper than a
  /// thread snapshot.
  public static boolean mayBeHeld(Object monitor) {
    return (MEMORY.getLong(monitor, 0) & LOCK_BITS) != UNLOCKED;
  }

  private void read(Object snapshot) {
    if (Privates.get(LOCKS, snapshot) instanceof Object[] locks) {
      lockEntries = locks;
      held = new Object[locks.length];
      for (int i = 0; i < locks.length; i++) {
        held[i] = Privates.get(LOCKED, locks[i]);
      }
    }
    if (Privates.get(STACK, snapshot) instanceof StackTraceElement[] stack && stack.length > 0) {
      frames = stack;
      topFrame = stack[0];
      wanted = isInWait() ? null : Privates.get(BLOCKER, snapshot);
    }
  }

  public boolean isInWait() {
    return topFrame != null && topFrame.getClassName().equals(Object.class.getName());
  }

  /// Returns the object that the thread is blocked on: the monitor that it is trying to enter, or
  /// the blocker that it passed to `LockSupport.park`. Returns null inside `Object.wait`.
  public @Nullable Object wanted() {
    return wanted;
  }

  public @Nullable Object[] held() {
    return held;
  }

  /// Returns the depth of the stack frame that locked the monitor at this index of [#held].
  public int depthOf(int index) {
    return (int) Objects.requireNonNull(Privates.get(DEPTH, lockEntries[index]));
  }

  public List<StackTraceElement> stack() {
    return List.of(frames);
  }

  /// Whether the thread holds the monitor, or has released it temporarily in `Object.wait`.
  public boolean holds(Object monitor) {
    for (Object each : held) {
      if (each == monitor) {
        return true;
      }
    }
    return false;
  }

  /// Whether both snapshots show a wait for the same monitor at the same source line.
  public boolean isSameWait(Locking other) {
    return wanted == other.wanted && topFrame != null && topFrame.equals(other.topFrame);
  }
}
