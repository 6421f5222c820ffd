package dev.dcore.io.coordinators;

import dev.dcore.io.internal.platform.Platform;
import dev.dcore.io.internal.retry.Uninterruptibly;
import dev.dcore.kernel.base.EffectQueue;
import dev.dcore.kernel.internal.recipes.locks.Claim;
import dev.dcore.kernel.internal.recipes.locks.HolderInput;
import dev.dcore.kernel.internal.recipes.locks.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The event loop behind a client's locks and elections. It runs three kinds of protocol, each in a
/// [ProtocolRunner]:
///
/// - the [Session], a lease that the client renews; a lost session is replaced on demand
/// - each [Claim], a place in the queue of a lock or an election, bound to that lease
/// - each [dev.dcore.kernel.internal.recipes.locks.Controller], a list-and-watch loop
///
/// A task for the loop is called a *step*. The loop has its own thread, but when the loop is idle,
/// a claim's step runs directly on the calling thread ([#runHere]). *On the loop* means inside a
/// step, regardless of the thread.
///
/// Invariants: steps run one at a time, and never nest. At most one session is current, and when a
/// session ends, all its claims end with it. Methods are thread-safe unless they say that they run
/// on the loop.
final class SessionLoop implements AutoCloseable {
  static final long NEVER = Long.MAX_VALUE;

