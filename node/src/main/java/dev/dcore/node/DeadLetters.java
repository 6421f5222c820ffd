package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.service.DeadLetter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The messages on [ReliableChannel]s that this node has stopped trying to deliver. They are kept
/// until they are retried or deleted. Thread-safe.
@Api
public abstract class DeadLetters {
  /// Constructor for the implementation and for test fakes.
  protected DeadLetters() {}

  /// Returns a page of dead letters, ordered by number.
  ///
  /// @param after the last number on the previous page, or 0 for the first page
  public abstract CompletableFuture<List<DeadLetter>> list(long after, int limit);

  /// Resends a dead letter. It goes to the end of the queue of messages for its receiver.
  ///
  /// @return the message's new number, or 0 if there is no such dead letter
  public abstract CompletableFuture<Long> retry(long number);

  /// Deletes a dead letter.
  ///
  /// @return whether it existed
  public abstract CompletableFuture<Boolean> delete(long number);
}
