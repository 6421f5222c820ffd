package dev.dcore.sim.threads;

import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import java.lang.Enum.EnumDesc;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Starts an [Initialization] wherever the JVM would initialize a class: in rewritten code, and in
/// the JDK's reflection. See [Patch].
@SuppressWarnings("UnusedVariable") // A hook takes the arguments before those that it needs.
public final class InitializationHooks {
  /// The class in which rewritten code finds the hooks.
  public static final ClassDesc OWNER = Bridge.TYPE;

  /// The name of the hooks that the [Bridge] calls only for a [pending][Mirrors#pending] class.
  public static final String CHECK = "requireInitialized";

  /// The name of the hooks through which an initializer writes a final field.
  public static final String ASSIGN = "assignStatic";

  private static final String LOOKUP = "java/lang/invoke/MethodHandles$Lookup.";
  private static final String NAMED = "(Ljava/lang/Class;Ljava/lang/String;Ljava/lang/Class;)";
  private static final String LABELS = "java/lang/runtime/SwitchBootstraps$ResolvedEnumLabels";

  private InitializationHooks() {}

  @Patch(
      "jdk/internal/reflect/MethodHandleAccessorFactory.ensureClassInitialized(Ljava/lang/Class;)")
  static void requireInitialized(Thread carrier, Class<?> type) {
    Initialization pending = Mirrors.pending(type);
    if (pending != null) {
      pending.require(Carrier.of(carrier));
    }
  }

  static void requireInitialized(Thread carrier, Class<?> owner, String field) {
    Initialization pending = Mirrors.pending(owner);
    if (pending != null) {
      boolean _ = pending.requireField(Carrier.of(carrier), field);
    }
  }

  static void assignStatic(Thread carrier, @Nullable Object value, Class<?> type, int index) {
    Objects.requireNonNull(Mirrors.pending(type)).fields.set(index, value, 0);
  }

  static void assignStatic(Thread carrier, long bits, Class<?> type, int index) {
    Objects.requireNonNull(Mirrors.pending(type)).fields.set(index, null, bits);
  }

  @Patch({
    LOOKUP + "ensureInitialized(Ljava/lang/Class;)",
    "sun/misc/Unsafe.allocateInstance(Ljava/lang/Class;)"
  })
  static void ensureInitialized(Thread carrier, Object receiver, Class<?> type) {
    requireInitialized(carrier, type);
  }

  /// No hook sees the use of such a handle, so its creation initializes the class.
  @Patch({
    LOOKUP + "findStaticGetter" + NAMED,
    LOOKUP + "findStaticSetter" + NAMED,
    LOOKUP + "findStaticVarHandle" + NAMED
  })
  static void findStaticField(Thread carrier, Object lookup, Class<?> owner, String field) {
    requireInitialized(carrier, owner, field);
  }

  @Patch({
    LOOKUP + "unreflectGetter(Ljava/lang/reflect/Field;)",
    LOOKUP + "unreflectSetter(Ljava/lang/reflect/Field;)",
    LOOKUP + "unreflectVarHandle(Ljava/lang/reflect/Field;)"
  })
  static void unreflectField(Thread carrier, Object lookup, Field field) {
    if (Modifier.isStatic(field.getModifiers())) {
      requireInitialized(carrier, field.getDeclaringClass());
    }
  }

  /// Reflection does not show the methods that the rewriting has added.
  ///
  /// @return null if there are none
  static Method @Nullable [] withoutInitializer(Method[] methods) {
    List<Method> shown = new ArrayList<>(methods.length);
    for (Method each : methods) {
      if (!each.isSynthetic() || !each.getName().equals(Initialization.METHOD)) {
        shown.add(each);
      }
    }
    return shown.size() == methods.length ? null : shown.toArray(new Method[0]);
  }

  /// Stack traces show an initializer under its original name, which Netty looks for.
  @Patch("java/lang/StackTraceElement.computeFormat()")
  static void nameInitializer(Thread carrier, StackTraceElement frame) {
    if (Initialization.METHOD.equals(frame.getMethodName())) {
      long name = Memory.raw().objectFieldOffset(StackTraceElement.class, "methodName");
      Memory.raw().putReference(frame, name, CLASS_INIT_NAME);
    }
  }

  /// So does a stack walk, except where [SharedState] looks for the initializers that the JVM runs.
  @Patch("java/lang/StackFrameInfo.getMethodName()")
  static @Nullable String nameWalkedInitializer(Carrier carrier, StackWalker.StackFrame frame) {
    SimThread thread = carrier.running();
    return thread == null || thread.initializing == null || NativeThread.mayBeInInitializer()
        ? null
        : frame.toStackTraceElement().getMethodName();
  }

  /// A pattern switch would remember the enum constants of its first run.
  @Patch(LABELS + ".test(Ljava/lang/Integer;Ljava/lang/Object;)")
  static Boolean matchesEnumLabel(Carrier carrier, Object labels, Integer index, Object value) {
    long offset = Memory.raw().objectFieldOffset(labels.getClass(), "enumDescs");
    return value instanceof Enum<?> constant
        && Memory.raw().getReference(labels, offset) instanceof EnumDesc<?>[] all
        && all[index].constantName().equals(constant.name())
        && all[index]
            .constantType()
            .descriptorString()
            .equals(constant.getDeclaringClass().descriptorString());
  }
}
