package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import dev.dcore.sim.threads.races.Access;
import dev.dcore.sim.threads.races.Mode;
import dev.dcore.sim.threads.races.ThreadClock;
import java.lang.invoke.MethodHandleInfo;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/// Passes to the race detector the accesses that do not name their variable. However a program
/// combines handles, reflection and updaters, the JDK ends up with an object, an offset and a
/// [Mode], and these hooks take them from there.
final class VariableHooks {
  private static final String DIRECT = "java/lang/invoke/DirectMethodHandle.";
  private static final String ATOMICS = "java.util.concurrent.atomic.";

  /// Where the flags of a `MemberName` keep its kind of reference.
  private static final int KIND_SHIFT = 24;

  private static final Memory MEMORY = Memory.raw();
  private static final long MEMBER = offset("DirectMethodHandle", "member");
  private static final long OFFSET = offset("DirectMethodHandle$Accessor", "fieldOffset");
  private static final long STATIC = offset("DirectMethodHandle$StaticAccessor", "staticOffset");
  private static final long CLASS = offset("MemberName", "clazz");
  private static final long TYPE = offset("MemberName", "type");
  private static final long FLAGS = offset("MemberName", "flags");

  private VariableHooks() {}

  private static long offset(String type, String field) {
    return MEMORY.objectFieldOffset(Privates.type("java.lang.invoke.".concat(type)), field);
  }

  /// Called before the user's code makes a call that may access a variable in a weak mode, and
  /// without a site after it.
  static void raceCaller(Carrier carrier, @Nullable String site, int flags) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.setCaller(site, flags);
    }
  }

  static void raceFence(Carrier carrier, int mode) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.fence(mode);
    }
  }

  static void raceAt(Carrier carrier, int mode, @Nullable Object owner, long offset) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      int flags = Mode.has(mode, Mode.WRITES) ? Access.WRITE : 0;
      boolean canRace = Mode.has(mode, Mode.PLAIN) && RaceHooks.checked(carrier, flags) != null;
      Object object = owner == null ? RaceHooks.OFF_HEAP : owner;
      carrier.detector().onOffset(thread, object, offset, mode, canRace);
    }
  }

  /// Called inside a `VarHandle` of a field or of an array's elements.
  static void raceInHandle(Carrier carrier, int mode, Object owner, long offset) {
    if (isReportedInHandle(owner)) {
      raceAt(carrier, mode, owner, offset);
    }
  }

  static void raceInArrayHandle(Carrier carrier, int mode, @Nullable Object array, int index) {
    if (array != null && array.getClass().isArray()) {
      Class<?> type = array.getClass();
      long offset = MEMORY.arrayBaseOffset(type) + (long) index * MEMORY.arrayIndexScale(type);
      raceAt(carrier, array instanceof Object[] ? mode | Mode.REFERENCE : mode, array, offset);
    }
  }

  /// Called after the user's code has used a `VarHandle`, which may be a view of bytes.
  static void raceAfterHandle(Carrier carrier, int mode, @Nullable Object owner, long offset) {
    if (owner != null && (owner instanceof byte[] || !isReportedInHandle(owner))) {
      raceAt(carrier, mode, owner, offset);
    }
  }

  /// The JDK's other objects count only where the caller has a probe, since the JVM's own machinery
  /// uses handles too.
  private static boolean isReportedInHandle(Object owner) {
    Class<?> type = owner.getClass();
    return type.getClassLoader() != null
        || type.isArray()
        || owner instanceof Class<?>
        || type.getName().startsWith(ATOMICS);
  }

  /// A method handle of an instance field, which reflection also uses, calls this method and then
  /// the next.
  @Patch(DIRECT + "fieldOffset(Ljava/lang/Object;)")
  static void raceAccessor(Carrier carrier, Object accessor) {
    ThreadClock thread = carrier.runningClock();
    if (thread != null) {
      thread.accessor = accessor;
    }
  }

  @Patch(DIRECT + "checkBase(Ljava/lang/Object;)")
  static void raceAccessorOwner(Carrier carrier, @Nullable Object owner) {
    ThreadClock thread = carrier.runningClock();
    Object accessor = thread == null ? null : thread.accessor;
    if (accessor != null && owner != null) {
      access(carrier, accessor, owner, MEMORY.getInt(accessor, OFFSET));
    }
  }

  @Patch(DIRECT + "staticOffset(Ljava/lang/Object;)")
  static void raceStaticAccessor(Carrier carrier, Object accessor) {
    access(carrier, accessor, null, MEMORY.getLong(accessor, STATIC));
  }

  private static void access(
      Carrier carrier, Object accessor, @Nullable Object owner, long offset) {
    ThreadClock thread = carrier.runningClock();
    Object member = MEMORY.getReference(accessor, MEMBER);
    if (thread == null
        || member == null
        || !(MEMORY.getReference(member, CLASS) instanceof Class<?> type)
        || type.getClassLoader() == null) {
      return;
    }
    int flags = MEMORY.getInt(member, FLAGS);
    int mode = flags >>> KIND_SHIFT < MethodHandleInfo.REF_putField ? Mode.READS : Mode.WRITES;
    if (!(MEMORY.getReference(member, TYPE) instanceof Class<?> value && value.isPrimitive())) {
      mode |= Mode.REFERENCE;
    }
    if (Modifier.isVolatile(flags)) {
      raceAt(carrier, Mode.strongest(mode), owner == null ? type : owner, offset);
    } else if (thread.hasCaller() && !Modifier.isFinal(flags)) {
      raceAt(carrier, mode | Mode.PLAIN, owner == null ? type : owner, offset);
    }
  }
}
