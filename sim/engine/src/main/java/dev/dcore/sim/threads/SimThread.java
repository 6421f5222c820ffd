package dev.dcore.sim.threads;

import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.agent.Memory;
import dev.dcore.sim.threads.races.ThreadClock;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinWorkerThread;
import org.jspecify.annotations.Nullable;

/// One simulated thread. It wraps a virtual thread, and acts as that thread's scheduler. When a
/// program starts a platform thread, a virtual *stand-in* runs in its place.
///
/// The thread belongs to a simulated process, its `Home`. It executes on the `Carrier`, the real
/// thread that runs the simulation. In one *step*, it runs until it blocks or is preempted.
public final class SimThread implements Executor {
  private static final Memory MEMORY = Memory.raw();

  /// The offset of the `Thread` field that links a platform thread to its stand-in. The field is
  /// otherwise unused, because the platform thread never runs. The link is weak, because a static
  /// field may retain the platform thread after the run.
  private static final long STAND_IN =
      MEMORY.objectFieldOffset(Thread.class, "scopedValueBindings");

  public final Carrier carrier;
  final Thread virtual;

  /// The `Thread` that the program sees: the platform thread of a stand-in, and otherwise
  /// [#virtual].
  public final Thread known;

  /// Whether dcore itself created the thread, rather than the user's program.
  final boolean ofProduct;

  final Home home;

  /// Whether the thread works for a pool, which survives the exception of a task.
  public final boolean isOfPool;

  /// The call that created this thread of `main`, directly or through a pool; null for other
  /// threads.
  public final StackWalker.@Nullable StackFrame creator;

  /// What the race detector knows about the thread.
  public final ThreadClock clock;

  /// The name that the program sees. The real name field of [#virtual] holds the
  /// [#nameForDebugger].
  volatile @Nullable String plainName;

  /// The thread's position in start order, from 1; 0 until the thread starts.
  int number;

  /// The task that resumes the thread, or null if the thread is not runnable.
  @Nullable Runnable continuation;

  /// The thread's lock state if its last step ended blocked on a monitor that another thread of the
  /// run holds, and otherwise null.
  @Nullable Locking blocked;

  /// Caches the monitors of the thread until its next step.
  @Nullable Locking locking;

  final List<ProcessMonitors.Claim> claims = new ArrayList<>();

  /// The monitor of the last `Object.wait`.
  @Nullable Object lastWait;

  /// Whether the thread may hold a JVM-wide monitor. It is set when the thread enters one, and
  /// cleared when a check finds that it holds none.
  boolean mayHoldJvmWideMonitor;

  /// The target of the last `Thread.join`.
  @Nullable SimThread lastJoin;

  /// Whether, since its last preemption point, the thread has entered the static initializer of a
  /// class that is shared between runs.
  boolean mayBeInitializing;

  /// The innermost static initializer that the thread is running, counting only those that the
  /// simulator has rewritten.
  public @Nullable InitializationLock initializing;

  /// True while this preempted thread is resumed early so that it releases a lock. See
  /// [PreemptedThreads#boost].
  boolean boosted;

  /// Whether the thread is stopped for the rest of the run, as after a crash of its process.
  boolean frozen;

  /// Not null while a native frame pins the waiting thread to its real thread.
  Relief.@Nullable Pin pin;

  /// How long the thread's next yield lasts. It simulates device latency or a preemption.
  ///
  /// @param exclusive whether the other threads of its process wait too
  public record Delay(long nanos, boolean exclusive) {
    /// The length of a delay that only a call of [Home#ready] ends.
    public static final long UNTIL_READY = Long.MAX_VALUE;
  }

  @Nullable Delay delay;

  /// The iterations of the spin loop that the thread is in, or 0. See [Spinners].
  long spins;

  /// The position of that loop in its method.
  int spinLoop;

  /// When the thread began to count as spinning, by its process's clock.
  long spinStartNanos;

  /// The run's progress when this thread last spun.
  long progressSeen;

  /// Number of clock reads since the thread last blocked. A [Delay] does not reset the count.
  public long clockReads;

  /// Number of rapid `System.gc` calls since the thread last created a weak or soft reference;
  /// negative if it has created none.
  public int collections = -1;

  /// True while the thread's uncaught exception handler is running.
  boolean dying;

  /// Whether another thread is waiting on the monitor of [#known] for this thread to end.
  boolean notifiesAtEnd;

  /// Creates a thread without starting it.
  ///
  /// @param pool the JDK's `ThreadContainer` of the pool that this thread works for, or null if
  ///   there is none
  SimThread(
      Carrier carrier,
      @Nullable Thread platform,
      @Nullable Object pool,
      @Nullable String name,
      int characteristics,
      Runnable task) {
    this.carrier = carrier;
    this.ofProduct =
        !(platform instanceof ForkJoinWorkerThread)
            && (carrier.where() == Where.VISIT
                || (carrier.home().machineJvm() == null && !Stacks.isCalledByUser()));
    this.home = ofProduct ? carrier.home() : carrier.owner(pool);
    this.isOfPool = pool != null;
    this.plainName = name;
    this.virtual = Internals.newThread(this, nameForDebugger(), characteristics, () -> run(task));
    this.known = platform == null ? virtual : platform;
    String machine = home.jvm() == null ? "main" : home.name();
    this.clock = new ThreadClock(carrier.detector(), virtual, machine, this::name);
    if (platform != null) {
      Internals.inherit(platform, virtual);
      MEMORY.putReference(platform, STAND_IN, new WeakReference<>(virtual));
    }
    this.creator =
        ofProduct || !home.equals(carrier.mainHome()) ? null : carrier.really(Stacks::callerOfJdk);
    if (creator != null) {
      carrier.onNewThread.accept(creator);
    }
  }

