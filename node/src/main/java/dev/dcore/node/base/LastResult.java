package dev.dcore.node.base;

/// The latest result of one step of a fan-out. One write reaches its many watchers in a burst, so
/// each step from the notice to the frame is done for the first watcher and reused for the others.
/// Thread-safe if the results are.
public final class LastResult<T> {
  /// The memory budget does not count the result, so a larger one is not kept.
  private static final int BYTES_MAX = 64 << 10;

  private volatile T last;

  /// @param none matches no input
  public LastResult(T none) {
    this.last = none;
  }

  public T get() {
    return last;
  }

  /// @param bytes the size of the data that the result refers to
  /// @return the result
  public T offer(T result, long bytes) {
    if (bytes <= BYTES_MAX) {
      last = result;
    }
    return result;
  }
}