  /// A healthy store responds within this time.
  static final long ANSWER_NANOS = 2_000_000_000L;

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);
  static final String CLOSED = "the coordination client is closed";

  /// Longer waits are capped at this, so that their deadline does not overflow.
  private static final Duration WAIT_MAX = Duration.ofDays(36_500);

  private final Platform platform = Platform.current();
  private final KvStore store;
  private final Holders holders;
  private final long leaseNanos;
  private final ScheduledThreadPoolExecutor loop =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("dcore-coordination").factory()) {
        // Rethrows a failed step's exception, which the executor would otherwise hide in a future
        // that is never read. The exception is reported as uncaught, and a new thread runs the next
        // step.
        @Override
        protected void afterExecute(Runnable step, @Nullable Throwable thrown) {
          if (thrown == null
              && step instanceof Future<?> done
              && done.state() == Future.State.FAILED
              && !isClosed()) {
            throw new IllegalStateException(
                "a task on the session loop failed: " + done.exceptionNow(), done.exceptionNow());
          }
        }
      };

  /// Held by the thread that runs steps.
  private final ReentrantLock stepLock = new ReentrantLock();

  /// The number of steps that wait for the loop's thread. No later step may overtake them.
  private final AtomicInteger queued = new AtomicInteger();

  // The next three fields are confined to the loop.
  /// The steps that wait for the current one to end.
  private final EffectQueue<Runnable> steps = new EffectQueue<>(this::runAndReportFailure);

  /// The protocols that are running.
  private final Set<ProtocolRunner> runners = new LinkedHashSet<>();

  private final LocalHandovers handovers = new LocalHandovers();

  /// When the timer that all protocols share fires next, or `NEVER`. Written only on the loop.
  private volatile long tickNanos = NEVER;

  /// The latest session, which may have ended. Written only on the loop.
  private volatile @Nullable ClientSession latestSession;

  private final AtomicLong contenders = new AtomicLong();
  private final LocalQueues callers = new LocalQueues();
  private final ThreadHolds holds = new ThreadHolds(this);
  private final SharedWatches watches;

  /// Completes when closing begins.
  private final CompletableFuture<Boolean> closing = new CompletableFuture<>();

  SessionLoop(KvStore store, Duration lease) {
    FencedStore fenced = FencedStore.of(store);
    this.store = fenced.plain();
    this.holders = fenced.holders();
    this.watches = new SharedWatches(this.store);
    this.leaseNanos = lease.toNanos();
    loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// A session, which may still be opening, and its claims.
  final class ClientSession {
    private final Set<ProtocolRunner> claims = Collections.synchronizedSet(new LinkedHashSet<>());
    final ProtocolRunner runner;

    /// The most recently ended claim. The next claim reuses the values that this one read from the
    /// store, which saves a round trip. Confined to the loop.
    private @Nullable Claim lastEnded;

    ClientSession(ProtocolRunner runner) {
      this.runner = runner;
    }

    private void add(Claim claim, ProtocolRunner claimRunner) {
      if (lastEnded != null) {
        claim.learnFrom(lastEnded);
      }
      claims.add(claimRunner);
      claimRunner.onEnd(
          () -> {
            claims.remove(claimRunner);
            lastEnded = claim;
          });
    }

    /// Whether the session is still valid, assuming that this machine's clock runs at the right
    /// rate.
    boolean lasts() {
      return !runner.ended.isDone() && platform.nanoTime() < runner.endNanos;
    }

    Duration remaining() {
      long nanos = runner.endNanos - platform.nanoTime();
      return Duration.ofNanos(runner.ended.isDone() ? 0 : Math.max(0, nanos));
    }
  }

  /// Returns the store for the protocols' own writes, which have no fence.
  KvStore store() {
    return store;
  }

  Holders holders() {
    return holders;
  }

  SharedWatches watches() {
    return watches;
  }

  LocalQueues callers() {
    return callers;
  }

  LocalHandovers handovers() {
    return handovers;
  }

  ThreadHolds holds() {
    return holds;
  }

  /// Returns an id that is never reused: the session's lease and a sequence number.
  String contenderId(long lease) {
    return Long.toHexString(lease) + "-" + contenders.incrementAndGet();
  }

  /// A blocking version of [#open]. If the current session is still valid, returns it without
  /// involving the loop.
  ClientSession awaitOpen() throws KvStoreFailed, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    ClientSession last = latestSession;
    return last != null && last.lasts() && !isClosed() ? last : StoreCalls.await(open());
  }

  /// Returns the current session, or starts a new one if that has ended.
  CompletableFuture<ClientSession> open() {
    CompletableFuture<ClientSession> opened = new CompletableFuture<>();
    boolean submitted =
        run(
            () -> {
              if (isClosed()) {
                opened.completeExceptionally(closed());
              } else {
                opened.complete(openNow());
              }
            });
    // An executor that is shutting down may drop the step silently.
    if (!submitted || isClosed()) {
      opened.completeExceptionally(closed());
    }
    return opened;
  }

  private ClientSession openNow() {
    ClientSession last = latestSession;
    if (last != null && !last.runner.ended.isDone()) {
      return last;
    }
    ClientSession newSession = new ClientSession(new ProtocolRunner(this, new Session(leaseNanos)));
    latestSession = newSession;
    newSession.runner.onEnd(
        () -> {
          String reason = newSession.runner.ended.join().orElse(CLOSED);
          for (ProtocolRunner claim : List.copyOf(newSession.claims)) {
            claim.step(new HolderInput.Lost(reason));
          }
        });
    begin(newSession.runner);
    return newSession;
  }

  /// Starts a claim in a session.
  ///
  /// @param waits whether the claim stays queued if others are ahead
  ProtocolRunner claim(ClientSession session, Claim.Place place, boolean waits) {
    Claim claim = new Claim(place, session.claims.size(), store.guarantees().watches());
    ProtocolRunner runner = new ProtocolRunner(this, claim, waits);
    boolean submitted =
        runHere(
            () -> {
              if (session.runner.ended.isDone()) {
                runner.step(new HolderInput.Lost(session.runner.ended.join().orElse(CLOSED)));
                return;
              }
              session.add(claim, runner);
              handovers.add(claim, runner);
              // If the store reports that the lease is gone, end the session. Holders are then
              // notified at once, and waiting contenders retry in a new session.
              var _ =
                  runner.leaseNotFound.thenAccept(
                      reason -> session.runner.step(new HolderInput.Lost(reason)));
              begin(runner);
            });
    if (!submitted) {
      runner.end(CLOSED);
    }
    return runner;
  }

  /// Ends a claim, and waits briefly for the store to delete its key.
  void leave(ProtocolRunner claim) {
    if (beginToLeave(claim)) {
      await(claim.ended);
    }
  }

  /// Ends a claim without waiting.
  ///
  /// @return false if the loop is closed
  boolean beginToLeave(ProtocolRunner claim) {
    return runHere(claim::leave);
  }

  /// Starts a protocol. Runs on the loop.
  void begin(ProtocolRunner runner) {
    runners.add(runner);
    runner.step(new HolderInput.Begin());
  }

  /// Stops tracking a protocol. Runs on the loop.
  void remove(ProtocolRunner runner) {
    runners.remove(runner);
  }

  /// Runs a step on the loop's thread.
  ///
  /// @return false if the loop is closed
  boolean run(Runnable step) {
    queued.incrementAndGet();
    return execute(
        () ->
            runLocked(
                () -> {
                  queued.decrementAndGet();
                  step.run();
                }));
  }

  /// Like [#run], but runs the step on the calling thread if the loop is idle, which avoids a
  /// thread switch. Falls back to [#run] if:
  ///
  /// - other steps are pending;
  /// - a timer is due, because that timer may end the session; or
  /// - the caller is in another simulated process, because this loop's process may be paused.
  boolean runHere(Runnable step) {
    if (queued.get() > 0
        || isClosed()
        || !platform.equals(Platform.current())
        || System.nanoTime() >= tickNanos
        || !stepLock.tryLock()) {
      return run(step);
    }
    try {
      steps.handle(step);
      return true;
    } finally {
      stepLock.unlock();
    }
  }

  private void runLocked(Runnable step) {
    stepLock.lock();
    try {
      steps.handle(step);
    } finally {
      stepLock.unlock();
    }
  }

  /// Runs a step. If the step throws, the exception is rethrown on the loop's thread. Throwing it
  /// here could lose it, because the current thread may be inside a future's callback.
  private void runAndReportFailure(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | Error e) {
      boolean _ =
          execute(
              () -> {
                throw e;
              });
    }
  }

  private boolean execute(Runnable task) {
    try {
      return platform.within(
          () -> {
            loop.execute(task);
            return true;
          });
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  /// Runs a step after a delay, unless the loop closes first.
  void runAfter(Duration delay, Runnable step) {
    try {
      var _ =
          platform.within(
              () -> loop.schedule(() -> runLocked(step), delay.toNanos(), TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException _) {
      // The loop is closed.
    }
  }

  /// Sets a protocol's timer. All timers share one scheduled task, because most protocols end long
  /// before their deadline. Runs on the loop.
  void wakeAt(long nanos, ProtocolRunner runner) {
    runner.wakeNanos = nanos;
    if (nanos < tickNanos) {
      tickNanos = nanos;
      runAfter(Duration.ofNanos(nanos - System.nanoTime()), this::tick);
    }
  }

  private void tick() {
    long now = System.nanoTime();
    if (now < tickNanos) {
      return; // Superseded by another tick.
    }
    tickNanos = NEVER;
    for (ProtocolRunner runner : new ArrayList<>(runners)) {
      long nanos = runner.wakeNanos;
      if (nanos <= now) {
        runner.wakeNanos = NEVER;
        runner.step(new HolderInput.Woken());
      } else if (nanos != NEVER) {
        wakeAt(nanos, runner);
      }
    }
  }

  boolean isClosed() {
    return closing.isDone();
  }

  static IllegalStateException closed() {
    return new IllegalStateException(CLOSED);
  }

  /// Returns the deadline, as a `System.nanoTime` value, of a wait that starts now.
  static long after(Duration wait) {
    return System.nanoTime() + (wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait).toNanos();
  }

  /// Returns the deadline for a store request that is sent now: `deadline`, but at least
  /// [#ANSWER_NANOS] from now. Even a caller with a zero timeout needs one response, to learn
  /// whether the lock is free.
  static long answerBy(long deadline) {
    return Math.max(deadline, System.nanoTime() + ANSWER_NANOS);
  }

  /// Waits until a future completes, normally or not.
  ///
  /// @return false if the deadline passed first
  /// @throws IllegalStateException if the loop closes
  boolean awaitDone(CompletableFuture<?> future, long deadline) throws InterruptedException {
    boolean done = isDoneBy(CompletableFuture.anyOf(future, closing), deadline) || future.isDone();
    if (isClosed()) {
      throw closed();
    }
    return done;
  }

  /// Like [#awaitDone], but ignores whether the loop closes.
  static boolean isDoneBy(CompletableFuture<?> future, long deadline) throws InterruptedException {
    try {
      var _ = future.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // The caller gets the outcome from the future.
    }
    return future.isDone();
  }

  /// Stops the loop without notifying the store. The store releases all claims when the lease
  /// expires.
  void abandon() {
    if (closing.complete(true)) {
      boolean _ = run(() -> List.copyOf(runners).forEach(each -> each.end(CLOSED)));
      loop.shutdown();
    }
  }

  /// Ends the session and all its claims, and waits briefly for the store to revoke the lease.
  @Override
  public void close() {
    holders.removeAll(this);
    closing.complete(true);
    CompletableFuture<CompletableFuture<?>> last = new CompletableFuture<>();
    if (!run(() -> last.complete(endNow()))) {
      return;
    }
    await(last.thenCompose(request -> request));
    loop.shutdown();
  }

  private CompletableFuture<?> endNow() {
    ClientSession last = latestSession;
    if (last == null || last.runner.ended.isDone()) {
      return CompletableFuture.completedFuture(null);
    }
    for (ProtocolRunner claim : List.copyOf(last.claims)) {
      claim.step(new HolderInput.Lost(CLOSED));
    }
    last.runner.step(new HolderInput.End());
    return last.runner.lastRequest;
  }

  /// Waits for the future, but only briefly. Giving up is safe because the store deletes the
  /// session's keys anyway when the lease expires.
  static void await(CompletableFuture<?> future) {
    boolean _ = Uninterruptibly.await(future, LEAVE_TIMEOUT);
  }
}
