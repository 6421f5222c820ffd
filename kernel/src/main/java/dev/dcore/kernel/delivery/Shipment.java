package dev.dcore.kernel.delivery;

import dev.dcore.kernel.transport.RecordCodec;

/// Messages of one route on their way to its receiver.
///
/// @param to the receiver, as the sender named it
/// @param turn grows with each shipment of a sender, also over its restarts
/// @param next the number of the first message that waits, or 0; those before it were handled
/// @param failures how often handlers have failed with that one
/// @param messages encoded [KeptMessages]; nothing asks what was handled of earlier ones
record Shipment(String channel, String to, long turn, long next, int failures, byte[] messages) {
  /// Some milliseconds of a loopback's or a network's time.
  static final int BYTES_MAX = 1 << 20;

  static final RecordCodec<Shipment> CODEC =
      RecordCodec.<Shipment>of("shipment")
          .text(1, Shipment::channel)
          .text(2, Shipment::to)
          .number(3, Shipment::turn)
          .number(4, Shipment::next)
          .number(5, Shipment::failures)
          .bytes(6, Shipment::messages)
          .build(
              in ->
                  new Shipment(
                      in.text(1),
                      in.text(2),
                      in.number(3),
                      in.number(4),
                      in.integer(5),
                      in.bytes(6)));

  /// What its receiver had handled of a route when it answered.
  ///
  /// @param handled the last number that was handled, or 0
  /// @param busy whether it goes on with earlier items, so that more may be handled
  /// @param failed the number at which it stopped, or 0
  /// @param reason why it stopped, or empty
  /// @param refused whether a retry of the failed message is pointless
  record Receipt(long handled, boolean busy, long failed, String reason, boolean refused) {
    static final RecordCodec<Receipt> CODEC =
        RecordCodec.<Receipt>of("receipt")
            .number(1, Receipt::handled)
            .flag(2, Receipt::busy)
            .number(3, Receipt::failed)
            .text(4, Receipt::reason)
            .flag(5, Receipt::refused)
            .build(
                in -> new Receipt(in.number(1), in.flag(2), in.number(3), in.text(4), in.flag(5)));

    /// It is kept with a message that is given up.
    private static final int REASON_CHARS_MAX = 256;

    Receipt {
      reason = reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX));
    }
  }
}
