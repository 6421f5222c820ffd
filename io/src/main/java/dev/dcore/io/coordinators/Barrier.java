package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;
import java.time.Duration;

/// A distributed barrier that blocks programs until a given number of them have arrived. It then
/// stays open until it is reset. Thread-safe.
@Api
public abstract class Barrier {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected Barrier() {}

  /// Waits until the barrier is open. A program that dies while it waits is not counted.
  ///
  /// @throws NotGranted if the wait times out
  /// @throws IllegalArgumentException if other programs wait with a different number of parties
  public abstract void await(Duration timeout) throws KvStoreFailed, InterruptedException;

  /// Closes the barrier if it is open.
  public abstract void reset() throws KvStoreFailed, InterruptedException;

  /// Deletes the barrier from the store, after the programs that it has let through have noticed. A
  /// later [#await] finds a new, closed barrier.
  ///
  /// @throws KvStoreFailed with the code `FAILED_PRECONDITION` if programs are waiting at it
  public void delete() throws KvStoreFailed, InterruptedException {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not override this method");
  }
}
