package dev.dcore.sim.threads.classes;

import dev.dcore.sim.threads.Carrier;
import dev.dcore.sim.threads.InitializationLock;
import dev.dcore.sim.threads.PreemptionHooks;
import dev.dcore.sim.threads.SharedState;
import dev.dcore.sim.threads.SimThread;
import dev.dcore.sim.threads.agent.StaticFields;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Initializes one class in place of the JVM, following the procedure of JLS 12.4.2. The simulator
/// has rewritten the class's static initializer as an ordinary method, so it can block, be
/// preempted, and run again after a [#reset]. A `carrier` parameter is the real thread that
/// executes the simulated run, or null if the caller is outside any run.
///
/// Only one thread of a run executes at a time, so the state needs no lock. The initializing thread
/// is recorded as this synchronizer's owner, so that `Deadlocks` can see which thread the waiters
/// are blocked on.
@SuppressWarnings({"serial", "ReferenceEquality"}) // Never serialized; threads have identity.
public final class Initialization extends InitializationLock {
  /// The name of the method that has the code of `<clinit>`.
  public static final String METHOD = "$clinit";

  /// The initializer's method handle is replaced after this many calls. This avoids the 128th call,
  /// at which the JDK would generate a specialized class for the handle.
  private static final int HANDLE_CALLS_MAX = 100;

  /// What a class file declares about its static state.
  ///
  /// @param fields the names of all static fields
  /// @param variables the static fields that are cleared when the class is reset
  /// @param hasCode whether the class has an initializer [#METHOD]
  /// @param precedesSubtypes whether initializing a subtype initializes this type first; false for
  ///   an interface without default methods
  public record Plan(
      Set<String> fields,
      List<StaticFields.Variable> variables,
      boolean hasCode,
      boolean precedesSubtypes,
      boolean isPreemptible) {}

  private enum State {
    NEW,
    RUNNING,
    DONE,
    FAILED
  }

  final StaticFields fields;

  /// Makes stack traces look as if the JVM had called the initializer.
  final InitializerFrames frames = new InitializerFrames();

  private final Plan plan;

  /// The instances for the direct supertypes, with the superclass first. Supertypes that the
  /// simulator does not initialize are omitted.
  private final List<Initialization> supertypes;

  private final List<Thread> waiters = new ArrayList<>();
  private State state = State.NEW;
  private @Nullable Throwable failure;
  private boolean hasEscaped;
  private @Nullable MethodHandle initializer;
  private int calls;

  private Initialization(Class<?> type, Plan plan, List<Initialization> supertypes) {
    super(type);
    this.plan = plan;
    this.supertypes = supertypes;
    this.fields = new StaticFields(type, plan.variables);
  }

  /// Takes over the initialization of a class that has just been defined.
  ///
  /// @return null if neither the class nor a supertype has anything to initialize
  public static @Nullable Initialization attach(Class<?> type, Plan plan) {
    List<Initialization> supertypes = new ArrayList<>();
    addTo(supertypes, type.getSuperclass());
    for (Class<?> each : type.getInterfaces()) {
      addTo(supertypes, each);
    }
    if (supertypes.isEmpty() && !plan.hasCode && plan.variables.isEmpty()) {
      return null;
    }
    Initialization initialization = new Initialization(type, plan, supertypes);
    Mirrors.table(type.getClassLoader()).put(type, initialization);
    Mirrors.pending(type, initialization);
    return initialization;
  }

  private static void addTo(List<Initialization> found, @Nullable Class<?> type) {
    ClassLoader loader = type == null ? null : type.getClassLoader();
    if (loader != null && Mirrors.table(loader).get(type) instanceof Initialization known) {
      found.add(known);
    }
  }

  /// Returns the class to the state in which it was loaded.
  public void reset() {
    fields.clear();
    waiters.clear();
    state = State.NEW;
    failure = null;
    setExclusiveOwnerThread(null);
    Mirrors.pending(type, this);
  }

  /// Whether code that outlives the run has initialized the class, and so may keep using it.
  public boolean hasEscaped() {
    return hasEscaped;
  }

  void escape() {
    hasEscaped = true;
  }

  boolean isDone() {
    return state == State.DONE;
  }

  /// Initializes the class that declares this static field (JVMS 5.4.3.2).
  ///
  /// @return whether such a class was found
  boolean requireField(@Nullable Carrier carrier, String name) {
    if (plan.fields.contains(name)) {
      require(carrier);
      return true;
    }
    for (int i = supertypes.size() - 1; i >= 0; i--) {
      if (supertypes.get(i).requireField(carrier, name)) {
        return true;
      }
    }
    return false;
  }