  /// Returns a thread's stand-in, even if that belongs to another run. Returns the thread itself if
  /// it has no stand-in.
  static Thread actual(Thread thread) {
    return MEMORY.getReference(thread, STAND_IN) instanceof WeakReference<?> reference
            && reference.get() instanceof Thread virtual
        ? virtual
        : thread;
  }

  private void run(Runnable task) {
    try {
      task.run();
    } catch (Throwable thrown) {
      onUncaught(thrown);
    }
    if (notifiesAtEnd && !carrier.isOver()) {
      synchronized (known) {
        known.notifyAll();
      }
    }
    // The JDK's clean-up acquires a joiner's clock, which these monitors must not pass on.
    if (carrier.runningClock() != null) {
      clock.releaseLeftMonitors();
    }
  }

  public void onUncaught(Throwable thrown) {
    carrier.observer.onDeath(known, thrown);
    Thread.UncaughtExceptionHandler handler = known.getUncaughtExceptionHandler();
    if (carrier.isOver() || handler == null) {
      onUnhandled(thrown);
      return;
    }
    dying = true;
    try {
      handler.uncaughtException(known, thrown);
    } catch (RuntimeException | Error handlerFailure) {
      // Like the JVM, only print an exception that the handler throws.
      if (!carrier.isOver()) {
        home.print(
            handlerFailure + " thrown by the exception handler of \"" + name() + "\"\n", true);
      }
    } finally {
      dying = false;
    }
  }

  /// Handles an exception for which neither the thread nor its groups have a handler.
  void onUnhandled(Throwable thrown) {
    OwnJvm jvm = home.jvm();
    if (jvm != null && !carrier.isOver()) {
      jvm.uncaught(known, thrown);
    } else {
      home.failed(thrown);
    }
  }

  /// Returns the monitors that this thread holds or waits for. The thread must not be running.
  Locking locking() {
    if (locking == null) {
      locking = Locking.of(virtual);
    }
    return locking;
  }

  /// Returns and clears the requested delay. Returns null after a plain yield.
  public @Nullable Delay takeDelay() {
    Delay requested = delay;
    delay = null;
    return requested;
  }

  /// Whether the program sees this as a platform thread, whose I/O cannot be interrupted.
  public boolean isStandIn() {
    return !known.isVirtual();
  }

  /// Whether the thread appears in [PlatformThreads]: true for stand-ins and for the test's main
  /// thread.
  boolean isListed() {
    return isStandIn() || number == 1;
  }

  /// Returns the state that the program sees. A thread that is queued to retry a monitor is still
  /// `BLOCKED`.
  Thread.State state() {
    return blocked != null && !equals(carrier.running())
        ? Thread.State.BLOCKED
        : virtual.getState();
  }

  /// Called by the JDK when the thread can continue.
  @Override
  public void execute(Runnable next) {
    carrier.resumed(this, next);
  }

  public Thread thread() {
    return virtual;
  }

  public Home home() {
    return home;
  }

  public int number() {
    return number;
  }

  public String name() {
    return known.getName().isEmpty() ? "thread " + number : known.getName();
  }

  /// Returns the name prefixed with the machine's name, because a debugger lists the threads of all
  /// machines together.
  String nameForDebugger() {
    return String.join(": ", home.name(), plainName == null ? "" : plainName);
  }

  public StackTraceElement[] stack() {
    return virtual.getStackTrace();
  }

  /// Whether the thread belongs to the user's program. It does if user code is on its stack. It
  /// also does if user code created it and its stack has only library frames, as with an idle pool
  /// worker.
  public boolean isUsers() {
    StackTraceElement[] stack = stack();
    for (StackTraceElement frame : stack) {
      if (Stacks.isUsers(frame)) {
        return true;
      }
    }
    return !ofProduct && Stacks.isOnlyOfLibraries(stack);
  }

  /// Whether a node of a `LocalCluster` has created the thread.
  public boolean isOfNode() {
    return ofProduct && home.jvm() == null && !home.equals(carrier.mainHome());
  }

  /// Whether the thread is blocked in a JDK call that the user's code made directly.
  public boolean isBlockedByUser() {
    return Stacks.beginsWithUser(stack());
  }

  /// Stops the thread for the rest of the run.
  public void freeze() {
    frozen = true;
    clock.release(Order.MACHINES);
  }

  /// Whether this thread, which must be running, uses the object as part of something that the test
  /// shares with its process.
  public boolean actsForTest(Object object) {
    return Preemptibility.actsForTest(this, object);
  }

  boolean hasEndedIn(Carrier run) {
    return carrier.equals(run) && Internals.state(virtual) == Internals.TERMINATED;
  }

  /// Whether a real JVM would exit without waiting for this thread of a plain `main`.
  public boolean isDaemon() {
    return !isStandIn() || (known.isDaemon() && carrier.daemons.contains(known));
  }

  /// Whether the JDK has started the thread for its own housekeeping, out of the program's reach.
  public boolean isOfJdk() {
    return known.getClass().getName().equals("jdk.internal.misc.InnocuousThread");
  }

  /// Whether the thread can continue without being woken.
  public boolean isReady() {
    return continuation != null;
  }

  public boolean isInitializing() {
    return initializing != null;
  }

  public boolean blocksOthers() {
    return carrier.really(() -> Deadlocks.isAwaited(this));
  }

  public boolean isPreempted() {
    return carrier.preempted.contains(this);
  }

  public boolean isFrozen() {
    return frozen;
  }
}
