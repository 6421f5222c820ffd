package dev.dcore.io.internal.platform;

import java.util.function.Supplier;

/// Holds one value per program, shared by all nodes in that program. Use it instead of a static
/// field: the simulator runs several programs in one JVM, and they must not share the value.
/// Thread-safe.
public final class PerProgram<T> {
  private final Supplier<T> factory;

  /// The value that is used outside a simulation.
  private final T real;

  public PerProgram(Supplier<T> factory) {
    this.factory = factory;
    this.real = factory.get();
  }

  /// Returns the value for the calling thread's program.
  public T get() {
    return Platform.current().shared(real, factory);
  }
}
