package dev.dcore.sim.threads.classes;

import static java.lang.constant.ConstantDescs.CLASS_INIT_NAME;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.NativeThread;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Rewrites the stack traces of static initializers. In the simulator, [Initialization] runs a
/// static initializer as an ordinary method. This class makes it look as if the JVM had called it:
/// the initializer appears as `<clinit>`, directly above the code that triggered it.
///
/// Each instance filters the frames of one stack, from the top down. The methods marked with
/// [Patch] are *hooks*, which run at the start of the named JDK method. A hook returns null to let
/// that method continue.
@SuppressWarnings("UnusedVariable") // A hook must declare leading parameters that it ignores.
final class InitializerFrames {
  private static final Method TRACE = Privates.method(StackTraceElement.class.getName(), "of", 2);

  /// The class name of the most recent frame that was not hidden.
  private String lastVisibleClass = InitializerFrames.class.getName();

  private boolean isBelowInitializer;

  /// Advances to the next frame, whose class is `type`, and returns whether to hide it. For
  /// example, when `App.main` calls a method of the uninitialized class `Foo`, the stack is:
  ///
  /// ```
  /// Foo.$clinit          shown as <clinit>
  /// Initialization, ...  hidden: the simulator's frames
  /// Foo.method           hidden: the JVM would initialize Foo before entering this method
  /// App.main             shown
  /// ```
  private boolean hides(String type) {
    boolean isHook = Stacks.isOfHook(type);
    isBelowInitializer |=
        type.equals(Initialization.class.getName()) && !Stacks.isOfHook(lastVisibleClass);
    boolean hides = isBelowInitializer && (isHook || type.equals(lastVisibleClass));
    isBelowInitializer &= isHook;
    lastVisibleClass = hides ? lastVisibleClass : type;
    return hides;
  }

  @Patch("java/lang/StackStreamFactory.isReflectionFrame(Ljava/lang/Class;)")
  static @Nullable Boolean skipsFrame(Carrier carrier, Class<?> type) {
    Initialization running = initializing(carrier);
    return (running != null && running.frames.hides(type.getName())) ? Boolean.TRUE : null;
  }

  @Patch(
      value = "java/lang/StackTraceElement.of(Ljava/lang/Object;I)",
      callsIn = "java/lang/Throwable")
  static StackTraceElement @Nullable [] traceOfInitializer(Carrier carrier, Object raw, int depth) {
    if (initializing(carrier) == null) {
      return null;
    }
    InitializerFrames frames = new InitializerFrames();
    List<StackTraceElement> visible = new ArrayList<>();
    Object trace = Objects.requireNonNull(Privates.call(TRACE, null, raw, depth));
    for (StackTraceElement each : (StackTraceElement[]) trace) {
      if (!frames.hides(each.getClassName())) {
        visible.add(each);
      }
    }
    return visible.toArray(new StackTraceElement[0]);
  }

  /// Renames the initializer's frame to `<clinit>`, because Netty looks for that name in stack
  /// traces.
  @Patch("java/lang/StackTraceElement.computeFormat()")
  static void nameInitializer(Thread carrier, StackTraceElement frame) {
    if (Initialization.METHOD.equals(frame.getMethodName())) {
      long name = Memory.raw().objectFieldOffset(StackTraceElement.class, "methodName");
      Memory.raw().putReference(frame, name, CLASS_INIT_NAME);
    }
  }

  /// Applies the same renaming to `StackWalker` frames. It does nothing while the JVM may be
  /// running a real `<clinit>`, because `SharedState` must then be able to tell real initializers
  /// from simulated ones.
  @Patch("java/lang/StackFrameInfo.getMethodName()")
  static @Nullable String nameWalkedInitializer(Carrier carrier, StackWalker.StackFrame frame) {
    return initializing(carrier) == null || NativeThread.mayBeInInitializer()
        ? null
        : frame.toStackTraceElement().getMethodName();
  }

  private static @Nullable Initialization initializing(Carrier carrier) {
    SimThread thread = carrier.running();
    return thread == null ? null : (Initialization) thread.initializing;
  }
}
