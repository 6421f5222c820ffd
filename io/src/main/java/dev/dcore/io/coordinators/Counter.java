package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;

/// A distributed counter that starts at 0. Thread-safe.
@Api
public abstract class Counter {
  /// Constructor for subclasses: the library's implementation, and fakes in tests.
  protected Counter() {}

  /// Reads the counter from the store, blocking until it answers.
  ///
  /// @throws KvStoreFailed if the store fails
  public abstract long get() throws KvStoreFailed, InterruptedException;

  /// Atomically adds to the counter. Concurrent additions from one program are batched into one
  /// store command.
  ///
  /// @return the counter's value immediately after this addition
  /// @throws KvStoreFailed if the store fails; if it is [KvStoreFailed#indeterminate], the amount
  ///   may have been added
  /// @throws ArithmeticException if the sum overflows a `long`
  public abstract long add(long amount) throws KvStoreFailed, InterruptedException;

  /// Atomically sets the counter if it has the expected value.
  ///
  /// @return whether it had that value
  /// @throws KvStoreFailed if the store fails; if it is [KvStoreFailed#indeterminate], the counter
  ///   may have been set
  public abstract boolean compareAndSet(long expected, long value)
      throws KvStoreFailed, InterruptedException;

  /// Deletes the counter from the store, so that it reads 0 again.
  public void delete() throws KvStoreFailed, InterruptedException {
    throw new UnsupportedOperationException(
        getClass().getName() + " does not override this method");
  }
}
