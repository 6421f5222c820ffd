package dev.dcore.adapters.coordinators;

import java.time.Duration;

/// A test with two connections to one store. They share a prefix that no other test has.
interface Connected {
  /// Longer than any test that does not wait for its end, also on a busy machine. ZooKeeper grants
  /// up to 15 seconds.
  Duration LONG_LEASE = Duration.ofSeconds(12);

  Connection store();

  Connection other();
}
