package dev.dcore.sim.processes;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// What the JDK knows about threads and pools.
final class ThreadContract extends Contract {
  private final CountDownLatch begun = new CountDownLatch(1);
  private final CountDownLatch released = new CountDownLatch(1);
  private final CompletableFuture<Object> heard = new CompletableFuture<>();

  /// A pool does not compensate for a worker that blocks in this way.
  private void block() {
    begun.countDown();
    try {
      released.await();
    } catch (InterruptedException _) {
      heard.complete("interrupted");
    }
  }

  private static void fail() {
    throw new IllegalStateException("planted");
  }

  private static void await(Thread thread, Thread.State state) throws InterruptedException {
    while (thread.getState() != state) {
      thread.join(1);
    }
  }

  public void threadNotifiesItsMonitorWhenItEnds() throws Exception {
    Thread thread = Thread.ofPlatform().start(this::block);
    synchronized (thread) {
      released.countDown();
      while (thread.isAlive()) {
        thread.wait();
      }
    }
    see(thread::getState);
  }

  public void poolKeepsItsParallelismAndShutsDown() throws Exception {
    ForkJoinPool pool = new ForkJoinPool(1);
    // An interrupted worker would race with shutdownNow for the queued task.
    Semaphore stopped = new Semaphore(0);
    pool.execute(
        () -> {
          block();
          stopped.acquireUninterruptibly();
        });
    begun.await();
    Future<?> queued = pool.submit(() -> {});
    see(() -> queued.get(20, MILLISECONDS));
    see(pool::getQueuedSubmissionCount);
    pool.shutdown();
    tries(() -> pool.execute(() -> {}));
    see(pool::shutdownNow);
    stopped.release();
    see(() -> pool.awaitTermination(1, MINUTES));
    see(queued::isCancelled);
    see(heard::get);
  }

  public void poolUsesItsFactoryAndHandler() {
    class Worker extends ForkJoinWorkerThread {
      Worker(ForkJoinPool pool) {
        super(pool);
      }
    }
    try (var pool = new ForkJoinPool(3, Worker::new, (_, e) -> heard.complete(e), false)) {
      pool.execute(ThreadContract::fail);
      see(heard::get);
      IntStream parts = IntStream.range(0, 99).parallel();
      see(pool.submit(() -> parts.allMatch(_ -> Thread.currentThread() instanceof Worker))::get);
      see(pool.submit(() -> pool.equals(ForkJoinTask.getPool()))::get);
    }
  }

  public void poolCompensatesForAManagedBlock() {
    try (ForkJoinPool pool = new ForkJoinPool(1)) {
      Future<Object> waiting = pool.submit(heard::join);
      var _ = pool.schedule(() -> heard.complete("spare"), 10, MILLISECONDS);
      see(waiting::get);
    }
  }

  public void poolRepeatsATask() throws Exception {
    CountDownLatch thrice = new CountDownLatch(3);
    ForkJoinPool pool = new ForkJoinPool(2);
    Future<?> repeated = pool.scheduleAtFixedRate(thrice::countDown, 1, 1, MILLISECONDS);
    thrice.await();
    see(() -> repeated.cancel(false));
    pool.close();
    see(pool::isTerminated);
  }

  @SuppressWarnings("ThreadPriorityCheck") // It checks only that a priority is inherited.
  public void groupReachesItsThreadsAndTheirChildren() throws Exception {
    ThreadGroup group = new ThreadGroup("workers");
    Thread parent =
        Thread.ofPlatform().group(group).priority(3).start(() -> new Thread(this::block).start());
    parent.join();
    begun.await();
    Thread[] members = new Thread[2];
    see(() -> group.enumerate(members));
    see(members[0]::getPriority);
    see(() -> Thread.getAllStackTraces().get(members[0]).length > 0);
    group.interrupt();
    see(heard::get);
  }

  public void interruptedSleepHasTheMessageOfItsKindOfThread() {
    for (Thread.Builder kind : List.of(Thread.ofPlatform(), Thread.ofVirtual())) {
      FutureTask<String> sleep =
          new FutureTask<>(
              () -> {
                try {
                  Thread.sleep(60_000);
                  return "slept";
                } catch (InterruptedException e) {
                  return e.toString();
                }
              });
      kind.start(sleep).interrupt();
      see(sleep::get);
    }
  }

  public void groupHandlesAnException() {
    ThreadGroup outer =
        new ThreadGroup("outer") {
          @Override
          public void uncaughtException(Thread thread, Throwable thrown) {
            heard.complete(thread.getName() + thrown);
          }
        };
    new Thread(new ThreadGroup(outer, "inner"), ThreadContract::fail, "failing").start();
    see(heard::get);
  }

  public void cancellationCallsAnOverriddenInterrupt() throws Exception {
    FutureTask<?> task = new FutureTask<>(this::block, true);
    new Thread(task) {
      @Override
      public void interrupt() {
        heard.complete("overridden");
        super.interrupt();
      }
    }.start();
    begun.await();
    task.cancel(true);
    see(heard::get);
  }

  public void executorNamesItsWorker() {
    try (var pool =
        new ThreadPoolExecutor(1, 1, 1, MINUTES, new LinkedBlockingQueue<>()) {
          @Override
          protected void beforeExecute(Thread worker, Runnable task) {
            heard.complete(worker);
          }
        }) {
      see(() -> pool.submit(Thread::currentThread).get().equals(heard.get()));
    }
  }

  public void joinReleasesTheMonitorOfItsThread() {
    Thread thread = new Thread(() -> Thread.currentThread().setName("needs its monitor"));
    synchronized (thread) {
      thread.start();
      tries(thread::join);
    }
    see(thread::getName);
  }

  public void dumpShowsWhoWaitsForWhom() throws Exception {
    ThreadMXBean bean = ManagementFactory.getThreadMXBean();
    ReentrantLock lock = new ReentrantLock();
    var first =
        new Thread("first") {
          @Override
          public void run() {
            synchronized (heard) {
              block();
              tries(lock::lockInterruptibly);
            }
          }
        };
    Runnable reversed =
        () -> {
          boolean locked = lock.tryLock();
          synchronized (heard) {
            heard.complete(locked);
          }
        };
    first.start();
    begun.await();
    Thread second = Thread.ofPlatform().name("second").start(reversed);
    await(second, Thread.State.BLOCKED);
    released.countDown();
    while (!lock.hasQueuedThread(first)) {
      first.join(1);
    }
    await(first, Thread.State.WAITING);
    see(() -> LockSupport.getBlocker(first).getClass());
    long[] ids = {first.threadId(), second.threadId()};
    for (ThreadInfo it : bean.getThreadInfo(ids, true, true)) {
      see(() -> List.of(it.getThreadName(), it.getThreadState(), it.getLockOwnerName()));
      see(() -> List.of(it.getLockedMonitors().length, it.getLockedSynchronizers().length));
      see(() -> LongStream.of(bean.findDeadlockedThreads()).anyMatch(id -> id == it.getThreadId()));
      see(() -> it.toString().contains(it.getLockName()));
    }
    first.interrupt();
    first.join();
    see(() -> bean.getThreadInfo(first.threadId()));
  }
}
