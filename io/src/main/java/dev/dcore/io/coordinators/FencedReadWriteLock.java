package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import java.util.concurrent.locks.ReadWriteLock;

/// A distributed [ReadWriteLock]. Readers and writers acquire it in order of arrival, except that a
/// current holder can always take the read lock. Thread-safe.
///
/// A writer downgrades by taking the read lock and then releasing the write lock. No other writer
/// can acquire the lock between those two steps. Other readers are normally admitted at once.
/// However, if a writer is already waiting or the store does not respond, they must wait until the
/// former writer has released its read lock too.
///
/// A reader cannot upgrade, because it would wait for itself. If it asks for the write lock,
/// `tryLock` returns false and `lock` throws `IllegalMonitorStateException`.
@Api
public abstract class FencedReadWriteLock implements ReadWriteLock {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected FencedReadWriteLock() {}

  @Override
  public abstract FencedLock readLock();

  @Override
  public abstract FencedLock writeLock();
}