  /// Initializes every type whose static fields this one declares or inherits.
  void requireAllFields(@Nullable Carrier carrier) {
    require(carrier);
    for (int i = supertypes.size() - 1; i >= 0; i--) {
      supertypes.get(i).requireAllFields(carrier);
    }
  }

  /// Initializes the class if necessary, or waits while another thread initializes it.
  void require(@Nullable Carrier carrier) {
    SimThread thread = carrier == null ? null : carrier.running();
    if (state == State.NEW
        && thread != null
        && thread.initializing instanceof Initialization enclosing) {
      offerPreemption(thread.carrier, enclosing);
    }
    if (state == State.RUNNING && getExclusiveOwnerThread() != Thread.currentThread()) {
      await(carrier);
    }
    if (state == State.NEW) {
      initialize(carrier, thread);
    } else if (state == State.FAILED) {
      Error error = new NoClassDefFoundError("Could not initialize class " + type.getName());
      error.initCause(failure);
      throw error;
    }
    if (isDone() && isHierarchyInitialized()) {
      Mirrors.pending(type, null);
    }
  }

  /// Returns whether this type and all its supertypes have nothing left to initialize. Accesses to
  /// its static fields, including inherited ones, then need no further checks.
  private boolean isHierarchyInitialized() {
    for (int i = 0; i < supertypes.size(); i++) {
      Initialization each = supertypes.get(i);
      if (Mirrors.pending(each.type) != null && !each.isHierarchyInitialized()) {
        return false;
      }
    }
    return isDone() || (type.isInterface() && !plan.hasCode);
  }

  /// Lets the simulator preempt the thread when the initializer of `outer` triggers this one. The
  /// thread is about to take a second initialization lock, so a preemption here can expose a
  /// deadlock.
  ///
  /// The simulator chooses where to preempt by *site*, an id for a place in the code. Frameworks
  /// nest initializers thousands of times, so all classes of a package share one site. A subclass
  /// of `outer` gets its own site, because it is especially prone to deadlock: a thread that
  /// initializes the subclass first always takes the two locks in the opposite order.
  private void offerPreemption(Carrier carrier, Initialization outer) {
    if (plan.isPreemptible && outer.plan.isPreemptible && carrier.home().preemptsInitializers()) {
      String site = outer.type.isAssignableFrom(type) ? type.getName() : type.getPackageName();
      PreemptionHooks.point(carrier, site.hashCode(), false);
    }
  }

  private void await(@Nullable Carrier carrier) {
    if (carrier == null) {
      throw new NoClassDefFoundError(type.getName() + " is being initialized in a simulated run");
    } else if (!Thread.currentThread().isVirtual()) {
      throw carrier.refuse("needs " + type + ", whose initializer is blocked, and cannot wait");
    }
    Thread caller = Thread.currentThread();
    boolean interrupted = false;
    waiters.add(caller);
    while (state == State.RUNNING) {
      interrupted |= Thread.interrupted();
      LockSupport.park(this);
    }
    LockSupport.unpark(caller); // Restore any park permit that the wait consumed.
    if (interrupted) {
      caller.interrupt();
    }
  }

  private void initialize(@Nullable Carrier carrier, @Nullable SimThread thread) {
    InitializationLock outer = thread == null ? null : thread.initializing;
    hasEscaped |= carrier == null || SharedState.initializesSharedClass();
    state = State.RUNNING;
    setExclusiveOwnerThread(Thread.currentThread());
    try {
      if (!type.isInterface()) {
        requireSupertypes(carrier);
      }
      if (thread != null) {
        thread.initializing = this;
      }
      if (plan.hasCode) {
        initializer().invokeExact();
      }
      state = State.DONE;
    } catch (Throwable thrown) {
      state = State.FAILED;
      failure =
          new ExceptionInInitializerError(
              "Exception " + thrown + " [in thread \"" + Thread.currentThread().getName() + "\"]");
      failure.setStackTrace(thrown.getStackTrace());
      throw thrown instanceof Error error ? error : new ExceptionInInitializerError(thrown);
    } finally {
      if (thread != null) {
        thread.initializing = outer;
        thread.clock.onInitialized(type);
      }
      setExclusiveOwnerThread(null);
      while (!waiters.isEmpty()) {
        LockSupport.unpark(waiters.removeFirst());
      }
    }
  }

  private MethodHandle initializer() {
    if (initializer == null || ++calls % HANDLE_CALLS_MAX == 0) {
      initializer = Mirrors.initializer(type);
    }
    return initializer;
  }

  private void requireSupertypes(@Nullable Carrier carrier) {
    for (Initialization each : supertypes) {
      each.requireAsSupertype(carrier);
    }
  }

  void requireAsSupertype(@Nullable Carrier carrier) {
    if (type.isInterface()) {
      requireSupertypes(carrier);
    }
    if (plan.precedesSubtypes) {
      require(carrier);
    }
  }
}
