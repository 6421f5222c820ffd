package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.patching.Bridge;
import dev.dcore.sim.threads.patching.Exemption;
import dev.dcore.sim.threads.patching.Prefixes;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decides whether the calling thread may be preempted at its current *preemption point*. Such a
/// point is a call into the simulator (a *hook*) that was inserted into the program's bytecode.
///
/// Some locks outlive a simulated process, because they belong to the whole JVM or to the test. A
/// thread is never preempted while it holds one, because a crash of its process would leave the
/// lock held forever.
final class Preemptibility {
  /// The stack walker's estimated depth, chosen so that most stacks are fetched in one call into
  /// the JVM.
  private static final int USUAL_DEPTH = 22;

  private static final StackWalker STACK =
      StackWalker.getInstance(EnumSet.of(StackWalker.Option.RETAIN_CLASS_REFERENCE), USUAL_DEPTH);

  private static final String CONCURRENT_MAP = ConcurrentHashMap.class.getName();

  /// Common classes that are known to hold no JVM-wide monitor when they call the program.
  private static final List<String> SAFE_CALLERS =
      List.of(
          "java.lang.Thread",
          "java.lang.VirtualThread",
          "java.lang.Iterable",
          Bridge.TYPE_NAME,
          "java.util.ArrayList",
          "java.util.Arrays",
          "java.util.Comparator",
          "java.util.HashMap",
          "java.util.HashSet",
          "java.util.Iterator",
          "java.util.LinkedHashMap",
          "java.util.Optional",
          "java.util.Spliterator",
          "java.util.TimSort",
          "java.util.concurrent.",
          "java.util.stream.",
          "dev.dcore.sim.threads.",
          "dev.dcore.sim.machines.",
          "dev.dcore.sim.loading.");

  /// The classification of a stack frame's class.
  ///
  /// @param exemption the name under which the class forbids preemption, or null if it allows it
  /// @param isConcurrentMap whether the class is part of `ConcurrentHashMap`
  /// @param isUserCode whether the class belongs to the user's program
  /// @param hidesMonitors whether the class may enter a shared monitor without calling a hook
  private record Caller(
      @Nullable String exemption,
      boolean isConcurrentMap,
      boolean isUserCode,
      boolean hidesMonitors) {}

  private static final ClassValue<Caller> CALLERS =
      new ClassValue<>() {
        @Override
        protected Caller computeValue(Class<?> type) {
          String name = type.getName();
          boolean isConcurrentMap = name.startsWith(CONCURRENT_MAP);
          boolean hasHooks =
              type.getClassLoader() instanceof OwnLoader
                  || (type.getClassLoader() != null
                      && Lineage.creatorOf(type.getClassLoader()) != null);
          return new Caller(
              Exemption.ATOMIC_CALLBACKS.find(name),
              isConcurrentMap,
              Stacks.isUsers(name),
              isConcurrentMap || !(hasHooks || Prefixes.match(SAFE_CALLERS, name)));
        }
      };

  private Preemptibility() {}

  /// Returns the source location of the current preemption point, or an empty string if the thread
  /// must not be preempted. Use this for a point in a class that belongs to the current run alone.
  static String inOwnClass() {
    return describe(false, Walk::lineWithCaller);
  }

  /// Like [#inOwnClass], but for a preemption point in a class that is shared between runs. Such a
  /// class may be filling a static cache, so it is also not preempted inside a callback of a
  /// `ConcurrentHashMap`.
  static String inSharedClass() {
    return describe(true, Walk::lineWithCaller);
  }

  /// Like [#inOwnClass], but in the format of [Stacks#lineOf], so it can be compared with a frame.
  static String line() {
    return describe(false, Walk::line);
  }

  /// Like [#inOwnClass], for a point that no hook has reached, and whose line is known.
  static String inJdk(String line) {
    return describe(false, false, _ -> line);
  }

  private static String describe(boolean shared, Function<Walk, String> format) {
    return describe(shared, true, format);
  }

  private static String describe(boolean shared, boolean isInHook, Function<Walk, String> format) {
    Carrier carrier = Objects.requireNonNull(Carrier.current());
    SimThread thread = Objects.requireNonNull(carrier.running());
    // Never preempt a static initializer if the JVM itself runs it, or if several nodes share its
    // class. A crash would leave the class half initialized for all nodes.
    if (SharedState.initializesClass()
        || (thread.initializing != null && thread.home.machineJvm() == null && hasNodes(carrier))) {
      return ""; // Empty means that the thread must not be preempted here.
    }
    Walk walk = new Walk(shared, carrier.home().machineJvm());
    walk.previous = isInHook ? null : Preemptibility.class;
    STACK.forEach(walk);
    if (walk.exemption != null) {
      carrier.unexplored.add("races in calls from " + walk.exemption);
    }
    return walk.forbidsPreemption || holdsLastingMonitor(thread, walk.hidesMonitors)
        ? ""
        : format.apply(walk);
  }

