package dev.dcore.bench.coordination;

import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/// The locks of one session at a coordinator.
@FunctionalInterface
interface Locks {
  /// Waits for a lock.
  ///
  /// @return releases it, when the same thread closes it
  AutoCloseable take(String name) throws Exception;

  /// Adapts a client that implements the JDK's interface.
  static Locks of(Function<String, Lock> byName) {
    return name -> {
      Lock lock = byName.apply(name);
      lock.lock();
      return lock::unlock;
    };
  }
}
