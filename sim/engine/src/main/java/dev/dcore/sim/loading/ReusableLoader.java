package dev.dcore.sim.loading;

import dev.dcore.sim.runtime.Preemption;
import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.agent.Privates;
import dev.dcore.sim.threads.classes.Initialization;
import dev.dcore.sim.threads.classes.Mirrors;
import dev.dcore.sim.threads.classes.RewritingLoader;
import java.lang.reflect.Method;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import java.util.List;
import java.util.Queue;
import java.util.ResourceBundle;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A class loader that can be reused for consecutive simulation runs. Its [Resettable] classes stay
/// loaded and JIT-compiled, and each run executes their static initializers again. See
/// [LoaderPool].
@SuppressWarnings({"ReferenceEquality", "exports"}) // The CLI module uses no hook types.
public abstract class ReusableLoader extends SecureClassLoader implements RewritingLoader {
  private static final String INTROSPECTOR = "java.beans.Introspector";

  /// JDK classes with JVM-wide registries. If a run's `main` uses one of them, the registry could
  /// keep objects alive after the run. Simulated processes do not have this problem, because they
  /// get their own registries.
  private static final List<String> REGISTRIES =
      List.of(
          "java.sql.DriverManager",
          "java.security.Provider",
          "java.util.logging.Handler",
          "java.util.logging.Filter",
          "java.util.logging.Formatter",
          "java.net.ProxySelector",
          "java.net.Authenticator",
          "java.net.CookieHandler",
          "java.net.URLStreamHandler",
          "java.lang.ref.Cleaner",
          INTROSPECTOR,
          "javax.management.MBeanServer");

  /// Matches the packages that all runs share, but that are known not to keep any object after a
  /// run. `dev.dcore.node` is not listed, because its JSON mapper caches enum constants.
  private static final Pattern RETAINS_NOTHING =
      Pattern.compile(
          "dev\\.dcore\\.(sim|cli|kernel|postgres)\\.|org\\.(junit|opentest4j|apiguardian|slf4j)\\.");

  /// Maximum number of times that a loader is reused. This limits the buildup of things that a
  /// reset does not remove, such as lambda classes.
  private static final int RESETS_MAX = 500;

  static {
    registerAsParallelCapable();
  }

  private final @Nullable Preemption preemption;
  private final Queue<Class<?>> classes = new ConcurrentLinkedQueue<>();
  private final Queue<Initialization> initializations = new ConcurrentLinkedQueue<>();
  private final GeneratedClasses generated = new GeneratedClasses();

  /// The class files that are being defined now, and must not be rewritten a second time.
  private final Queue<byte[]> defining = new ConcurrentLinkedQueue<>();

  private volatile boolean discarded;
  private volatile boolean usesIntrospector;
  private int resets;

  /// Creates a loader.
  ///
  /// @param preemption determines where simulated threads can be preempted. It is null if the
  ///   classes run without simulated threads, and so need no scheduling hooks
  protected ReusableLoader(ClassLoader parent, @Nullable Preemption preemption) {
    super(parent);
    this.preemption = preemption;
  }

  /// Defines a class that stays visible in all later runs, unlike a class that the program
  /// generates.
  protected final Class<?> define(String name, Resettable.Code code, @Nullable CodeSource source) {
    defining.add(code.bytes());
    try {
      return register(defineClass(name, code.bytes(), 0, code.bytes().length, source), code);
    } finally {
      defining.remove(code.bytes());
    }
  }

  /// Rewrites a class that the program generates at run time, and defines it by calling
  /// `defineInJvm`. Returns null if the caller should define the class file unchanged.
  @Override
  public final @Nullable Class<?> define(
      ClassLoader target, byte[] file, boolean hidden, Function<byte[], Class<?>> defineInJvm) {
    Preemption preemptionMode = preemption;
    if (preemptionMode == null || defining.contains(file)) {
      return null;
    } else if (hidden) {
      return defineInJvm.apply(
          Carrier.outside(() -> DefinedCode.of(file, preemptionMode, true)).bytes());
    }
    Function<byte[], Class<?>> rewriteAndDefine =
        classBytes -> {
          Resettable.Code code =
              Carrier.outside(() -> DefinedCode.of(classBytes, preemptionMode, false));
          return register(defineInJvm.apply(code.bytes()), code);
        };
    return target == this ? generated.define(file, rewriteAndDefine) : rewriteAndDefine.apply(file);
  }

  private Class<?> register(Class<?> type, Resettable.Code code) {
    if (preemption != null) {
      LatePoints.rememberClassFile(type, code.original());
    }
    Initialization initialization =
        code.plan() == null ? null : Initialization.attach(type, code.plan());
    if (type.getClassLoader() == this) {
      classes.add(type);
      if (initialization != null) {
        initializations.add(initialization);
      }
      // A custom log level prevents reuse, because the JDK keeps all levels in a global table.
      if (!code.isReusable()
          || (type.getSuperclass() != null
              && type.getSuperclass().getName().equals("java.util.logging.Level"))) {
        discard();
      }
    }
    return type;
  }

  @Override
  public final @Nullable Class<?> current(Class<?> loaded) {
    return generated.current(loaded);
  }

  /// Checks a class that a run's `main` uses, and returns it. If that class might keep objects
  /// after the run, this loader is not reused.
  protected final Class<?> usedByMain(Class<?> type) {
    ClassLoader owner = type.getClassLoader();
    boolean mayKeepObjects =
        (owner == null || owner == getPlatformClassLoader())
            ? REGISTRIES.contains(type.getName())
            : !(owner instanceof ReusableLoader)
                && !RETAINS_NOTHING.matcher(type.getName()).lookingAt();
    if (mayKeepObjects && !type.isAnnotation()) {
      discard();
    }
    return type;
  }

  final Class<?> usedByProcess(Class<?> type) {
    if (type.getName().equals(INTROSPECTOR)) {
      usesIntrospector = true;
    }
    return type;
  }

  /// Clears the JDK's cached `BeanInfo` for this loader's classes. [#reset] cannot do this, because
  /// the cache is per thread group and so must be cleared from a simulated thread.
  public final void flushBeanInfo() {
    if (usesIntrospector) {
      Method flush = Carrier.outside(() -> Privates.method(INTROSPECTOR, "flushFromCaches", 1));
      classes.forEach(each -> Carrier.outside(() -> Privates.call(flush, null, each)));
    }
  }

  /// Prevents reuse of this loader. The parent is discarded too, because its objects may also have
  /// leaked.
  final void discard() {
    discarded = true;
    if (getParent() instanceof ReusableLoader parent) {
      parent.discard();
    }
  }

  boolean isReusable() {
    return !discarded
        && resets < RESETS_MAX
        && generated.areReusable()
        && classes.stream().noneMatch(Mirrors::isRedefined)
        && initializations.stream().noneMatch(Initialization::hasEscaped)
        && survives(getParent());
  }

  /// Whether the loader will still be available to a later run.
  static boolean survives(ClassLoader loader) {
    return !(loader instanceof ReusableLoader it) || it.isReusable();
  }

  final List<Class<?>> classes() {
    return List.copyOf(classes);
  }

  /// Clears the static state and the caches that the last run has left in this loader's classes.
  final void reset() {
    initializations.forEach(Initialization::reset);
    classes.forEach(Mirrors::clearCaches);
    generated.reset();
    resets++;
    ResourceBundle.clearCache(this);
  }
}
