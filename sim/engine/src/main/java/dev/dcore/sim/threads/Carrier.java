package dev.dcore.sim.threads;

import dev.dcore.sim.base.Debugger;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.threads.agent.Locking;
import dev.dcore.sim.threads.races.Detector;
import dev.dcore.sim.threads.races.Race;
import dev.dcore.sim.threads.races.ThreadClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The real thread on which a simulated run executes. It processes the simulation's events, and
/// runs the program's threads as virtual threads, one at a time. In one *step*, a thread runs until
/// it blocks or is preempted. Each thread belongs to a simulated process, its [Home].
///
/// When the program starts a platform thread, a virtual *stand-in* runs in its place. A virtual
/// thread that blocks with a native frame on its stack is *pinned*, and blocks its real thread too.
/// A second real thread, a *relief* thread, then takes over the events. When the run ends, the
/// remaining threads are *unwound*: an exception is thrown in each to end it.
public final class Carrier extends Thread {
  /// A step that takes this long, as measured by [Standstill], counts as an endless loop.
  private static final Duration STEP_MAX = Duration.ofSeconds(60);

  private static final Duration WATCHDOG_PERIOD = Duration.ofSeconds(1);

  /// Maximum number of times that a thread may catch [RunOver] and block again before the simulator
  /// stops unwinding it.
  private static final int UNWINDS_MAX = 16;

  /// Maximum number of loop iterations of a thread that is being unwound. Its cleanup may spin on a
  /// lock-free queue whose producer was stopped halfway, as Netty's event loop does.
  private static final int UNWINDING_LOOPS_MAX = 1_000_000;

  private static final int POLLS_PER_YIELD = 1_000;

  /// The size of the table from which a run derives identity hashes.
  public static final int HASH_COUNTERS = 1 << 14;

  /// Whether the JDK is known to be patched. [Internals] must not be used before.
  private static volatile boolean installed;

  /// The failure of a run.
  ///
  /// @param why a message that names the source line. It is empty if `thrown` explains the failure
  /// @param stacks the stack traces of stuck threads, or an empty string
  public record Failure(Ending ending, String why, String stacks, @Nullable Throwable thrown) {
    public boolean isDeadlock() {
      return ending == Ending.DEADLOCK;
    }
  }

  private final Runnable events;
  private final Monitors monitors = new Monitors();
  private final Set<SimThread> threads = new LinkedHashSet<>();
  private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();

  /// Maps each process to its platform threads. The key is null for the test and its `LocalCluster`
  /// nodes, which have no simulated JVM of their own.
  private final Map<@Nullable OwnJvm, PlatformThreads> platformThreads = new LinkedHashMap<>();

  /// The process that created each thread pool, keyed by the pool's `ThreadContainer`.
  final Map<Object, Home> pools = new LinkedHashMap<>();

  /// Replacements for pools created outside the run, keyed by container. See [ForkJoinHooks].
  final Map<Object, ForkJoinPool> substitutes = new LinkedHashMap<>();

  /// The containers of the pools that have started a worker in this run.
  final Set<Object> poolsWithWorkers = new LinkedHashSet<>();

  public final int[] hashCounters = new int[HASH_COUNTERS];

  final PreemptedThreads preempted = new PreemptedThreads(this);
  public final Spinners spinners = new Spinners(this);
  public final Loads loads = new Loads(this);
  final List<RealThread> realThreads = new CopyOnWriteArrayList<>();

  /// What exemptions have kept this run from exploring, such as `races inside org.slf4j`.
  final Set<String> unexplored = new LinkedHashSet<>();

  /// For each class path of the run, the packages whose accesses the race detector checks.
  public final List<Supplier<List<String>>> checkedPackages = new ArrayList<>();

  private final List<Object> retainedObjects = new ArrayList<>();
  private final List<Class<?>> classesInUse = new ArrayList<>();
  private final Supplier<Object> installation;
  private final Relief.Shifts shifts = new Relief.Shifts(this);

  /// The process of the first thread.
  private @Nullable Home main;

  private @Nullable Detector detector;
  private volatile @Nullable SimThread running;

  /// An `AtomicLong` has the race detector's probes, and would order each step after the last.
  private volatile long steps;

  private volatile boolean over;
  private volatile boolean abandoned;
  private volatile boolean hasGivenUp;

  /// The process on whose behalf `visit` is running, or null.
  private @Nullable Home visited;

  /// The thread that `retryNow` is unblocking, or null.
  private @Nullable SimThread retried;

