package dev.dcore.node.internal.context;

import dev.dcore.io.internal.platform.OrderedSet;
import dev.dcore.node.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the first part of a graceful shutdown, before a node or client releases its locks and
/// leases. New work is rejected, running work may finish, and owned resources are handed over to
/// other nodes. The rest of the node keeps running meanwhile. Thread-safe.
///
/// The [stages][Stage] run in sequence. Each waits for its [work][Work] until the timeout, then
/// interrupts whatever is still running, and waits up to [#CLEANUP] longer.
public final class OrderlyStop {
  /// The default timeout of each stage. It is long enough for most jobs, and half of the default
  /// termination grace period in Kubernetes.
  public static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// How long interrupted work gets to finish and to record its outcome in the store. It is long
  /// enough to outlast a leader election.
  public static final Duration CLEANUP = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(OrderlyStop.class);

  public enum Stage {
    /// Workers, readers and servers accept no new work, and finish the work in progress.
    WORK,
    /// Other nodes take over what this one owns.
    HAND_OVER
  }

  /// A running task, bound to one thread. The shutdown waits for it to finish.
  public final class Work implements AutoCloseable {
    private final Thread thread;
    private volatile boolean cutShort;
    private boolean ended;

    private Work(Thread thread) {
      this.thread = thread;
    }

    /// Whether the stop has interrupted this work, in which case a failure is not the work's fault.
    public boolean isCutShort() {
      return cutShort;
    }

    private synchronized void cutShort() {
      if (!ended) {
        cutShort = true;
        thread.interrupt();
      }
    }

    /// Marks the work as finished. Must be called on the work's thread. If the stop interrupted
    /// this work, the thread's interrupt flag is cleared.
    @Override
    public void close() {
      synchronized (this) {
        ended = true;
        if (cutShort) {
          boolean _ = Thread.interrupted();
        }
      }
      running.remove(this);
      if (begun) {
        wake();
      }
    }
  }

  private record Step(Stage stage, AutoCloseable action, long number) {}

  private final Scheduler scheduler;
  private final Duration timeout;
  private final String stoppingMessage;
  private final String stoppedMessage;
  private final Set<Work> running = new OrderedSet<>();
  private volatile boolean begun;
  private volatile boolean halted;
  private volatile long begunNanos;
  private volatile long stageBegunNanos;

  // The actions that the stages will run. Guarded by `this`.
  private final Set<Step> steps = new LinkedHashSet<>();
  private long stepsAdded;

  /// @param timeout the timeout of each stage
  public OrderlyStop(Scheduler scheduler, Duration timeout) {
    this(scheduler, timeout, "the node is stopping", "the node is stopped");
  }

  /// Creates the shutdown procedure for a client. It works in the same way as a node's.
  public static OrderlyStop ofClient(Scheduler scheduler) {
    return new OrderlyStop(scheduler, TIMEOUT, "the client is closing", "the client is closed");
  }

  private OrderlyStop(
      Scheduler scheduler, Duration timeout, String stoppingMessage, String stoppedMessage) {
    this.stoppingMessage = stoppingMessage;
    this.stoppedMessage = stoppedMessage;
    this.scheduler = scheduler;
    this.timeout = timeout;
  }

  /// Whether the node is stopping or has stopped, and so rejects new work.
  public boolean hasBegun() {
    return begun;
  }

  /// Whether the node has stopped.
  public boolean isHalted() {
    return halted;
  }

  /// @throws IllegalStateException if the stop has begun
  public void requireRunning() {
    if (begun) {
      throw refusal();
    }
  }

  public IllegalStateException refusal() {
    return new IllegalStateException(halted ? stoppedMessage : stoppingMessage);
  }

  /// Adds an action to a stage. The action runs on its own thread, concurrently with the others,
  /// and must block until its component has stopped. It is interrupted at the timeout.
  ///
  /// @throws IllegalStateException if the stop has begun
  public synchronized Subscription add(Stage stage, AutoCloseable action) {
    requireRunning();
    Step step = new Step(stage, action, stepsAdded++);
    steps.add(step);
    return () -> remove(step);
  }

