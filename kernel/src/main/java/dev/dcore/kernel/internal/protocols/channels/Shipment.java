package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.transport.RecordCodec;

/// The request that carries a [Route]'s messages from the sender's [Outbox] to the receiver's
/// [Inbox]. The reply is a [Receipt].
///
/// @param to the receiver's name or id, as the sender gave it
/// @param sequence lets the receiver reject stale shipments. It increases with each shipment of a
///   sender, even across restarts
/// @param next the number of the first pending message, or 0 if none is pending. The receiver skips
///   earlier messages
/// @param failures how many times handlers have failed on message `next`
/// @param messages the encoded [StoredBatch], or an empty array if the shipment only asks for a
///   receipt
/// @param generation the [Route#generation] of the messages
record Shipment(
    String channel,
    String to,
    long sequence,
    long next,
    int failures,
    byte[] messages,
    long generation) {
  /// The maximum total size of a shipment's messages. This much data takes a few milliseconds to
  /// transfer.
  static final int BYTES_MAX = 1 << 20;

  static final RecordCodec<Shipment> CODEC = RecordCodec.plain("shipment", Shipment.class);

  /// The receiver's progress on a route at the time of its reply.
  ///
  /// @param handled the number of the last handled message, or 0
  /// @param busy whether handlers are still running, so that `handled` may yet increase
  /// @param failed the number of the message that failed, or 0
  /// @param reason why the receiver stopped, or empty
  /// @param refused whether a retry of the failed message is pointless
  /// @param generation the highest generation of a handled message
  record Receipt(
      long handled, boolean busy, long failed, String reason, boolean refused, long generation) {
    static final RecordCodec<Receipt> CODEC = RecordCodec.plain("receipt", Receipt.class);

    /// Reasons are truncated, because they are stored with dead letters.
    private static final int REASON_CHARS_MAX = 256;

    Receipt {
      reason = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
    }
  }
}
