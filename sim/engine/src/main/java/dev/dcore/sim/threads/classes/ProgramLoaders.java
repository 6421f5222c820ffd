package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.Lineage;
import dev.dcore.sim.threads.OwnJvm;
import dev.dcore.sim.threads.RaceHooks;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.Stacks;
import dev.dcore.sim.threads.patching.Patch;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Hooks for the class loaders that a simulated program creates. A hook that returns null lets the
/// original JDK method run; see [Patch].
///
/// The hooks record each loader's *creator*, which is the loader of the class that constructed it.
/// The creator, not the parent, determines which program a loader belongs to.
///
/// A loader that has not registered as parallel capable is called *serial*. The JVM locks a serial
/// loader in native code, which the simulator cannot intercept. These hooks therefore make every
/// loader look parallel capable to the JVM, and `Loads` emulates the lock.
@SuppressWarnings({"UnusedVariable", "ReferenceEquality"}) // Hook arguments are positional.
public final class ProgramLoaders {
  private static final String LOADER = "java/lang/ClassLoader";

  /// The key that marks a loader with the default parent.
  private static final String DEFAULT_PARENT = "dcore/default-parent";

  private static final MethodHandle LOAD =
      Mirrors.virtual(
          ClassLoader.class,
          "loadClass",
          MethodType.methodType(Class.class, String.class, boolean.class));

  private static final MethodHandle LOCK =
      Mirrors.virtual(
          ClassLoader.class,
          "getClassLoadingLock",
          MethodType.methodType(Object.class, String.class));

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private ProgramLoaders() {}

  /// Returns the parent that was passed to the loader's constructor, or null if the loader was
  /// created with the default parent.
  public static @Nullable ClassLoader explicitParentOf(ClassLoader loader) {
    return Mirrors.table(loader).containsKey(DEFAULT_PARENT) ? null : loader.getParent();
  }

  /// Records a new loader's creator. The patched method is called at the end of every `ClassLoader`
  /// constructor.
  @Patch(LOADER + ".nameAndId(Ljava/lang/ClassLoader;)")
  static void onLoaderCreated(Carrier carrier, ClassLoader loader) {
    if (loader instanceof RewritingLoader || !SharedState.isSimulated(carrier)) {
      return;
    }
    // `really` executes the code outside the simulation.
    ClassLoader creator = carrier.really(() -> STACK.walk(ProgramLoaders::firstNonJdkLoader));
    RewritingLoader root = RewritingLoader.behind(creator);
    if (creator != null && root != null) {
      var _ =
          carrier.really(
              () -> {
                root.onCreated(loader);
                return loader;
              });
      Mirrors.table(loader).put(Lineage.CREATOR, creator);
      if (carrier.really(() -> STACK.walk(ProgramLoaders::takesDefaultParent))) {
        Mirrors.table(loader).put(DEFAULT_PARENT, true);
      }
      if (Lineage.locksOf(loader) == null) {
        // Make the loader look parallel capable. Any map will do: the JVM only tests the field for
        // null, and a serial loader never uses it.
        Lineage.setLocks(loader, Mirrors.table(loader));
      }
    }
  }

  private static boolean takesDefaultParent(Stream<StackWalker.StackFrame> frames) {
    return frames.anyMatch(
        frame ->
            frame.getDeclaringClass() == ClassLoader.class
                && frame.getMethodName().equals("<init>")
                && frame.getDescriptor().equals("()V"));
  }

  private static @Nullable ClassLoader firstNonJdkLoader(Stream<StackWalker.StackFrame> frames) {
    return frames
        .map(StackWalker.StackFrame::getDeclaringClass)
        .filter(type -> !Stacks.isOfHook(type.getName()))
        .map(Class::getClassLoader)
        .filter(each -> each != null && each != ClassLoader.getPlatformClassLoader())
        .findFirst()
        .orElse(null);
  }

  /// Returns the simulated process's loader in place of the system class loader. The JDK then uses
  /// it as the default parent of new loaders, and to find URL handlers and file system providers.
  @Patch(
      value = LOADER + ".getSystemClassLoader()",
      callsIn = {LOADER, "java/net/URL", "java/nio/file/spi/FileSystemProvider"})
  static @Nullable ClassLoader systemLoader(Carrier carrier) {
    OwnJvm jvm = OwnJvm.current(carrier);
    return jvm == null ? null : jvm.loader();
  }

  /// Tells the simulator when a thread enters and leaves `loadClass`, the method through which the
  /// JVM loads classes. Methods that override it are rewritten to call `enterLoader` and
  /// `exitLoader` as well.
  @Patch(LOADER + ".loadClass(Ljava/lang/String;)")
  static @Nullable Object loadClass(Carrier carrier, ClassLoader loader, String name)
      throws Throwable {
    if (Lineage.creatorOf(loader) == null) {
      return null;
    }
    enterLoader(carrier, loader);
    try {
      return Objects.requireNonNullElse(
          (Class<?>) LOAD.invokeExact(loader, name, false), Patch.DONE);
    } finally {
      exitLoader(carrier);
    }
  }

  static void enterLoader(Carrier carrier, Object receiver) {
    SimThread thread = carrier.running();
    if (thread != null) {
      carrier.loads.enter(thread, receiver);
    }
  }

  static void exitLoader(Carrier carrier) {
    SimThread thread = carrier.running();
    if (thread != null) {
      carrier.loads.exit(thread);
    }
  }

  /// Returns the class loading lock, after waiting until it is free. The wait must happen here
  /// because the JDK's loaders synchronize on the returned object next, and the simulator cannot
  /// intercept that.
  @Patch(LOADER + ".getClassLoadingLock(Ljava/lang/String;)")
  static @Nullable Object classLoadingLock(Thread real, ClassLoader loader, String name) {
    if (Lineage.creatorOf(loader) == null
        || !(Lineage.locksOf(loader) instanceof Map<?, ?> locks)) {
      return null;
    }
    Object lock = Lineage.isSerial(loader) ? loader : locks.get(name);
    Carrier carrier = Carrier.of(real);
    if (carrier != null) {
      carrier.loads.awaitMonitor(lock);
    }
    return lock;
  }

  /// Shows the race detector the monitor that `loadClass` is about to enter. The locks of other
  /// loaders order nothing, because a run that reuses their classes does not take them.
  @Patch(value = LOADER + ".getClassLoadingLock(Ljava/lang/String;)", callsIn = LOADER)
  static @Nullable Object enterClassLoadingLock(Carrier carrier, ClassLoader loader, String name)
      throws Throwable {
    if (Lineage.creatorOf(loader) == null) {
      return null;
    }
    Object lock = (Object) LOCK.invokeExact(loader, name);
    RaceHooks.raceEnter(carrier, lock);
    return lock;
  }
}