  private synchronized void remove(Step step) {
    steps.remove(step);
  }

  /// Registers the calling thread's work, so that a shutdown will wait for it.
  ///
  /// @return the handle to close when the work is done, or null if the shutdown has already begun
  public @Nullable Work admit() {
    // Register the work before checking the flag. In a race, either this thread sees that the stop
    // has begun, or the stop sees the work.
    Work work = track();
    if (begun) {
      work.close();
      return null;
    }
    return work;
  }

  /// Like [#admit], but succeeds even during the shutdown. Each stage waits only for the work that
  /// was already running when the stage began.
  public Work track() {
    Work work = new Work(Thread.currentThread());
    running.add(work);
    return work;
  }

  /// Whether the stop would wait for the calling thread.
  public boolean awaitsCaller() {
    return running.stream().anyMatch(work -> work.thread.equals(Thread.currentThread()));
  }

  /// How long work may take to finish before it is interrupted.
  public long timeoutNanos() {
    return TimeUnit.NANOSECONDS.convert(timeout);
  }

  /// Returns how long to wait for an application or a request handler to exit after it has been
  /// interrupted. After this time, another node may take over even if the work is still running.
  public long interruptedNanos() {
    return Math.max(timeoutNanos(), CLEANUP.toNanos());
  }

  /// Time until the current stage interrupts its work.
  public long nanosLeft() {
    return Math.max(0, timeoutNanos() - (scheduler.nanoTime() - stageBegunNanos));
  }

  /// Returns whether the stop has taken at least the sum of all stages' timeouts.
  public boolean isOverdue() {
    return (scheduler.nanoTime() - begunNanos) / Stage.values().length >= timeoutNanos();
  }

  /// Begins the stop, after which the node rejects new work.
  public synchronized void begin() {
    begunNanos = scheduler.nanoTime();
    begun = true;
  }

  /// Marks the node as stopped, which skips the remaining stages and ends all waits.
  public synchronized void halt() {
    begun = true;
    halted = true;
    notifyAll();
  }

  /// Interrupts all work except the caller's own, after the node has stopped.
  public void cutShort() {
    cutShort(thread -> !thread.equals(Thread.currentThread()));
  }

  void cutShort(Predicate<Thread> threads) {
    running.stream().filter(work -> threads.test(work.thread)).forEach(Work::cutShort);
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  /// Runs the stages, after [#begin].
  ///
  /// @return whether all their work has ended
  public boolean run() throws InterruptedException {
    List<Work> awaited = new ArrayList<>();
    for (Stage stage : Stage.values()) {
      List<Work> work = start(stage);
      work.removeAll(awaited); // Skip work that timed out in an earlier stage.
      awaited.addAll(work);
      if (!awaitEnd(work, nanosLeft())) {
        LOG.warn(
            "Interrupting work that is still running after the stop timeout of {} ms",
            timeout.toMillis());
        work.forEach(Work::cutShort);
        boolean _ = awaitEnd(work, CLEANUP.toNanos());
      }
    }
    return awaited.stream().noneMatch(running::contains);
  }

  /// Starts a stage's actions.
  ///
  /// @return all running work, including those actions
  private synchronized List<Work> start(Stage stage) {
    stageBegunNanos = scheduler.nanoTime();
    List<Work> work = new ArrayList<>(running);
    for (Step step : steps) {
      if (step.stage() == stage && !halted) {
        work.add(start(step.action()));
      }
    }
    return work;
  }

  private Work start(AutoCloseable action) {
    CompletableFuture<Work> registered = new CompletableFuture<>();
    scheduler.execute(
        () -> {
          try (Work work = track()) {
            registered.complete(work);
            action.close();
          } catch (InterruptedException _) {
            // The stage timed out, which has already been logged.
          } catch (Throwable e) {
            LOG.warn("A step of the node's stop failed", e);
          }
        });
    return registered.join();
  }

  private boolean awaitEnd(List<Work> work, long nanos) throws InterruptedException {
    return scheduler.await(this, nanos, () -> halted || work.stream().noneMatch(running::contains));
  }

  private synchronized void wake() {
    notifyAll();
  }
}
