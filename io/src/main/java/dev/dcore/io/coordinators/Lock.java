package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.List;

/// A distributed lock or semaphore. Thread-safe.
///
/// Callers that want the lock ("contenders") queue in the shared key-value store, and acquire it in
/// order of arrival. If one program has many contenders, only its first few join that queue and the
/// rest wait locally. This keeps one program from starving the others.
@Api
public abstract class Lock {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected Lock() {}

  /// Waits until this program holds the lock.
  ///
  /// @param timeout the maximum time to wait. With zero, the lock is acquired only if it is free.
  ///   Finding that out can still take a few seconds, or up to 20 seconds if many of this program's
  ///   threads are acquiring the lock
  /// @throws NotGranted if the wait times out. [NotGranted#taken] tells whether others hold the
  ///   lock or the store did not respond. The store always gets a few seconds to respond, even if
  ///   `timeout` is shorter
  /// @throws KvStoreFailed if the store refuses the request
  /// @throws IllegalArgumentException if others hold the semaphore with a different number of
  ///   permits
  public abstract Grant acquire(Duration timeout) throws KvStoreFailed, InterruptedException;

  /// Returns this lock as a `java.util.concurrent.locks.Lock`, which is reentrant and is owned by
  /// the thread that locks it. For a semaphore, each thread holds one permit, however often it
  /// locks.
  ///
  /// Reentrancy does not extend to [#acquire]. The `Grant` that it returns is not owned by any
  /// thread, so it counts as a separate holder.
  public abstract FencedLock asJavaLock();

  /// Returns the holders and the contenders that wait in the store, in order. If one program has
  /// many contenders, only its first few are included.
  public abstract List<Contender> contenders() throws KvStoreFailed, InterruptedException;
}
