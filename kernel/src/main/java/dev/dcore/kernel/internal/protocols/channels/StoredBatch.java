package dev.dcore.kernel.internal.protocols.channels;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// A batch of messages to one receiver on one channel, in the form in which the sender stores it.
///
/// If several encoded batches are concatenated, the result decodes as a single batch with all their
/// items. Stored batches can therefore be sent together without being re-encoded.
///
/// @param timeoutNanos the time after which undelivered messages become dead letters
/// @param reason why the messages became dead letters, or empty if they have not
/// @param items one or more messages with consecutive sequence numbers
/// @param sentNanos the time on the [OutboxClock] from which the timeout counts. If a stored batch
///   lacks it, the timeout counts from the sender's last restart
record StoredBatch(
    String channel, String to, long timeoutNanos, String reason, List<Item> items, long sentNanos) {
  static final RecordCodec<StoredBatch> CODEC =
      RecordCodec.plain("kept messages", StoredBatch.class, Item.CODEC);

  /// The memory that a batch needs in addition to its contents.
  private static final int OVERHEAD_BYTES = 400;

  /// The memory that a message needs in addition to its body and name.
  private static final int ITEM_BYTES = 128;

  private static final int CHARACTER_BYTES_MAX = 3;

  static StoredBatch read(byte[] saved) {
    return CODEC.decodeOwn(saved, "kept messages");
  }

  /// Returns an upper bound on the batch's size, on disk and in memory.
  int bytes() {
    int bytes = OVERHEAD_BYTES + CHARACTER_BYTES_MAX * (channel.length() + to.length());
    for (Item item : items) {
      bytes += ITEM_BYTES + CHARACTER_BYTES_MAX * item.name().length() + item.body().length;
    }
    return bytes;
  }

  /// Returns a copy with other messages and another reason.
  StoredBatch with(List<Item> newItems, String newReason) {
    return new StoredBatch(channel, to, timeoutNanos, newReason, newItems, sentNanos);
  }
}