  /// Summarizes the stack frames below the hook.
  private static final class Walk implements Consumer<StackWalker.StackFrame> {
    private final boolean shared;
    private final @Nullable OwnJvm jvm;

    /// The class of the previous frame; null within the hook.
    private @Nullable Class<?> previous;

    private StackWalker.@Nullable StackFrame point;

    /// The nearest caller in another class of the program. Reports include it, because a line
    /// inside a queue or a lock is rarely informative.
    private StackWalker.@Nullable StackFrame outer;

    @Nullable String exemption;
    boolean forbidsPreemption;
    boolean hidesMonitors;

    Walk(boolean shared, @Nullable OwnJvm jvm) {
      this.shared = shared;
      this.jvm = jvm;
    }

    String line() {
      return Stacks.lineOf(Objects.requireNonNull(point).toStackTraceElement());
    }

    String lineWithCaller() {
      // A generated class has no lines, and its name may differ between runs.
      return outer == null || outer.getFileName() == null || outer.getLineNumber() < 0
          ? line()
          : line() + " (from " + Stacks.lineOf(outer.toStackTraceElement()) + ")";
    }

    @Override
    public void accept(StackWalker.StackFrame frame) {
      Class<?> type = frame.getDeclaringClass();
      if (previous == null) {
        previous = type.getName().equals(Bridge.TYPE_NAME) ? type : null;
        return;
      }
      point = point == null ? frame : point;
      forbidsPreemption |= frame.isNativeMethod();
      if (!forbidsPreemption && type != previous) {
        previous = type;
        Caller caller = CALLERS.get(type);
        if (outer == null && caller.isUserCode && type != point.getDeclaringClass()) {
          outer = frame;
        }
        hidesMonitors |= caller.hidesMonitors;
        exemption = caller.exemption;
        forbidsPreemption =
            exemption != null
                || (shared && caller.isConcurrentMap)
                || (jvm != null && caller.isUserCode && isTestClass(type, jvm));
      }
    }
  }

  /// Whether the thread holds a monitor that outlives its process. Listing monitors costs as much
  /// as a thread dump, so it is avoided where possible.
  private static boolean holdsLastingMonitor(SimThread thread, boolean hidesMonitors) {
    List<Object> testObjects =
        thread.home.machineJvm() == null ? List.of() : thread.home.sharedObjects();
    if (!hidesMonitors && !thread.mayHoldJvmWideMonitor) {
      return !testObjects.isEmpty() && testObjects.stream().anyMatch(Thread::holdsLock);
    }
    for (Object monitor : Locking.of(thread.virtual).held()) {
      if (SharedState.isJvmWide(monitor) || isSharedByTest(monitor, testObjects)) {
        return true;
      }
    }
    thread.mayHoldJvmWideMonitor = false;
    return false;
  }

  /// Whether any thread belongs to a `LocalCluster` node. Unlike other processes, such a node
  /// shares its classes with the test.
  private static boolean hasNodes(Carrier carrier) {
    return carrier.threads().stream()
        .anyMatch(each -> each.home.machineJvm() == null && !each.home.equals(carrier.mainHome()));
  }

  /// Whether the calling thread of a process is using the object on behalf of the test. The test's
  /// code is never preempted there, so it needs no locks.
  static boolean actsForTest(SimThread thread, Object object) {
    OwnJvm jvm = thread.home.machineJvm();
    return jvm != null
        && (STACK.walk(
                frames ->
                    frames
                        .map(StackWalker.StackFrame::getDeclaringClass)
                        .anyMatch(type -> CALLERS.get(type).isUserCode && isTestClass(type, jvm)))
            || ObjectGraph.search(thread.home.sharedObjects(), object) == ObjectGraph.Result.FOUND);
  }

  /// Returns whether a user's class was loaded by the test rather than by the simulated process. An
  /// example is a checker object that the test shares with the process.
  static boolean isTestClass(Class<?> type, OwnJvm jvm) {
    ClassLoader loader = type.getClassLoader();
    if (loader == null || loader.equals(ClassLoader.getPlatformClassLoader())) {
      return false;
    }
    return !Lineage.stemsFrom(loader, jvm.loader());
  }

  /// Returns whether the monitor is an object that the test shares with the process, or may be a
  /// bucket of a `ConcurrentHashMap` that it shares.
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSharedByTest(@Nullable Object monitor, List<Object> shared) {
    boolean isBucket =
        monitor != null && monitor.getClass().getName().startsWith(CONCURRENT_MAP + "$");
    return shared.stream()
        .anyMatch(each -> each == monitor || (isBucket && each instanceof ConcurrentHashMap));
  }
}