  /// Whether the simulation is bypassed, as it is inside `really`.
  private boolean real;

  private int polls;

  /// An exception thrown by the event loop itself. `runToEnd` rethrows it.
  private @Nullable Throwable crash;

  private int startedCount;
  private int unwindAttempts;
  private boolean unwindingObjectWait;
  public int clockReads;
  private boolean preemptsSharedClasses;
  boolean allowsCaughtAssertions;

  /// How many more loop iterations the program may execute. Only threads that outlive `main`, or
  /// are being unwound, are limited.
  public long loopsLeft = Long.MAX_VALUE;

  /// The threads that a plain `main` has made daemons. Their own flag does not tell, because all
  /// its threads inherit that from the virtual main thread.
  final List<Thread> daemons = new ArrayList<>();

  /// The delayed tasks of `main` that may not have run yet.
  public final List<ScheduledTask> scheduledTasks = new ArrayList<>();

  /// Receives the [SimThread#creator] of each new thread that has one.
  public Consumer<StackWalker.StackFrame> onNewThread = _ -> {};

  /// Receives each assertion that would fail the run but for [#allowCaughtAssertions].
  public @Nullable Consumer<Throwable> onAllowedAssertion;

  /// The thread on which JUnit executes the test; null if the program is no JUnit test.
  public @Nullable SimThread testThread;

  public ThreadObserver observer = ThreadObserver.NONE;

  /// An assertion error that has been thrown but has not terminated its thread, so the program may
  /// have caught it.
  volatile @Nullable Throwable mayBeCaught;

  /// Forwards calls to hooks in other packages. Read by the generated
  /// [dev.dcore.sim.threads.patching.Bridge].
  @Nullable Object externalHooks;

  /// Creates the carrier without starting it.
  ///
  /// @param events the task that runs the simulation to its end
  /// @param installation patches the JDK if necessary, and returns the [#externalHooks]
  public Carrier(Runnable events, Supplier<Object> installation) {
    super(null, null, "dcore-simulation", 0, false);
    this.events = events;
    this.installation = installation;
    setDaemon(true);
  }

  /// Returns the carrier of the calling thread's run, or null outside a simulation.
  public static @Nullable Carrier current() {
    return installed ? of(Internals.carrier()) : null;
  }

  /// Returns the thread itself if it is a carrier, its carrier if it is a relief thread, and
  /// otherwise null.
  public static @Nullable Carrier of(Thread real) {
    return real instanceof Carrier result
        ? result
        : real instanceof Relief relief ? relief.carrier : null;
  }

  /// Runs the simulation, and waits until it ends. An interrupt abandons the run, and the interrupt
  /// status is preserved.
  ///
  /// @throws IllegalStateException if this JVM cannot simulate threads
  public void runToEnd() {
    try {
      externalHooks = installation.get();
      installed = true;
      start();
      Standstill standstill = new Standstill();
      while (!join(WATCHDOG_PERIOD)) {
        if (realThreads.stream().anyMatch(RealThread::isBusy)) {
          continue;
        }
        if (standstill.after(WATCHDOG_PERIOD, steps(), shifts.processorNanos()).compareTo(STEP_MAX)
                >= 0
            && !Debugger.isEnabled()) {
          abandon(
              "runs for "
                  + STEP_MAX.toSeconds()
                  + " s without blocking"
                  + (shifts.hasPins()
                      ? ", or needs a class whose loader or initializer is blocked"
                      : ""));
          return;
        }
      }
    } catch (InterruptedException _) {
      abandon("was running when the run was stopped");
      Thread.currentThread().interrupt();
    } finally {
      for (RealThread each : realThreads) {
        each.end();
      }
    }
    if (crash instanceof Error error) {
      throw error;
    } else if (crash instanceof RuntimeException e) {
      throw e;
    }
  }

  private void abandon(String what) {
    SimThread thread = running;
    abandoned = true;
    fail(
        (thread == null ? "the simulator" : Stacks.line(thread.stack())) + " " + what,
        thread == null ? "" : loads.explainStall(thread));
    over = true;
    if (thread != null) {
      thread.virtual.interrupt();
    }
    awaitReport();
  }

