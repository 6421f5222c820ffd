package dev.dcore.io.internal.platform;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Runs the work that keeps a process's leases, locks and jobs, and that answers its health probes.
/// It uses platform threads, because virtual threads are not time-sliced: one handler that computes
/// can stop all others. Idle threads end, so there is nothing to close. Thread-safe.
public final class Upkeep implements Executor {
  /// The most tasks that get a platform thread at once. A client blocks one for each renewal.
  private static final int THREADS_MAX = 32;

  /// The threads that work off any further tasks.
  private static final int OVERFLOW_THREADS = 4;

  /// Longer than the interval between the renewals of a lock.
  private static final long IDLE_SECONDS = 3;

  private static final ScopedValue<Boolean> PRIORITY = ScopedValue.newInstance();

  private final Platform platform;
  private final ThreadPoolExecutor workers;
  private final ThreadPoolExecutor overflow;

  /// The JDK's shared timer would not do, because users' callbacks can block it.
  private final ScheduledThreadPoolExecutor timer;

  /// Creates separate threads. Most code shares those of [Platform#upkeep].
  public Upkeep(Platform platform) {
    this.platform = platform;
    ThreadFactory threads =
        Thread.ofPlatform()
            .daemon()
            .name("dcore-upkeep")
            .inheritInheritableThreadLocals(false)
            .factory();
    this.workers =
        new ThreadPoolExecutor(
            0,
            THREADS_MAX,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            threads,
            (task, _) -> onFull(task));
    this.overflow =
        new ThreadPoolExecutor(
            OVERFLOW_THREADS,
            OVERFLOW_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            threads);
    this.timer = new ScheduledThreadPoolExecutor(1, threads);
    overflow.allowCoreThreadTimeOut(true);
    timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    timer.setRemoveOnCancelPolicy(true);
  }

  /// Gives priority to the calls that `work` makes on this thread: they overtake users' calls, pass
  /// full queues, and are answered on upkeep threads. The work must not run users' code.
  public static <T extends @Nullable Object, X extends Throwable> T prioritized(
      ScopedValue.CallableOp<T, X> work) throws X {
    return ScopedValue.where(PRIORITY, true).call(work);
  }

  /// As [#prioritized], for work without a result.
  public static void prioritize(Runnable work) {
    ScopedValue.where(PRIORITY, true).run(work);
  }

  /// Whether the caller runs within [#prioritized].
  public static boolean hasPriority() {
    return PRIORITY.isBound();
  }

  /// Runs a task, which may block.
  @Override
  public void execute(Runnable task) {
    boolean _ =
        platform.within(
            () -> {
              workers.execute(task);
              return true;
            });
  }

  /// Runs a task after a delay, unless the returned future is cancelled first.
  public Future<?> after(Duration delay, Runnable task) {
    long nanos = TimeUnit.NANOSECONDS.convert(delay);
    return platform.within(() -> timer.schedule(() -> execute(task), nanos, TimeUnit.NANOSECONDS));
  }

  /// Either the platform threads or the virtual ones may be stuck, so the first to be free runs the
  /// task.
  private void onFull(Runnable task) {
    AtomicBoolean begun = new AtomicBoolean();
    Runnable once =
        () -> {
          if (!begun.getAndSet(true)) {
            task.run();
          }
        };
    overflow.execute(once);
    Thread.ofVirtual()
        .name("dcore-upkeep")
        .start(
            () -> {
              boolean _ = overflow.remove(once);
              once.run();
            });
  }
}
