package dev.dcore.io.persistence;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The threads of a disk, and the order of its operations: those on one file one after another, but
/// that moves of bytes go on while a sync is in flight; those on several files in any order, so
/// that no log waits for the sync of a checkpoint, or of a directory.
///
/// All threads do the same (leader and followers): the thread that has written what a sync waits
/// for does that sync as well, and only what comes in the meantime wakes another one. So a lone
/// append costs one hand-off there and one back, and a busy log still writes while it syncs.
final class DiskWorkers {
  /// The order that an operation keeps with others on the same file.
  enum Kind {
    /// May run while a sync is in flight.
    MOVE,
    /// Waits for all that was asked for before it.
    SYNC,
    /// Waits for all that was asked for before it, and nothing passes it.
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

    /// Whether it has to wait for one that has begun.
    boolean waitsFor(Operation begun) {
      boolean passes = begun.kind == Kind.SYNC && kind == Kind.MOVE;
      return !passes && sharesFileWith(begun);
    }
  }

  /// A log writes while it syncs; a checkpoint syncs, and a directory, meanwhile.
  private static final int WORKERS = 4;

  /// The number of waiting operations that are looked at for one that can begin.
  private static final int LOOKED_AT_MAX = 16;

  /// After this long with nothing to do a thread ends.
  private static final Duration IDLE = Duration.ofSeconds(10);

  private final String name;
  private final int operationsMax;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition ended = lock.newCondition();
  // Guarded by the lock.
  private final ArrayDeque<Operation> waiting = new ArrayDeque<>();
  private int workers;

  /// The last one has worked last: the processor's caches may still have its data.
  private final ArrayDeque<Condition> idle = new ArrayDeque<>();

  /// Whether a thread was woken or started, and has not looked for an operation yet.
  private boolean called;

  private final List<Operation> inFlight = new ArrayList<>(WORKERS);
  private boolean closed;
  private @Nullable Runnable last;

  DiskWorkers(String name, int operationsMax) {
    this.name = name;
    this.operationsMax = operationsMax;
  }

  /// @param files what it is done to; a rename has two
  /// @return false when it is closed, too many operations wait, or there is no thread for it
  boolean submit(Kind kind, List<String> files, Runnable action) {
    lock.lock();
    try {
      if (closed || waiting.size() >= operationsMax) {
        return false;
      }
      waiting.add(new Operation(kind, files, action));
      if (!ownsThread()) {
        offerToAnother();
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

  /// Whether this is one of its threads.
  boolean ownsThread() {
    return Thread.currentThread() instanceof Worker own && own.disk == this;
  }

  /// Whether this thread moves bytes for which a sync waits.
  boolean syncFollows() {
    return Thread.currentThread() instanceof Worker own && own.syncFollows;
  }

  /// Takes nothing more and drops what waits.
  ///
  /// @param action runs on a worker when the operations in flight have ended
  void close(Runnable action) {
    lock.lock();
    try {
      closed = true;
      waiting.clear();
      last = action;
      idle.forEach(Condition::signal);
      if (workers == 0 && !start()) {
        finish();
      }
    } finally {
      lock.unlock();
    }
  }

  /// @return whether all threads ended in time
  boolean awaitClosed(Duration most) throws InterruptedException {
    long nanos = most.toNanos();
    lock.lock();
    try {
      while (workers > 0) {
        if (nanos <= 0) {
          return false;
        }
        nanos = ended.awaitNanos(nanos);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /// The oldest that can begin; null when none can.
  private @Nullable Operation next() {
    int looked = 0;
    for (Operation operation : waiting) {
      if (++looked > LOOKED_AT_MAX) {
        return null;
      }
      if (canBegin(operation)) {
        return operation;
      }
    }
    return null;
  }

  private boolean canBegin(Operation operation) {
    for (Operation before : inFlight) {
      if (operation.waitsFor(before)) {
        return false;
      }
    }
    for (Operation before : waiting) {
      if (before == operation) {
        return true;
      }
      if (operation.sharesFileWith(before)) {
        return false;
      }
    }
    return true;
  }

  /// Takes it out of the queue.
  private void begin(Operation operation) {
    waiting.remove(operation);
    inFlight.add(operation);
  }

  /// Gives what can begin to a thread that has nothing to do.
  private void offerToAnother() {
    if (called || (idle.isEmpty() && workers == WORKERS) || next() == null) {
      return;
    }
    called = !idle.isEmpty() || start();
    if (!idle.isEmpty()) {
      idle.getLast().signal();
    }
  }

  /// @return false when the system gives no more threads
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
    Runnable action = last;
    last = null;
    if (action != null) {
      action.run();
    }
  }

  private final class Worker extends Thread {
    private final DiskWorkers disk = DiskWorkers.this;
    private final Condition woken = lock.newCondition();
    private boolean syncFollows;

    @Override
    public void run() {
      lock.lock();
      try {
        Operation next = awaitNext();
        while (next != null) {
          begin(next);
          Operation after = next.kind == Kind.MOVE ? waiting.peekFirst() : null;
          syncFollows = after != null && after.kind == Kind.SYNC && after.sharesFileWith(next);
          offerToAnother();
          lock.unlock();
          carryOut(next.action);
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
        ended.signalAll();
        lock.unlock();
      }
    }

    /// A bug in what takes the completion is reported, and the thread goes on: others wait for it.
    private void carryOut(Runnable action) {
      try {
        action.run();
      } catch (Throwable bug) {
        getUncaughtExceptionHandler().uncaughtException(this, bug);
      }
    }

    /// @return null when this thread shall end
    private @Nullable Operation awaitNext() {
      long nanos = IDLE.toNanos();
      called = false;
      Operation next = next();
      while (next == null && !closed && nanos > 0) {
        idle.addLast(woken);
        try {
          nanos = woken.awaitNanos(nanos);
        } catch (InterruptedException e) {
          // It waits on: with the flag set, Java would close the file that it writes next.
        } finally {
          idle.remove(woken);
        }
        called = false;
        next = next();
      }
      return next;
    }
  }
}
