package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.internal.base.TraceName;
import dev.dcore.kernel.monitoring.TraceRecord;

/// The trace events of reliable message delivery.
sealed interface DeliveryTrace extends TraceRecord {
  /// The sender has given up on delivering a message, which is now a dead letter. This is traced at
  /// most once a second per receiver and channel.
  @TraceName("message-given-up")
  record GivenUp(long number, String to, String channel, String reason)
      implements DeliveryTrace, Warning {}
}
