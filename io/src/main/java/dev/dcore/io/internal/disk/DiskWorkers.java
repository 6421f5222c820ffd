package dev.dcore.io.internal.disk;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The thread pool of a [FileDisk]. Operations on one file run in the order of submission, except
/// that reads and writes may start while an earlier sync is in flight. Operations on different
/// files run concurrently, so the log never waits for the sync of a checkpoint or directory.
///
/// The threads follow the leader/followers pattern: the thread that completes a write also runs the
/// sync queued behind it, and only additional work wakes another thread. An append to an idle log
/// therefore switches threads only twice: to a worker and back. On a busy log, one worker can write
/// while another syncs.
final class DiskWorkers {
  /// How an operation is ordered with others on the same file.
  enum Kind {
    /// A read, write or preallocation. It may run while a sync is in flight.
    TRANSFER,
    /// Waits for all earlier operations.
    SYNC,
    /// Waits for all earlier operations, and all later ones wait for it.
    BARRIER
  }

  private static final class Operation {
    final Kind kind;
    final List<String> files;
    final Runnable action;

    Operation(Kind kind, List<String> files, Runnable action) {
      this.kind = kind;
      this.files = files;
      this.action = action;
    }

    boolean sharesFileWith(Operation other) {
      for (String file : files) {
        if (other.files.contains(file)) {
          return true;
        }
      }
      return false;
    }

    /// Returns whether this operation must wait for one that is in flight.
    boolean waitsFor(Operation running) {
      boolean mayOverlap = running.kind == Kind.SYNC && kind == Kind.TRANSFER;
      return !mayOverlap && sharesFileWith(running);
    }
  }

  /// Maximum number of threads. This allows a log's write and sync, a checkpoint's sync and a
  /// directory's sync to run at once.
  private static final int WORKERS = 4;

  /// Maximum number of queued operations to examine when looking for a runnable one.
  private static final int QUEUE_SCAN_MAX = 16;

  /// A thread exits after being idle for this long.
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final String name;
  private final int operationsMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition workerExited = lock.newCondition();
  // The operations that have not started, oldest first. Guarded by the lock.
  private final ArrayDeque<Operation> waiting = new ArrayDeque<>();
  private int workers;

  /// The idle threads. The most recently used one is last and is woken first, for cache locality.
  private final ArrayDeque<Condition> idle = new ArrayDeque<>();

  /// Whether a thread has been woken or started, and has not yet checked the queue.
  private boolean wakeupPending;

  private final List<Operation> inFlight = new ArrayList<>(WORKERS);
  private boolean closed;

  /// The action to run when closing is complete.
  private @Nullable Runnable onClosed;

  DiskWorkers(String name, int operationsMax) {
    this.name = name;
    this.operationsMax = operationsMax;
  }

  /// Queues an operation.
  ///
  /// @param files the affected files; a rename has two
  /// @return false if the pool is closed, the queue is full, or no thread can be started
  boolean submit(Kind kind, List<String> files, Runnable action) {
    lock.lock();
    try {
      if (closed || waiting.size() >= operationsMax) {
        return false;
      }
      waiting.add(new Operation(kind, files, action));
      if (!ownsThread()) {
        wakeWorker();
      }
      if (workers == 0) {
        waiting.removeLast();
        return false;
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns whether the current thread belongs to this pool.
  boolean ownsThread() {
    return Thread.currentThread() instanceof Worker current && current.pool == this;
  }

  /// Returns whether a sync is queued behind the current thread's read or write.
  boolean syncFollows() {
    return Thread.currentThread() instanceof Worker current && current.syncFollows;
  }

  /// Rejects new operations and drops the queued ones. After the operations in flight have
  /// finished, a worker runs `action`.
  void close(Runnable action) {
    lock.lock();
    try {
      closed = true;
      waiting.clear();
      onClosed = action;
      idle.forEach(Condition::signal);
      if (workers == 0 && !start()) {
        finish();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Waits for all threads to exit, and returns false if the wait times out.
  boolean awaitClosed(long timeout, TimeUnit unit) throws InterruptedException {
    long nanos = unit.toNanos(timeout);
    lock.lock();
    try {
      while (workers > 0) {
        if (nanos <= 0) {
          return false;
        }
        nanos = workerExited.awaitNanos(nanos);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the oldest runnable operation, or null if there is none.
  private @Nullable Operation next() {
    int examined = 0;
    for (Operation operation : waiting) {
      if (++examined > QUEUE_SCAN_MAX) {
        return null;
      }
      if (canBegin(operation)) {
        return operation;
      }
    }
    return null;
  }

  private boolean canBegin(Operation operation) {
    for (Operation earlier : inFlight) {
      if (operation.waitsFor(earlier)) {
        return false;
      }
    }
    for (Operation earlier : waiting) {
      if (earlier == operation) {
        return true;
      }
      if (operation.sharesFileWith(earlier)) {
        return false;
      }
    }
    return true;
  }

  private void begin(Operation operation) {
    waiting.remove(operation);
    inFlight.add(operation);
  }

  /// Wakes or starts a thread if an operation is runnable.
  private void wakeWorker() {
    if (wakeupPending || (idle.isEmpty() && workers == WORKERS) || next() == null) {
      return;
    }
    wakeupPending = !idle.isEmpty() || start();
    if (!idle.isEmpty()) {
      idle.getLast().signal();
    }
  }

  /// Starts a worker. Returns false if the system cannot create another thread.
  private boolean start() {
    Worker worker = new Worker();
    worker.setName("dcore-disk-" + name);
    worker.setDaemon(true);
    try {
      worker.start();
    } catch (OutOfMemoryError e) {
      return false;
    }
    workers++;
    return true;
  }

  private void finish() {
    Runnable action = onClosed;
    onClosed = null;
    if (action != null) {
      action.run();
    }
  }

  private final class Worker extends Thread {
    private final DiskWorkers pool = DiskWorkers.this;
    private final Condition woken = lock.newCondition();
    private boolean syncFollows;

    @Override
    public void run() {
      lock.lock();
      try {
        Operation next = awaitNext();
        while (next != null) {
          begin(next);
          Operation following = next.kind == Kind.TRANSFER ? waiting.peekFirst() : null;
          syncFollows =
              following != null && following.kind == Kind.SYNC && following.sharesFileWith(next);
          wakeWorker();
          lock.unlock();
          runGuarded(next.action);
          lock.lock();
          inFlight.remove(next);
          next = awaitNext();
        }
        if (closed && workers == 1) {
          finish();
        }
      } finally {
        workers--;
        idle.forEach(Condition::signal);
        workerExited.signalAll();
        lock.unlock();
      }
    }

    /// Runs an operation. If its completion handler throws, this reports the exception and keeps
    /// the thread alive for other operations.
    private void runGuarded(Runnable action) {
      try {
        action.run();
      } catch (Throwable bug) {
        getUncaughtExceptionHandler().uncaughtException(this, bug);
      }
    }

    /// Waits for a runnable operation.
    ///
    /// @return the operation, or null if this thread should exit
    private @Nullable Operation awaitNext() {
      long nanos = IDLE.toNanos();
      wakeupPending = false;
      Operation next = next();
      while (next == null && !closed && nanos > 0) {
        idle.addLast(woken);
        try {
          nanos = woken.awaitNanos(nanos);
        } catch (InterruptedException e) {
          // Do not restore the interrupt flag: a FileChannel closes itself if an interrupted thread
          // uses it.
        } finally {
          idle.remove(woken);
        }
        wakeupPending = false;
        next = next();
      }
      return next;
    }
  }
}
