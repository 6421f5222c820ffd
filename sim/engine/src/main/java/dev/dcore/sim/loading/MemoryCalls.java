package dev.dcore.sim.loading;

import dev.dcore.sim.threads.races.Mode;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.constant.MethodTypeDesc;

/// Tells from a called method's name how it accesses memory. `VarHandle`, `Unsafe` and the atomic
/// classes all name their methods after the [Mode].
final class MemoryCalls {
  static final String ATOMIC = "java/util/concurrent/atomic/Atomic";
  static final String HANDLE = "java/lang/invoke/VarHandle";

  private MemoryCalls() {}

  static boolean isOfHandle(MemberRefEntry called) {
    return called.owner().name().equalsString(HANDLE);
  }

  /// Returns the mode of a call of `VarHandle` or `Unsafe`, or 0 if it accesses no variable.
  static int modeOf(MemberRefEntry called) {
    if (!isOfHandle(called) && !called.owner().asInternalName().endsWith("/misc/Unsafe")) {
      return 0;
    }
    int mode = modeOf(called.name().stringValue());
    MethodTypeDesc signature = MethodTypeDesc.ofDescriptor(called.type().stringValue());
    boolean isReference =
        !signature.returnType().isPrimitive()
            || (signature.parameterCount() > 1
                && !signature.parameterList().getLast().isPrimitive());
    return mode != 0 && isReference ? mode | Mode.REFERENCE : mode;
  }

  static int modeOf(String name) {
    boolean updates = name.contains("And");
    int mode =
        (updates || name.startsWith("get") ? Mode.READS : 0)
            | (updates || name.startsWith("set") || name.startsWith("put") ? Mode.WRITES : 0);
    if (mode == 0 || name.contains("Opaque") || (updates && name.contains("Plain"))) {
      return mode;
    } else if (name.contains("Acquire")) {
      return mode | Mode.ACQUIRES;
    } else if (name.contains("Release") || name.contains("Ordered")) {
      return mode | Mode.RELEASES;
    }
    return updates || name.contains("Volatile") ? Mode.strongest(mode) : mode | Mode.PLAIN;
  }

  /// Whether the call's first argument is the object that it accesses, if it is not a value.
  static boolean takesObject(MemberRefEntry called) {
    String descriptor = called.type().stringValue();
    return descriptor.startsWith("(L") || descriptor.startsWith("([");
  }

  /// Whether this is a method of an atomic class that may order less than a volatile access.
  static boolean isWeakAtomic(MemberRefEntry called, Outlines outlines) {
    String name = called.name().stringValue();
    return (name.endsWith("Plain")
            || name.endsWith("Opaque")
            || name.equals("weakCompareAndSet")
            || (name.contains("And") && Mode.isWeak(modeOf(name))))
        && outlines.base(called.owner().asInternalName()).startsWith(ATOMIC);
  }

  /// Whether the call may access any variable, in a mode that only the JDK knows.
  static boolean isIndirect(MemberRefEntry called) {
    String name = called.name().stringValue();
    return called.owner().name().equalsString("java/lang/invoke/MethodHandle")
        ? name.startsWith("invoke")
        : called.owner().name().equalsString("java/lang/reflect/Field")
            && called.type().stringValue().startsWith("(Ljava/lang/Object;")
            && modeOf(name) != 0;
  }

  /// Returns the mode of a fence, or 0 for another call. The owner does not matter, because
  /// libraries wrap fences under the same names.
  static int fenceOf(MemberRefEntry called) {
    return !called.type().equalsString("()V")
        ? 0
        : switch (called.name().stringValue()) {
          case "acquireFence", "loadFence", "loadLoadFence" -> Mode.ACQUIRES;
          case "releaseFence", "storeFence", "storeStoreFence" -> Mode.RELEASES;
          case "fullFence" -> Mode.ACQUIRES | Mode.RELEASES;
          default -> 0;
        };
  }

  /// Whether the class orders plain accesses with fences, and so lets them race by design.
  static boolean usesFences(ClassModel type) {
    for (PoolEntry entry : type.constantPool()) {
      if (entry instanceof MethodRefEntry called && fenceOf(called) != 0) {
        return true;
      }
    }
    // These nested classes rely on the fences of their outer class.
    return type.thisClass().asInternalName().startsWith("java/util/concurrent/ConcurrentSkipList");
  }
}
