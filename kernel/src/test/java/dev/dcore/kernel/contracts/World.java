package dev.dcore.kernel.contracts;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// The real or simulated environment of a contract suite, which controls how time passes.
public interface World extends AutoCloseable {
  /// Runs the environment until the condition holds.
  ///
  /// In `io` this polls in real time for up to about a minute. In `sim` it runs scheduled events
  /// for up to about 20 minutes of virtual time, or until none are left.
  ///
  /// @return whether the condition held
  boolean await(BooleanSupplier condition);

  /// Lets the given time pass. The suites use this only to check that something does not happen.
  void pass(Duration time);

  /// Closes everything that the test opened.
  @Override
  void close();
}
