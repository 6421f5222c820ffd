package dev.dcore.bench.coordination;

import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/// Acquires named locks through one client session of the coordination service under test.
@FunctionalInterface
interface Locks {
  /// Blocks until the named lock is acquired.
  ///
  /// @return a handle that releases the lock when closed. The acquiring thread must close it
  AutoCloseable acquire(String name) throws Exception;

  /// Adapts a client whose locks implement the JDK's `Lock` interface.
  static Locks of(Function<String, Lock> byName) {
    return name -> {
      Lock lock = byName.apply(name);
      lock.lock();
      return lock::unlock;
    };
  }
}
