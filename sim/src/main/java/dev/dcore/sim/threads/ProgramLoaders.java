package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Memory;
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
/// loader look parallel capable to the JVM, and [Loads] emulates the lock.
@SuppressWarnings({"UnusedVariable", "ReferenceEquality"}) // Hook arguments are positional.
final class ProgramLoaders {
  private static final String LOADER = "java/lang/ClassLoader";

  /// The key under which a loader's [table][Mirrors#table] stores its creator. It cannot collide
  /// with a class name.
  private static final String CREATOR = "dcore/creator";

  /// The key that marks a loader with the default parent.
  private static final String DEFAULT_PARENT = "dcore/default-parent";

  private static final Memory MEMORY = Memory.raw();
  private static final long TABLE = offset("classLoaderValueMap");
  private static final long LOCKS = offset("parallelLockMap");
  private static final long ASSERTION_LOCK = offset("assertionLock");

  private static final MethodHandle LOAD =
      Mirrors.virtual(
          ClassLoader.class,
          "loadClass",
          MethodType.methodType(Class.class, String.class, boolean.class));

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private ProgramLoaders() {}

  private static long offset(String field) {
    return MEMORY.objectFieldOffset(ClassLoader.class, field);
  }

  /// Returns the loader of the class that created `loader`, or null if no simulated program created
  /// it.
  static @Nullable ClassLoader creatorOf(ClassLoader loader) {
    return MEMORY.getReference(loader, TABLE) instanceof Map<?, ?> table
        ? (ClassLoader) table.get(CREATOR)
        : null;
  }

  /// Returns the parent that was passed to the loader's constructor, or null if the loader was
  /// created with the default parent.
  static @Nullable ClassLoader explicitParentOf(ClassLoader loader) {
    return Mirrors.table(loader).containsKey(DEFAULT_PARENT) ? null : loader.getParent();
  }

  /// Returns whether `loader` is `root`, or `root` can be reached from it by following parents and
  /// creators.
  static boolean stemsFrom(@Nullable ClassLoader loader, ClassLoader root) {
    return loader != null
        && (loader == root
            || stemsFrom(creatorOf(loader), root)
            || stemsFrom(loader.getParent(), root));
  }

  /// Returns whether the object is a serial loader that was made to look parallel capable. Such a
  /// loader can still be recognized, because its `assertionLock` field points to the loader itself.
  static boolean isSerial(Object object) {
    return object instanceof ClassLoader
        && MEMORY.getReference(object, ASSERTION_LOCK) == object
        && MEMORY.getReference(object, LOCKS) != null;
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
      Mirrors.table(loader).put(CREATOR, creator);
      if (carrier.really(() -> STACK.walk(ProgramLoaders::takesDefaultParent))) {
        Mirrors.table(loader).put(DEFAULT_PARENT, true);
      }
      if (MEMORY.getReference(loader, LOCKS) == null) {
        // Make the loader look parallel capable. Any map will do: the JVM only tests the field for
        // null, and a serial loader never uses it.
        MEMORY.putReference(loader, LOCKS, Mirrors.table(loader));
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
    Jvm jvm = Jvm.current(carrier);
    return jvm == null ? null : jvm.command.loader();
  }

  /// Tells the simulator when a thread enters and leaves `loadClass`, the method through which the
  /// JVM loads classes. Methods that override it are rewritten to call `enterLoader` and
  /// `exitLoader` as well.
  @Patch(LOADER + ".loadClass(Ljava/lang/String;)")
  static @Nullable Object loadClass(Carrier carrier, ClassLoader loader, String name)
      throws Throwable {
    if (creatorOf(loader) == null) {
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
    if (creatorOf(loader) == null
        || !(MEMORY.getReference(loader, LOCKS) instanceof Map<?, ?> locks)) {
      return null;
    }
    Object lock = isSerial(loader) ? loader : locks.get(name);
    Carrier carrier = Carrier.of(real);
    if (carrier != null) {
      carrier.loads.awaitMonitor(lock);
    }
    return lock;
  }
}
