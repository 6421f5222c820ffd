package dev.dcore.node.internal.base;

/// Caches the most recent result of a computation that is repeated for each watcher, such as
/// decoding or encoding a change. A write reaches all its watchers in a burst, so the result for
/// the first watcher can be reused for the others. Thread-safe if the results are.
public final class LastResult<T> {
  /// Larger results are not cached, because no memory budget accounts for this cache.
  private static final int BYTES_MAX = 64 << 10;

  private volatile T last;

  /// Creates the cache.
  ///
  /// @param placeholder the value that [#get] returns until a result is cached. It must not match
  ///   any real input
  public LastResult(T placeholder) {
    this.last = placeholder;
  }

  public T get() {
    return last;
  }

  /// Caches a result unless it is too large, and returns it.
  ///
  /// @param bytes the size of the data that the result refers to
  public T offer(T result, long bytes) {
    if (bytes <= BYTES_MAX) {
      last = result;
    }
    return result;
  }
}
