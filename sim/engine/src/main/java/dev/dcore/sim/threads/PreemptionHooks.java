package dev.dcore.sim.threads;

import static java.lang.constant.ConstantDescs.CD_Class;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_String;
import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import dev.dcore.sim.threads.patching.Bridge;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Implements the hooks that a rewritten program calls, and emits the bytecode for those calls.
/// Most hooks are *preemption points*, places where the simulator may switch threads. The thread's
/// simulated process ([Home]) decides whether to do so.
///
/// A *site* is the ID of one preemption point. A class is *shared* if it outlives a run. The
/// `Carrier` is the real thread that runs the simulation.
public final class PreemptionHooks {
  /// A hook that rewritten code calls.
  public enum Hook {
    /// A plain preemption point.
    POINT("point", CD_int, CD_boolean),

    /// A preemption point that applies only in some runs, while a plain field is contended. The
    /// hook receives the IDs of the field and of the site.
    FIELD("fieldPoint", CD_int, CD_int),

    /// Called before the user's own code reads the wall clock, with the ID of the site.
    CLOCK("clockPoint", CD_int),

    /// Called at the top of a spin loop, with its position in the method. See [Spinners].
    SPIN("spinRepeats", CD_int),

    /// Called when a thread leaves a spin loop.
    SPIN_END("spinEnds"),

    /// Called at the start of a method that lacks its preemption points. The hook receives the text
    /// that reports this.
    EXEMPT("exemptCode", CD_String),

    /// A preemption point at a field access or call that could not be classified when the class was
    /// rewritten. The hook receives the class and the member, and preempts only if threads can
    /// communicate through that member.
    LATE("latePoint", CD_Class, CD_String, CD_boolean, CD_int, CD_boolean),

    /// A preemption point before a monitor is entered. The hook receives the monitor's object.
    MONITOR("monitorPoint", CD_Object, CD_int, CD_boolean),

    /// Like [#MONITOR], but never preempts. It is used in code that has no preemption points.
    ENTER("beforeMonitor", CD_Object),

    /// A preemption point before a call, which applies only if the receiver is a thread-safe
    /// collection. The hook receives that receiver.
    COLLECTION("collectionPoint", CD_Object, CD_int, CD_boolean),

    /// Takes the referent of a new weak or soft reference, and keeps it alive until the run ends.
    /// Otherwise the timing of garbage collection would affect the program's control flow.
    REFERENCE("keepReferent", CD_Object),

    /// Called with the receiver before a call that may enter a monitor inside the JDK. See
    /// [JdkMonitors].
    READ("beforeRead", CD_Object),

    /// Like [#READ], for a call that changes its receiver.
    UPDATE("beforeUpdate", CD_Object),

    /// Called in each iteration of a loop. It never preempts.
    LOOP("loopIteration"),

    /// Called with an exception just before it is thrown. See [AssertionHooks].
    THROW("errorRaised", CD_Object),

    /// Called after a monitor or a lock is released.
    RELEASED("released"),

    /// Called at the start of a shared class's static initializer.
    INITIALIZING("initializing");

    private final String method;

    @SuppressWarnings("ImmutableEnumChecker") // A descriptor is immutable.
    private final MethodTypeDesc type;

    Hook(String method, ClassDesc... parameters) {
      this.method = method;
      this.type = MethodTypeDesc.of(CD_void, parameters);
    }

    /// Emits a call to this hook. The arguments must already be on the stack. For a preemption
    /// point, the last two are its site and whether its class is shared.
    public void call(CodeBuilder code) {
      code.invokestatic(Bridge.TYPE, method, type);
    }
  }

