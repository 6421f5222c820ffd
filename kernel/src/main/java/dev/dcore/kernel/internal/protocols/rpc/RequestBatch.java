package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// Requests to one member that are sent as one call, and share its timeout.
///
/// A slow request does not delay the answers to the others. Answers that are ready early are sent
/// as one-way messages on the same stream, and the call's reply carries the remaining answers:
///
/// ```text
///   requester                       server
///       | --- call: batch 7 [a b c] --> |
///       | <-- one-way: answers 7 [a] -- |
///       | <-- reply: answers 7 [b c] -- |
/// ```
///
/// @param id unique among the requester's batches, even across restarts
record RequestBatch(long id, long timeoutNanos, List<Parcel.Item> items) {
  static final String SUBJECT = "letters-asked";
  static final String ANSWERS_SUBJECT = "letters-answered";

  static final RecordCodec<RequestBatch> CODEC =
      RecordCodec.<RequestBatch>of("requests")
          .fixed(1, RequestBatch::id)
          .number(2, RequestBatch::timeoutNanos)
          .list(3, Parcel.Item.CODEC, RequestBatch::items)
          .build(in -> new RequestBatch(in.number(1), in.number(2), in.list(3, Parcel.Item.CODEC)));

  record Answers(long batch, List<Reply> replies) {
    static final RecordCodec<Answers> CODEC =
        RecordCodec.<Answers>of("answers")
            .fixed(1, Answers::batch)
            .list(2, Reply.CODEC, Answers::replies)
            .build(in -> new Answers(in.number(1), in.list(2, Reply.CODEC)));
  }

  RequestBatch {
    if (items.isEmpty()) {
      throw new IllegalArgumentException("a batch must have at least one request");
    }
  }

  /// Converts the items to application messages (*letters*).
  ///
  /// @throws IllegalArgumentException if an item is not a valid letter
  List<Letter> letters() {
    return Parcel.letters(items, "", (name, body) -> new Letter(name, false, body, timeoutNanos));
  }
}
