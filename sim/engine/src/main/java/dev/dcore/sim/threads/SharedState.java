package dev.dcore.sim.threads;

import dev.dcore.sim.threads.patching.Exemption;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Isolates a simulated run from *shared* classes, whose static state outlives the run. The classes
/// of the simulator's loader and its ancestors are shared. Classes loaded for a simulated process
/// or by `dcore sim run` are not.
///
/// A shared class is initialized only once, in whichever run uses it first. If its initializer
/// consumed that run's random numbers or started a simulated thread, the run would differ from its
/// own replay. The initializers of shared classes therefore execute outside the simulation.
public final class SharedState {
  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  static {
    // Walk the stack once now, to preload the classes that a walk needs. Later walks happen inside
    // patched JDK methods, where no class may be loaded.
    boolean _ = initializesSharedClass();
  }

  private SharedState() {}

  /// Returns whether the calling thread's current work is simulated. It is if the thread belongs to
  /// a simulated process and is not initializing a shared class.
  public static boolean isSimulated(Carrier carrier) {
    if (!carrier.where().isInProcess()) {
      return false;
    }
    return !Thread.currentThread().isVirtual() || !initializesSharedClass();
  }

  /// Returns whether the calling thread's output depends on the JVM rather than on the seed. There
  /// are three such sources of output: the initializers of shared classes, the JDK's one-time
  /// warnings about native access and `Unsafe`, and a shared copy of Logback, which prints the real
  /// time.
  public static boolean emitsForJvm() {
    return initializesSharedClass()
        || STACK.walk(
            frames ->
                frames
                    .map(StackWalker.StackFrame::getDeclaringClass)
                    .anyMatch(
                        type ->
                            Exemption.JVM_WIDE_OUTPUT.covers(type.getName()) && isShared(type)));
  }

  public static boolean initializesSharedClass() {
    return initializes(SharedState::isShared);
  }

  public static boolean initializesClass() {
    return initializes(_ -> true);
  }

  private static boolean initializes(Predicate<Class<?>> wanted) {
    return NativeThread.mayBeInInitializer()
        && STACK.walk(
            frames ->
                frames
                    .filter(frame -> frame.getMethodName().equals("<clinit>"))
                    .anyMatch(frame -> wanted.test(frame.getDeclaringClass())));
  }

  /// Whether the object may be a JVM-wide singleton, such as an interned string, so that all runs
  /// share its monitor.
  @SuppressWarnings("ReferenceEquality")
  static boolean isJvmWide(@Nullable Object monitor) {
    if (monitor instanceof Class<?> type) {
      return isShared(type);
    } else if (monitor instanceof Enum<?> constant) {
      return isShared(constant.getDeclaringClass());
    }
    return monitor instanceof String
        || monitor instanceof Boolean
        || monitor instanceof Character
        || monitor instanceof Byte
        || monitor instanceof Short
        || monitor instanceof Integer
        || monitor instanceof Long
        || monitor == System.out
        || monitor == System.err;
  }

  public static boolean isShared(Class<?> type) {
    if (OwnLoader.covers(type.getClassLoader())) {
      return false;
    }
    ClassLoader loader = SharedState.class.getClassLoader();
    while (loader != null && !loader.equals(type.getClassLoader())) {
      loader = loader.getParent();
    }
    return Objects.equals(loader, type.getClassLoader())
        || type.getName().startsWith("dev.dcore.")
        || type.getName().startsWith("org.junit.");
  }
}