  /// Waits for an abandoned run to build its report. The wait is limited by CPU time rather than
  /// wall-clock time, so that a busy computer does not cut the report short.
  private void awaitReport() {
    boolean interrupted = false;
    Standstill spent = new Standstill();
    while (isAlive()
        && spent.after(WATCHDOG_PERIOD, 0, shifts.processorNanos()).compareTo(WATCHDOG_PERIOD)
            < 0) {
      try {
        boolean _ = join(WATCHDOG_PERIOD);
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void run() {
    try {
      events.run();
    } catch (RuntimeException | Error e) {
      crash = e;
    } finally {
      unwind();
    }
  }

  // -------------------------------------------------------------- called by the simulated machines

  /// Starts a thread in the given process.
  public SimThread spawn(Home home, String name, Runnable task) {
    main = main == null ? home : main;
    SimThread thread = visit(home, () -> new SimThread(this, null, null, name, 0, task));
    thread.virtual.start();
    return thread;
  }

  /// Runs non-blocking work on behalf of the given process, which is called *visiting* it. The work
  /// sees that process's clock, and any threads that it creates belong to that process.
  public <T extends @Nullable Object> T visit(Home home, Supplier<T> work) {
    spinners.onProgress(home);
    Home previous = visited;
    visited = home;
    try {
      return work.get();
    } finally {
      visited = previous;
    }
  }

  /// Runs non-blocking work as if outside the run, with real files, clocks and properties.
  public <T extends @Nullable Object> T really(Supplier<T> work) {
    boolean previous = real;
    real = true;
    try {
      return work.get();
    } finally {
      real = previous;
    }
  }

  /// Like [#really], but may be called on any thread.
  public static <T extends @Nullable Object> T outside(Supplier<T> work) {
    Carrier carrier = current();
    return carrier != null ? carrier.really(work) : work.get();
  }

  /// Unparks a real thread as if from outside the run. This repeats the code of [#really] instead
  /// of calling it, to avoid a lambda that the JVM would first have to link.
  void unparkOutside(Thread thread) {
    boolean previous = real;
    real = true;
    try {
      LockSupport.unpark(thread);
    } finally {
      real = previous;
    }
  }

  /// Sets the receiver of data races. Call it before the first thread is created.
  public void reportRacesTo(Consumer<Race> receiver) {
    detector = new Detector(receiver);
  }

  /// Allows threads to be preempted also in classes that are shared between runs.
  public void preemptSharedClasses() {
    preemptsSharedClasses = true;
  }

  public boolean preemptsSharedClasses() {
    return preemptsSharedClasses;
  }

  public List<String> unexplored() {
    return List.copyOf(unexplored);
  }

  /// From now on, an `AssertionError` fails the run only if it ends a thread.
  public void allowCaughtAssertions() {
    allowsCaughtAssertions = true;
  }

  /// Whether the run has failed for an assertion that the program may have caught.
  public boolean hasFailedEarly() {
    Failure first = failure();
    return first != null && first.thrown != null && first.thrown.equals(mayBeCaught);
  }

  /// Calls `step`, which processes one event, until it returns false.
  public void runEvents(BooleanSupplier step) {
    shifts.run(step);
    if (main != null) {
      monitors.warnOfCrossProcessMonitors(main);
    }
  }

  /// Lets a thread that is ready run until it blocks.
  public void step(SimThread thread) {
    if (thread.pin != null) {
      if (!thread.frozen || over) {
        shifts.resume(thread.pin);
      }
      return;
    }
    Runnable continuation = thread.continuation;
    if (continuation == null || (thread.frozen && !over) || loads.postponeIfLoading(thread)) {
      return;
    }
    thread.continuation = null;
    beginStep(thread);
    try {
      monitors.step(thread, continuation);
    } finally {
      running = null;
      visited = null;
      real = false;
    }
    if (Internals.state(thread.virtual) == Internals.TERMINATED) {
      threads.remove(thread);
      thread.clock.release(Order.MACHINES);
      thread.clock.onEnded();
      if (thread.isListed()) {
        platformThreads(thread.home).live.remove(thread);
      }
      ProcessMonitors.forget(thread);
      OwnJvm jvm = thread.home.jvm();
      if (jvm != null && !over) {
        jvm.onEnded(thread);
      }
    } else if (!over) {
      Deadlocks.check(thread);
    }
  }

  private void beginStep(SimThread thread) {
    detector().switchTo(thread.clock);
    SimThread joined = thread.lastJoin;
    if (joined != null && joined.hasEndedIn(this)) {
      thread.clock.follow(joined.clock);
    }
    spinners.onStep(thread);
    running = thread;
    thread.locking = null;
    thread.clockReads = 0;
    clockReads = 0;
    polls = 0;
    steps = steps() + 1;
  }

  /// Delays the calling thread, to simulate device latency or a preemption. Unlike a sleep, this
  /// does not consume an interrupt or a park permit. A thread that is pinned by a native frame is
  /// not delayed.
  ///
  /// @param nanos the delay; 0 for the default delay of a polling thread
  /// @param exclusive whether the other threads of the process wait too
  /// @return whether the thread was delayed
  @SuppressWarnings("ThreadPriorityCheck")
  public boolean delay(long nanos, boolean exclusive) {
    SimThread thread = running;
    if (thread == null || (where() != Where.THREAD && where() != Where.UNWINDING)) {
      return false;
    }
    thread.delay = nanos == 0 ? null : new SimThread.Delay(nanos, exclusive);
    long previous = steps();
    long reads = thread.clockReads;
    Thread.yield();
    thread.clockReads = reads;
    thread.delay = null;
    return steps() != previous;
  }

  /// Called for each non-blocking I/O call. It yields now and then, so that polling cannot starve
  /// other threads.
  public void onPoll() {
    if (++polls % POLLS_PER_YIELD == 0) {
      boolean _ = delay(0, false);
    }
  }

  /// Keeps an object from being collected during the run.
  public void keep(Object object) {
    retainedObjects.add(object);
  }

  /// Stops the calling thread permanently.
  public void freezeCaller() {
    Objects.requireNonNull(running, "no thread runs").freeze();
    parkIfFrozen();
  }

  /// Stops the calling thread permanently, if it has been frozen during this step.
  public void parkIfFrozen() {
    SimThread thread = running;
    while (thread != null && thread.frozen) {
      boolean _ = Thread.interrupted();
      LockSupport.park();
    }
  }

  /// The threads that have started and not ended, oldest first.
  public List<SimThread> threads() {
    return new ArrayList<>(threads);
  }

  public long steps() {
    return steps;
  }

  /// The process of the calling thread.
  public Home home() {
    return visited != null ? visited : Objects.requireNonNull(running, "no thread runs").home;
  }

  /// The process of the run's first thread.
  public Home mainHome() {
    return Objects.requireNonNull(main);
  }

  public Where where() {
    if (visited == null && running == null) {
      return Where.EVENT_LOOP;
    } else if (real) {
      return Where.REAL_JVM;
    } else if (visited != null) {
      return Where.VISIT;
    } else if (!Thread.currentThread().isVirtual()) {
      return Where.EVENT_LOOP; // The step has begun, but its thread is not mounted.
    }
    return over ? Where.UNWINDING : Where.THREAD;
  }

  /// Fails the run, unless it has already ended or failed.
  public void fail(String why) {
    fail(why, "");
  }

  public void fail(String why, String stacks) {
    fail(Ending.VIOLATION, why, stacks);
  }

  public void fail(Ending ending, String why, String stacks) {
    fail(new Failure(ending, why, stacks, null));
  }

  public void fail(Throwable thrown) {
    if (thrown.equals(mayBeCaught)) {
      mayBeCaught = null;
    }
    fail(new Failure(Ending.VIOLATION, "", "", thrown));
  }

  public void fail(String why, Throwable thrown) {
    fail(new Failure(Ending.VIOLATION, why, "", thrown));
  }

  private void fail(Failure first) {
    if (!over) {
      failure.compareAndSet(null, first);
    }
  }

  void failWithDeadlock(String why, String stacks) {
    fail(Ending.DEADLOCK, "deadlock: " + why, stacks);
  }

  public @Nullable Failure failure() {
    return failure.get();
  }

  /// Call it before a failure that shows a limit of the simulator, and not a bug of the program.
  public void onGivingUp() {
    if (!over && failure() == null) {
      hasGivenUp = true;
    }
  }

  /// Whether the run has failed at a limit of the simulator.
  public boolean hasGivenUp() {
    return hasGivenUp;
  }

  /// Lets a run that has ended with a failure pass.
  public void dismissFailure() {
    failure.set(null);
  }

  /// Ends the run. Later failures are ignored.
  public void end() {
    over = true;
  }

  /// Whether the run was aborted from outside, by an interrupt or by the hang watchdog.
  public boolean isAbandoned() {
    return abandoned;
  }

  public boolean isOver() {
    return over;
  }

  // ----------------------------------------------------------------------- called by the JDK hooks

  public @Nullable SimThread running() {
    return running;
  }

  public Detector detector() {
    return Objects.requireNonNull(detector);
  }

  /// The clock of the running thread, or null if the race detector should ignore the caller.
  @Nullable ThreadClock runningClock() {
    SimThread thread = running;
    return thread == null || real || over ? null : thread.clock;
  }

  @Nullable SimThread standIn(Thread platform) {
    SimThread result =
        platform.isVirtual() ? null : Internals.simulated(SimThread.actual(platform));
    return result != null && equals(result.carrier) ? result : null;
  }

  PlatformThreads platformThreads(Home home) {
    PlatformThreads result = platformThreads.get(home.jvm());
    if (result == null) {
      result = new PlatformThreads();
      platformThreads.put(home.jvm(), result);
    }
    return result;
  }

  void notePool(Object pool) {
    pools.put(pool, owner(null));
  }

  /// Returns the process that should own a thread created now. A pool's worker belongs to the
  /// process that created the pool, whoever submits the work. Pools created before the run belong
  /// to `main`. Threads that a static initializer creates also belong to `main`, unless the calling
  /// process has its own [OwnJvm].
  public Home owner(@Nullable Object pool) {
    Home shared = mainHome();
    if (pool != null) {
      return pools.getOrDefault(pool, shared);
    }
    SimThread caller = running;
    boolean initializes = caller != null && caller.initializing != null;
    return home().jvm() == null && (initializes || SharedState.initializesClass())
        ? shared
        : home();
  }

  public void startStandIn(Thread platform, @Nullable Object pool) {
    if (standIn(platform) != null) {
      throw new IllegalThreadStateException();
    }
    boolean interrupted = platform.isInterrupted();
    SimThread thread = new SimThread(this, platform, pool, platform.getName(), 0, platform);
    if (interrupted) {
      thread.virtual.interrupt();
    }
    keep(thread);
    thread.virtual.start();
  }

  /// Fails the run because the calling thread did something unsupported. The caller must throw the
  /// result, which unwinds the thread.
  public RunOver refuse(String what) {
    String why = Stacks.line(Thread.currentThread().getStackTrace()) + " " + what;
    OwnJvm jvm = where() == Where.EVENT_LOOP ? null : home().jvm();
    onGivingUp();
    if (jvm != null) {
      // The source line may be in a library, so include the stack trace.
      why = jvm.name() + ": " + why;
      fail(why, new Throwable("on the thread \"" + Thread.currentThread().getName() + "\""));
    }
    return unwindFor(why);
  }

  RunOver unwindFor(String why) {
    onGivingUp();
    fail(why);
    return new RunOver(why);
  }

  RunOver refusePinned() {
    return refuse(
        "blocks inside a static initializer or a native call, where the simulator cannot switch"
            + " threads: move that into a method");
  }

  /// Parks the calling thread while it is pinned. A [Relief] thread processes the events meanwhile.
  ///
  /// @param nanos the timeout, or 0 to wait indefinitely
  void parkPinned(long nanos) {
    SimThread thread = Objects.requireNonNull(running);
    if (over) {
      throw new RunOver();
    }
    if (!Internals.takePermit(thread.virtual)) {
      Future<?> timeout =
          nanos == 0 ? null : thread.home.schedule(nanos, () -> unparkPinned(thread));
      thread.pin = new Relief.Pin();
      running = null;
      shifts.handOver(thread.pin, () -> afterPinning(thread));
      thread.pin = null;
      beginStep(thread);
      boolean _ = Internals.takePermit(thread.virtual);
      if (timeout != null) {
        timeout.cancel(false);
      }
    }
    if (over) {
      throw new RunOver();
    }
  }

  /// Suspends the calling thread, which is pinned, while another real thread runs `work`. No events
  /// are processed meanwhile.
  void interruptStep(Runnable work) {
    SimThread thread = Objects.requireNonNull(running);
    Relief.Pin pin = new Relief.Pin();
    pin.woken = true;
    thread.pin = pin;
    running = null;
    shifts.handOver(
        pin,
        () -> {
          work.run();
          shifts.resume(pin);
        });
    thread.pin = null;
    beginStep(thread);
  }

  /// Does the usual bookkeeping after a step, for a step that ends with its thread pinned.
  private void afterPinning(SimThread thread) {
    monitors.retryBlocked();
    if (Loads.Wait.of(thread) != null) {
      Deadlocks.check(thread);
    }
    thread.home.onPinned();
  }

  void unparkPinned(SimThread thread) {
    Relief.Pin pin = thread.pin;
    if (pin != null && !pin.woken && !over && !thread.frozen) {
      pin.woken = true;
      thread.home.ready(thread, false);
    }
  }

  /// Once the run is over, ends the calling thread. Called before and after each wait.
  void unwindIfOver() {
    if (over && unwindAttempts++ < UNWINDS_MAX) {
      // Clear the blocker. Some waits would leave it set, and a thread dump would then report it
      // instead of the awaited monitor.
      LockSupport.setCurrentBlocker(null);
      // If the exception aborts the initializer of a class that is shared between runs, the JVM
      // repeats its message whenever a later run uses the class. In that case, use a message that
      // explains the cause.
      throw SharedState.initializesSharedClass() ? refusePinned() : new RunOver();
    }
  }

  /// Unwinds a thread that was interrupted in `Object.wait` because the run is over. Otherwise the
  /// thread could ignore the interrupt and wait again, and the monitor would keep the whole run in
  /// memory.
  void unwindIfWaitIsOver() {
    if (unwindingObjectWait) {
      unwindingObjectWait = false;
      unwindIfOver();
    }
  }

  /// Called when the JDK makes a virtual thread runnable. Queues the thread for its next step.
  void resumed(SimThread thread, Runnable continuation) {
    if (!equals(of(Internals.carrier()))) {
      fail(
          Stacks.line(Thread.currentThread().getStackTrace())
              + " wakes a simulated thread from outside the run, on the thread \""
              + Thread.currentThread().getName()
              + "\": create that thread, or its pool, inside the run");
      return;
    }
    // Ignore duplicates: the JDK resubmits a virtual thread after its stack has been read.
    if (thread == retried || thread.continuation != null) {
      return;
    }
    if (thread.number == 0) {
      thread.number = ++startedCount;
      orderStart(thread);
      threads.add(thread);
      if (thread.isListed()) {
        platformThreads(thread.home).onStarted(thread);
      }
    }
    thread.continuation = continuation;
    if (!over && !thread.frozen) {
      thread.home.ready(thread, Internals.state(thread.virtual) == Internals.YIELDED);
    }
  }

  /// Orders a new thread after its creator. One that the simulator starts, as for a restart or a
  /// shutdown, also follows the threads that have ended.
  private void orderStart(SimThread thread) {
    SimThread creator = running;
    if (creator != null) {
      thread.clock.follow(creator.clock);
    }
    if (where() != Where.THREAD) {
      thread.clock.acquire(Order.MACHINES);
    }
  }

  /// Lets a thread that is blocked on a monitor retry immediately, as part of its current step.
  void retryNow(SimThread thread, Runnable continuation) {
    retried = thread;
    Internals.unblock(thread.virtual);
    retried = null;
    continuation.run();
  }

  /// Ends the threads that are left, so that they free their memory and any static lock.
  private void unwind() {
    over = true;
    for (int round = 0; round < 2; round++) {
      for (SimThread thread : threads()) {
        thread.frozen = false;
        if (thread.pin == null && thread.stack().length > 0) {
          unwind(thread);
        }
      }
    }
    for (SimThread thread : threads) {
      Locking locking = Locking.of(thread.virtual);
      for (Object monitor : locking.held()) {
        noteInUse(monitor);
      }
      noteInUse(locking.wanted());
      noteInUse(thread.lastWait);
      ProcessMonitors.forget(thread);
      Internals.drop(thread.virtual);
    }
    Failure failed = failure();
    if (failed != null && failed.thrown != null) {
      Stacks.causes(failed.thrown).forEach(each -> classesInUse.add(each.getClass()));
    }
  }

  private void noteInUse(@Nullable Object monitor) {
    if (monitor instanceof Class<?> type) {
      classesInUse.add(type);
    } else if (monitor != null && monitor.getClass().isHidden()) {
      classesInUse.add(monitor.getClass());
    }
  }

  /// Returns the classes that later runs must not reuse. These are the failure's exception types,
  /// and classes whose monitor is still used by a thread that could not be unwound.
  public List<Class<?>> classesInUse() {
    return List.copyOf(classesInUse);
  }

  private void unwind(SimThread thread) {
    int state = Internals.state(thread.virtual);
    unwindingObjectWait = state == Internals.WAIT || state == Internals.TIMED_WAIT;
    if (unwindingObjectWait) {
      thread.virtual.interrupt();
    } else if (state == Internals.BLOCKED) {
      Internals.unblock(thread.virtual);
    } else {
      LockSupport.unpark(thread.virtual);
    }
    unwindAttempts = 0;
    loopsLeft = UNWINDING_LOOPS_MAX;
    step(thread);
  }
}
