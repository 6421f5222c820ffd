package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;

/// The registration of a listener, handler or worker. Close it to unregister.
@Api
@FunctionalInterface
public interface Subscription extends AutoCloseable {
  /// Cancels the subscription. No new call starts afterwards. A call that another thread is already
  /// entering or running may continue. A [WorkerGroup] can wait for the calls of its members.
  @Override
  void close();
}
