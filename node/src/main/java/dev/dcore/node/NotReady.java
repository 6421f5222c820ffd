package dev.dcore.node;

import dev.dcore.kernel.annotations.Api;

/// Thrown by a [ReliableHandler] that cannot process a message yet for a reason unrelated to the
/// message, such as a database outage. The message is redelivered any number of times, until it
/// expires.
@Api
public final class NotReady extends Exception {
  private static final long serialVersionUID = 1;

  /// Creates the exception.
  ///
  /// @param message why the handler is not ready. This text is reported to the sender.
  public NotReady(String message) {
    super(message);
  }
}
