package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

/// A distributed lock that implements the JDK's `Lock`. It is fair and reentrant, and belongs to
/// the thread that locked it. Within one node or client, all handles with the same name refer to
/// the same lock. Thread-safe.
///
/// ```java
/// lock.lock();
/// try {
///   storage.write(data, lock.fencingToken());
/// } finally {
///   lock.unlock();
/// }
/// ```
///
/// Unlike a local lock, it can be lost while it is held; see [Grant]. The thread is not
/// interrupted, so it may still be running when the next holder starts. To guard other systems,
/// pass them the [#fencingToken]. After a loss:
///
/// - The thread's writes to the store fail until it unlocks or locks again. So call [#unlock] even
///   if the lock is no longer held.
/// - [#isHeldByCurrentThread] is false, and the listeners of the [#grant] are called.
/// - [#fencingToken] and each outstanding [#unlock] throw [LockLost].
/// - An attempt to lock again throws [LockLost] if the thread has not learned of the loss in one of
///   these calls. Otherwise it acquires the lock again, with a hold count of one and a new token.
///
/// If a thread ends without unlocking, the lock is released about a second later. Once the node or
/// client is closed, attempts to lock throw `IllegalStateException`, including those that are
/// already waiting.
@Api
public abstract class FencedLock implements java.util.concurrent.locks.Lock {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected FencedLock() {}

  /// Waits indefinitely for the lock, even while the store is unavailable. An interrupt does not
  /// end the wait: the thread moves to the end of the queue, and returns with its interrupt status
  /// set.
  ///
  /// @throws LockLost if the thread has lost this lock and no earlier call has reported the loss
  /// @throws IllegalMonitorStateException if this is a write lock, and the thread holds only the
  ///   read lock
  @Override
  public abstract void lock();

  /// Like [#lock], but gives up when the thread is interrupted.
  @Override
  public abstract void lockInterruptibly() throws InterruptedException;

  /// Acquires the lock if it is free and has no waiters. This call contacts the store, and returns
  /// false after a few seconds if the store does not respond.
  @Override
  public abstract boolean tryLock();

  /// Waits up to the given time for the lock. Returns false if the lock was not granted in time,
  /// because others held it or the store was unavailable. If the store is unavailable, the call can
  /// exceed a short timeout by a few seconds.
  @Override
  public abstract boolean tryLock(long time, TimeUnit unit) throws InterruptedException;

  /// Undoes one call to `lock`, and releases the lock if no calls remain. If the store does not
  /// respond, the lock is released later.
  ///
  /// @throws LockLost if the lock was lost; one call to `lock` is undone even so
  /// @throws IllegalMonitorStateException if this thread has not locked it
  @Override
  public abstract void unlock();

  /// @throws UnsupportedOperationException always
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException(
        "a distributed lock does not support conditions; watch a key, or use a queue or a barrier");
  }

  /// Returns the fencing token that this thread received with the lock. Reentrant locking does not
  /// change the token.
  ///
  /// @throws LockLost if the lock was lost
  /// @throws IllegalMonitorStateException if this thread has not locked it
  /// @see Grant#fencingToken
  public abstract long fencingToken();

  /// Returns the grant through which this thread holds the lock, even if the lock has been lost.
  /// Other threads may use the grant, for example through [Grant#onLoss]. Release the lock with
  /// [#unlock], because closing the grant is treated as losing the lock.
  ///
  /// @throws IllegalMonitorStateException if this thread has not locked it
  public abstract Grant grant();

  /// Returns whether this thread holds the lock and has not lost it. Does not contact the store.
  public boolean isHeldByCurrentThread() {
    return holdCount() > 0;
  }

  /// Returns how many times this thread holds the lock: 0 if it has lost it.
  public abstract int holdCount();
}
