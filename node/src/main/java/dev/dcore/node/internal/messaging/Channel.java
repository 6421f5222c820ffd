package dev.dcore.node.internal.messaging;

import dev.dcore.node.ReliableHandler;
import dev.dcore.node.Subscription;
import dev.dcore.node.internal.context.HandlerRun;
import dev.dcore.node.internal.context.OrderlyStop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// The state that all handles of one reliable channel share: its handlers and their lock.
/// Thread-safe.
final class Channel {
  /// The registration of one handler.
  final class Registration<M> {
    final Class<M> type;
    final ReliableHandler<? super M> handler;

    /// Tracks the handler's calls in progress, so that closing it can wait for them.
    final HandlerRun run;

    private Registration(String kind, Class<M> type, ReliableHandler<? super M> handler) {
      this.type = type;
      this.handler = handler;
      Subscription remove =
          () -> {
            if (handlers.remove(kind, this)) {
              release.run();
            }
          };
      this.run = new HandlerRun(stop, remove::close, remove);
    }
  }

  final Map<String, Registration<?>> handlers = new ConcurrentHashMap<>();

  /// Guards the values that handlers store in the channel. A handler holds it from its first access
  /// until its writes are saved. It is a semaphore rather than a lock, because it may be acquired
  /// and released on different threads.
  final Semaphore stateLock = new Semaphore(1, true);

  /// The number of handlers, and of batches being handled. Guarded by [Channels].
  int users;

  private final OrderlyStop stop;
  private final Runnable release;

  /// @param release ends one use of this channel
  Channel(OrderlyStop stop, Runnable release) {
    this.stop = stop;
    this.release = release;
  }

  /// Registers a handler, which takes over the caller's use of this channel.
  <M> HandlerRun register(String kind, Class<M> type, ReliableHandler<? super M> handler) {
    var registration = new Registration<M>(kind, type, handler);
    if (handlers.putIfAbsent(kind, registration) != null) {
      release.run();
      throw new IllegalArgumentException("a handler for \"" + kind + "\" is already registered");
    }
    return registration.run;
  }
}
