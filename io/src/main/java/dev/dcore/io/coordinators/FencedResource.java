package dev.dcore.io.coordinators;

import dev.dcore.kernel.annotations.Api;

/// Guards a resource with fencing tokens: once it has seen a token, it rejects all older ones. This
/// is the last defence against a program that paused while it held a lock and resumes without
/// knowing that it lost the lock. Thread-safe.
///
/// If the resource has several servers or outlives this program, store the highest token with the
/// data instead, and compare it atomically with each write.
@Api
public final class FencedResource {
  private long highestToken;

  /// Creates a guard that has seen no token. Share one instance among all users of the resource.
  public FencedResource() {}

  /// An action that a lock holder performs on the resource.
  @FunctionalInterface
  public interface Step<T, E extends Exception> {
    /// Accesses the resource. Its result or exception is passed on to the caller of
    /// [FencedResource#run].
    T run() throws E;
  }

  /// Runs the step unless a newer token has been seen. Steps never run concurrently.
  ///
  /// @param fencingToken the token that the caller received when it acquired the lock
  /// @throws IllegalStateException if a newer token has been seen
  public synchronized <T, E extends Exception> T run(long fencingToken, Step<T, E> step) throws E {
    if (fencingToken < highestToken) {
      throw new IllegalStateException(
          "the fencing token " + fencingToken + " is stale; the highest token is " + highestToken);
    }
    highestToken = fencingToken;
    return step.run();
  }
}
