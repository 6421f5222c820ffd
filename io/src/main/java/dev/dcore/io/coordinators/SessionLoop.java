package dev.dcore.io.coordinators;

import dev.dcore.io.platform.Platform;
import dev.dcore.io.retry.Uninterruptibly;
import dev.dcore.kernel.coordinators.Claim;
import dev.dcore.kernel.coordinators.HolderInput;
import dev.dcore.kernel.coordinators.Session;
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
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The session of a program at a store, and all that it claims with it, on one thread.
final class SessionLoop implements AutoCloseable {
  static final long NEVER = Long.MAX_VALUE;

  /// A store that works has answered by then.
  static final long ANSWER_NANOS = 2_000_000_000L;

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);
  private static final String CLOSED = "the coordination is closed";

  /// A longer wait is for ever, and its end is still a `long`.
  private static final Duration WAIT_MAX = Duration.ofDays(36_500);

  private final Platform platform = Platform.current();
  private final KvStore store;
  private final long leaseNanos;
  private final ScheduledThreadPoolExecutor loop =
      new ScheduledThreadPoolExecutor(
          1, Thread.ofPlatform().daemon().name("dcore-coordination").factory()) {
        // The executor would keep a step's exception in a future that nothing reads. Thrown here,
        // it is reported as uncaught, and a new thread takes the next step.
        @Override
        protected void afterExecute(Runnable step, @Nullable Throwable thrown) {
          if (thrown == null
              && step instanceof Future<?> done
              && done.state() == Future.State.FAILED
              && !isClosed()) {
            throw new IllegalStateException(
                "a step of a session has failed: " + done.exceptionNow(), done.exceptionNow());
          }
        }
      };

  // The fields below are confined to the loop.
  private final Set<ProtocolRunner> holders = new LinkedHashSet<>();
  private long tickNanos = NEVER;
  private final LocalHandovers handovers = new LocalHandovers();

  /// Written on the loop.
  private volatile @Nullable Open open;

  private final AtomicLong contenders = new AtomicLong();
  private final LocalQueues callers = new LocalQueues();
  private final ThreadHolds holds = new ThreadHolds(this);
  private final SharedWatches watches;

  /// Done when it begins to close.
  private final CompletableFuture<String> closing = new CompletableFuture<>();

  SessionLoop(KvStore store, Duration lease) {
    this.store = store;
    this.watches = new SharedWatches(store);
    this.leaseNanos = lease.toNanos();
    loop.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /// A session, which may be on its way.
  final class Open {
    private final Set<ProtocolRunner> claims = Collections.synchronizedSet(new LinkedHashSet<>());
    final ProtocolRunner holder;

    Open(ProtocolRunner holder) {
      this.holder = holder;
    }

    /// Whether what was held with it is held, as far as this machine's clock runs right.
    boolean lasts() {
      return !holder.ended.isDone() && platform.nanoTime() < holder.endNanos;
    }

    Duration remaining() {
      long nanos = holder.endNanos - platform.nanoTime();
      return Duration.ofNanos(holder.ended.isDone() ? 0 : Math.max(0, nanos));
    }
  }

  KvStore store() {
    return store;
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

  /// Names a contender as no other, also no earlier one.
  ///
  /// @param lease of its session
  String contenderId(long lease) {
    return Long.toHexString(lease) + "-" + contenders.incrementAndGet();
  }

  /// Like [#open], but a session that lasts costs no round trip to the loop's thread.
  Open awaitOpen() throws KvStoreFailed, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    Open last = open;
    return last != null && last.lasts() && !isClosed() ? last : StoreCalls.await(open());
  }

  /// The session that lasts, or another one.
  CompletableFuture<Open> open() {
    CompletableFuture<Open> opened = new CompletableFuture<>();
    boolean runs =
        run(
            () -> {
              if (isClosed()) {
                opened.completeExceptionally(closed());
              } else {
                opened.complete(openNow());
              }
            });
    // An executor that stops at this moment may drop the step without a word.
    if (!runs || isClosed()) {
      opened.completeExceptionally(closed());
    }
    return opened;
  }

  private Open openNow() {
    Open last = open;
    if (last != null && !last.holder.ended.isDone()) {
      return last;
    }
    Open begun = new Open(new ProtocolRunner(this, new Session(leaseNanos)));
    open = begun;
    var _ =
        begun.holder.ended.thenAccept(
            reason -> {
              for (ProtocolRunner claim : List.copyOf(begun.claims)) {
                claim.step(new HolderInput.Lost(reason));
              }
            });
    begin(begun.holder);
    return begun;
  }

  /// Begins a claim in a session.
  ///
  /// @param waits whether it stays if others are ahead
  ProtocolRunner claim(Open in, Claim.Place place, boolean waits) {
    Claim claim = new Claim(place, in.claims.size());
    ProtocolRunner holder = new ProtocolRunner(this, claim, waits);
    boolean runs =
        run(
            () -> {
              if (in.holder.ended.isDone()) {
                holder.step(new HolderInput.Lost(in.holder.ended.join()));
                return;
              }
              in.claims.add(holder);
              handovers.add(place, claim, holder);
              var _ = holder.ended.thenAccept(_ -> in.claims.remove(holder));
              // So the contender comes again with another session, and holders are told at once.
              var _ =
                  holder.leaseMissed.thenAccept(why -> in.holder.step(new HolderInput.Lost(why)));
              begin(holder);
            });
    if (!runs) {
      holder.end(CLOSED);
    }
    return holder;
  }

  /// Ends a claim, and waits for a moment until the store knows.
  void leave(ProtocolRunner claim) {
    if (beginToLeave(claim)) {
      await(claim.ended);
    }
  }

  /// @return whether it is not closed
  boolean beginToLeave(ProtocolRunner claim) {
    return run(claim::leave);
  }

  /// On the loop.
  void begin(ProtocolRunner holder) {
    holders.add(holder);
    holder.step(new HolderInput.Begin());
  }

  void remove(ProtocolRunner holder) {
    holders.remove(holder);
  }

  /// @return whether it is not closed
  boolean run(Runnable step) {
    try {
      return platform.within(
          () -> {
            loop.execute(step);
            return true;
          });
    } catch (RejectedExecutionException _) {
      return false;
    }
  }

  /// Runs a step later, unless this closes first.
  void runAfter(Duration delay, Runnable step) {
    try {
      var _ = platform.within(() -> loop.schedule(step, delay.toNanos(), TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException _) {
      // It is closed.
    }
  }

  /// One timer serves all holders: most of them end long before it.
  void wakeAt(long nanos, ProtocolRunner holder) {
    holder.wakeNanos = nanos;
    if (nanos < tickNanos) {
      tickNanos = nanos;
      var _ = loop.schedule(this::tick, nanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private void tick() {
    long now = System.nanoTime();
    if (now < tickNanos) {
      return; // An earlier one took its place.
    }
    tickNanos = NEVER;
    for (ProtocolRunner holder : new ArrayList<>(holders)) {
      long nanos = holder.wakeNanos;
      if (nanos <= now) {
        holder.wakeNanos = NEVER;
        holder.step(new HolderInput.Woken());
      } else if (nanos != NEVER) {
        wakeAt(nanos, holder);
      }
    }
  }

  boolean isClosed() {
    return closing.isDone();
  }

  static IllegalStateException closed() {
    return new IllegalStateException(CLOSED);
  }

  /// The end of a wait that begins now.
  static long after(Duration wait) {
    return System.nanoTime() + (wait.compareTo(WAIT_MAX) > 0 ? WAIT_MAX : wait).toNanos();
  }

  /// The end of the wait for an answer that is requested now. Even a caller whose time is over
  /// needs the answer, to know whether it would have had to wait.
  static long answerBy(long end) {
    return Math.max(end, System.nanoTime() + ANSWER_NANOS);
  }

  /// Waits until a future is done, in whatever way, or this closes.
  ///
  /// @return false when the time is over
  /// @throws IllegalStateException when this closes
  boolean awaitDone(CompletableFuture<?> future, long end) throws InterruptedException {
    boolean done = isDoneBy(CompletableFuture.anyOf(future, closing), end) || future.isDone();
    if (isClosed()) {
      throw closed();
    }
    return done;
  }

  /// Waits until a future is done, in whatever way.
  ///
  /// @return false when the time is over
  static boolean isDoneBy(CompletableFuture<?> future, long end) throws InterruptedException {
    try {
      var _ = future.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // The future says which.
    }
    return future.isDone();
  }

  /// Stops at once; the store lets go when the session's time is over.
  void abandon() {
    if (closing.complete("")) {
      boolean _ = run(() -> List.copyOf(holders).forEach(each -> each.end(CLOSED)));
      loop.shutdown();
    }
  }

  /// Ends the session, and with it all claims; waits for a moment until the store knows.
  @Override
  public void close() {
    closing.complete("");
    CompletableFuture<CompletableFuture<?>> last = new CompletableFuture<>();
    if (!run(() -> last.complete(endNow()))) {
      return;
    }
    await(last.thenCompose(asked -> asked));
    loop.shutdown();
  }

  private CompletableFuture<?> endNow() {
    Open last = open;
    if (last == null || last.holder.ended.isDone()) {
      return CompletableFuture.completedFuture(null);
    }
    for (ProtocolRunner claim : List.copyOf(last.claims)) {
      claim.step(new HolderInput.Lost(CLOSED));
    }
    last.holder.step(new HolderInput.End());
    return last.holder.asked;
  }

  /// Without an answer, the store lets go when the session's time is over.
  private static void await(CompletableFuture<?> future) {
    boolean _ = Uninterruptibly.await(future, LEAVE_TIMEOUT);
  }
}
