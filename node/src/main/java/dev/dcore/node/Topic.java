package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// A publish/subscribe topic, to which any member can publish. Messages are not retained: a
/// subscriber receives only those published while it is subscribed. Thread-safe.
@Api
public abstract class Topic<T> {
  /// Constructor for the implementation and for test fakes.
  protected Topic() {}

  /// Sends a message to all subscribers on all live members.
  ///
  /// @return the number of members that it was sent to
  public abstract CompletableFuture<Integer> publish(T message);

  /// Sends a message to the subscribers on one member.
  ///
  /// @param member a name or an ID
  /// @return a future that completes when the message is in flight
  public abstract CompletableFuture<Void> send(String member, T message);

  /// Calls the listener with each message, one at a time, on a dedicated virtual thread. Exceptions
  /// from the listener are logged. A slow listener loses the oldest messages, and does not delay
  /// other listeners. [Node#close] waits for a listener call that is in progress.
  ///
  /// @throws IllegalStateException if the node is closed
  public Subscription subscribe(Consumer<? super T> listener) {
    return subscribe(Backlog.defaultPolicy(), listener);
  }

  /// Like [#subscribe(Consumer)], with an explicit overflow policy for a slow listener.
  public abstract Subscription subscribe(Backlog<T> backlog, Consumer<? super T> listener);

  /// Opens a watch that the caller polls for messages. Close it when done.
  public MessageWatch<T> watch() {
    return watch(Backlog.defaultPolicy());
  }

  /// Like [#watch()], with an explicit overflow policy for a slow watcher.
  public abstract MessageWatch<T> watch(Backlog<T> backlog);
}