  private static final ClassValue<Boolean> THREAD_SAFE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          String name = type.getName();
          return name.startsWith("java.util.concurrent.")
              || ConcurrentMap.class.isAssignableFrom(type)
              || name.startsWith("java.util.Collections$Synchronized")
              || name.equals("java.util.Collections$SetFromMap")
              || type == Vector.class
              || type == Hashtable.class
              || (type.getSuperclass() != null && get(type.getSuperclass()));
        }
      };

  private PreemptionHooks() {}

  /// Stops a thread that exceeds the run's [loop limit][Carrier#loopsLeft].
  public static void loopIteration(Carrier carrier) {
    if (--carrier.loopsLeft < 0
        && (carrier.where() == Where.THREAD || carrier.where() == Where.UNWINDING)) {
      carrier.freezeCaller();
    }
  }

  static void keepReferent(Carrier carrier, @Nullable Object referent) {
    if (referent != null) {
      carrier.keep(referent);
      SimThread thread = carrier.running();
      if (thread != null) {
        // Restart the count of System.gc() calls since this thread last created a reference.
        thread.collections = 0;
      }
    }
  }

  /// Called when a shared class's static initializer begins. The initializer executes only in the
  /// JVM's first run, so its preemption points must be ignored. Otherwise that run would differ
  /// from a later run of the same seed.
  static void initializing(Carrier carrier) {
    SimThread thread = carrier.running();
    if (thread != null) {
      thread.mayBeInitializing = true;
    }
  }

  static void exemptCode(Carrier carrier, String gap) {
    carrier.unexplored.add(gap);
  }

  /// Counts an access only where a point would count, because other code, such as a class loader,
  /// does not run again when classes are reused.
  static void fieldPoint(Carrier carrier, int field, int site) {
    SimThread thread = carrier.running();
    if (thread != null
        && carrier.where() == Where.THREAD
        && !carrier.loads.includes(thread)
        && thread.home.preemptsAtField(field)) {
      point(carrier, site, false);
    }
  }

  static void clockPoint(Carrier carrier, int site) {
    SimThread thread = carrier.running();
    if (thread != null
        && !thread.boosted
        && !thread.isInitializing()
        && carrier.where() == Where.THREAD
        && !carrier.loads.includes(thread)) {
      long nanos = thread.home.clockTickNanos(site, Preemptibility::inOwnClass);
      if (nanos > 0) {
        carrier.preempted.preempt(thread, nanos);
      }
      carrier.observer.onPoint(site);
    }
  }

  static void collectionPoint(
      Carrier carrier, @Nullable Object collection, int site, boolean shared) {
    if (collection != null && isThreadSafe(collection.getClass())) {
      point(carrier, site, shared);
    }
  }

  /// Whether the collection class is thread-safe, with a fast path for the most common classes.
  private static boolean isThreadSafe(Class<?> type) {
    if (type == ArrayList.class || type == LinkedHashMap.class || type == LinkedHashSet.class) {
      return false;
    }
    return type == ConcurrentHashMap.class || THREAD_SAFE.get(type);
  }

  @SuppressWarnings("ReferenceEquality") // A monitor belongs to an object's identity.
  static void monitorPoint(Carrier carrier, @Nullable Object monitor, int site, boolean shared) {
    point(carrier, site, shared);
    SimThread thread = carrier.running();
    if (thread != null && SharedState.isJvmWide(monitor)) {
      thread.mayHoldJvmWideMonitor = true;
    }
    if (monitor != null
        && !carrier.preempted.isEmpty()
        && NativeThread.mayBeInInitializer()
        && carrier.where() == Where.THREAD) {
      carrier.preempted.freeForInitializer(held -> held == monitor);
    }
    beforeMonitor(carrier, monitor);
  }

  static void beforeMonitor(Carrier carrier, @Nullable Object monitor) {
    carrier.loads.awaitMonitor(monitor);
  }

  /// Preempts a *boosted* thread again once it has released a lock. [PreemptedThreads] boosts a
  /// preempted thread, that is, resumes it early, when a static initializer on another thread needs
  /// its lock. If the boosted thread kept running, it might block on the class that is being
  /// initialized.
  static void released(Carrier carrier) {
    SimThread thread = carrier.running();
    if (thread != null && thread.boosted && carrier.where() == Where.THREAD) {
      carrier.preempted.preempt(thread, 1);
    }
  }

  /// Gives the process a chance to preempt the current thread. Points inside a class loader are
  /// ignored, because the JVM decides when classes are loaded.
  public static void point(Carrier carrier, int site, boolean shared) {
    visit(
        carrier, site, shared, shared ? Preemptibility::inSharedClass : Preemptibility::inOwnClass);
  }

  private static void visit(Carrier carrier, int site, boolean shared, Supplier<String> line) {
    SimThread thread = carrier.running();
    if (thread == null
        || thread.boosted
        || (shared && !carrier.preemptsSharedClasses())
        || carrier.where() != Where.THREAD
        || carrier.loads.handlePreemptionPoint(thread)
        || (thread.mayBeInitializing && SharedState.initializesSharedClass())) {
      return;
    }
    thread.mayBeInitializing = false;
    long nanos = thread.home.preemptionNanos(site, line);
    if (nanos > 0) {
      carrier.preempted.preempt(thread, nanos);
    }
    carrier.observer.onPoint(site);
  }

  /// A point inside a call of the JDK, which the program has made at this line. The carrier comes
  /// last, because [Bridge] takes any method that begins with it for a hook.
  public static void pointInJdk(String line, Carrier carrier) {
    visit(carrier, line.hashCode(), false, () -> Preemptibility.inJdk(line));
  }
}
