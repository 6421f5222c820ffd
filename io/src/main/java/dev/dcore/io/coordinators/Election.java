package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;
import java.util.Optional;

/// Elects one leader at a time among programs. Thread-safe.
@Api
public abstract class Election {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected Election() {}

  /// Waits until this program is the leader, and returns a grant that represents the leadership.
  /// The program remains the leader until it closes or loses the grant.
  ///
  /// @throws NotGranted if the wait times out
  public Grant lead(Duration timeout) throws KvStoreFailed, InterruptedException {
    return lock().acquire(timeout);
  }

  /// Returns the lock that implements this election. The first contender in the lock's queue is the
  /// leader, and the others are the candidates.
  public abstract Lock lock();

  /// Returns the current leader, if any. Its fencing token distinguishes it from earlier leaders.
  public Optional<Contender> leader() throws KvStoreFailed, InterruptedException {
    return lock().contenders().stream().findFirst();
  }
}
