package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.OwnLoader;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.Enum.EnumDesc;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Hooks that trigger the simulator's own class [Initialization] wherever the JVM would initialize
/// a class. The simulator takes over initialization so that it can reuse a loaded class, and run
/// its static initializer again in each simulated run.
///
/// The hooks are called from the program's rewritten bytecode, and from the JDK's reflection code
/// (see [Patch]). The `carrier` parameter of each hook is the real thread that runs the caller.
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
public final class InitializationHooks {
  /// The class through which rewritten bytecode calls these hooks.
  public static final ClassDesc OWNER = Bridge.TYPE;

  /// The name prefix of the initialization checks. The [Bridge] calls these hooks only for a class
  /// whose initialization is [pending][Mirrors#pending].
  public static final String CHECK = Bridge.CHECK;

  /// The name of the hook that initializes a class and all types from which it inherits static
  /// fields.
  public static final String CHECK_FIELDS = CHECK + "Fields";

  /// The name of the hook that is called when a lambda is created. It initializes the lambda's
  /// interface if that has default methods, as the JVM would.
  public static final String CHECK_SUPERTYPE = CHECK + "Supertype";

  /// The name of the hooks through which an initializer writes a final field.
  public static final String ASSIGN = "assignStatic";

  /// Reflection hides synthetic methods with this prefix, as it hides the initializer.
  public static final String HIDDEN_PREFIX = Initialization.METHOD + "$";

  private static final String LOOKUP = "java/lang/invoke/MethodHandles$Lookup.";
  private static final String UNSAFE = "jdk/internal/misc/Unsafe.";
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

  static void requireInitializedFields(Thread carrier, Class<?> type) {
    Initialization pending = Mirrors.pending(type);
    if (pending != null) {
      pending.requireAllFields(Carrier.of(carrier));
    }
  }

  static void requireInitializedSupertype(Thread carrier, Class<?> type) {
    Initialization pending = Mirrors.pending(type);
    if (pending != null) {
      pending.requireAsSupertype(Carrier.of(carrier));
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

  /// A method handle calls this for each access to a static field.
  @Patch("java/lang/invoke/DirectMethodHandle.staticBase(Ljava/lang/Object;)")
  static void accessStatic(Thread carrier, Object handle) {
    if (Mirrors.staticBase(handle) instanceof Class<?> type) {
      requireInitialized(carrier, type);
    }
  }

  /// Tells the JDK that a class is uninitialized while the simulator has yet to initialize it. The
  /// JDK then creates a `VarHandle` that initializes the class on first use. Returning null leaves
  /// the answer to the JDK.
  @Patch(
      value = UNSAFE + "shouldBeInitialized(Ljava/lang/Class;)",
      callsIn = "java/lang/invoke/VarHandles")
  static @Nullable Boolean needsLazyHandle(Thread carrier, Object unsafe, Class<?> type) {
    return Mirrors.pending(type) == null ? null : Boolean.TRUE;
  }

  @Patch(
      value = UNSAFE + "ensureClassInitialized(Ljava/lang/Class;)",
      callsIn = "java/lang/invoke/LazyInitializingVarHandle")
  static @Nullable Object useLazyHandle(Thread carrier, Object unsafe, Class<?> type) {
    requireInitialized(carrier, type);
    return null;
  }

  /// Initializes a class when the JVM links one of its native methods. A native method has no
  /// bytecode into which an initialization check could be inserted.
  ///
  /// Once linking succeeds, the JVM never calls this hook for that method again, so a later run
  /// would skip the initialization. If a native library could supply the method, the class is
  /// therefore marked as not reusable.
  @Patch(
      "java/lang/ClassLoader.findNative(Ljava/lang/ClassLoader;Ljava/lang/Class;Ljava/lang/String;Ljava/lang/String;)")
  static void linkNative(Thread carrier, @Nullable ClassLoader loader, Class<?> type) {
    if (loader != null
        && RewritingLoader.behind(loader) != null
        && Mirrors.table(loader).get(type) instanceof Initialization initialization) {
      if (!OwnLoader.covers(loader)) {
        initialization.escape();
      }
      initialization.require(Carrier.of(carrier));
    }
  }

  /// Hides the synthetic initializer methods from reflection.
  ///
  /// @return the remaining methods, or null if there was nothing to hide
  public static Method @Nullable [] withoutInitializer(Method[] methods) {
    List<Method> visible = new ArrayList<>(methods.length);
    for (Method each : methods) {
      if (!each.isSynthetic() || !each.getName().startsWith(Initialization.METHOD)) {
        visible.add(each);
      }
    }
    return visible.size() == methods.length ? null : visible.toArray(new Method[0]);
  }

  /// Matches the enum labels of a pattern switch by name. The JDK would cache the constants of the
  /// first run, but each run creates new constants.
  @Patch(LABELS + ".test(Ljava/lang/Integer;Ljava/lang/Object;)")
  static Boolean matchesEnumLabel(Carrier carrier, Object labels, Integer index, Object value) {
    long offset = Memory.raw().objectFieldOffset(labels.getClass(), "enumDescs");
    return value instanceof Enum<?> constant
        && Memory.raw().getReference(labels, offset) instanceof EnumDesc<?>[] descriptors
        && descriptors[index].constantName().equals(constant.name())
        && descriptors[index]
            .constantType()
            .descriptorString()
            .equals(constant.getDeclaringClass().descriptorString());
  }
}
