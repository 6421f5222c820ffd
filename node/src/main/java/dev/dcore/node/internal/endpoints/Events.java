package dev.dcore.node.internal.endpoints;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// An open stream of events from an agent. One thread reads; any thread may close it.
public interface Events<E> extends AutoCloseable {
  /// Waits for the next event. Returns null if none arrives before the deadline.
  ///
  /// @param deadlineNanos a value of `System.nanoTime()`, or `Long.MAX_VALUE` for no deadline
  /// @throws IOException if the agent has disconnected or stopped sending heartbeats
  @Nullable E next(long deadlineNanos) throws IOException;

  @Override
  void close();
}
