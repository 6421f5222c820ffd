package dev.dcore.node.messaging;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// One batch of a streamed response. An [AnswerReader] pulls the batches from an [AnswerSource] by
/// sending the `Begin` and `Next` requests defined below.
///
/// @param ended whether this is the last batch
/// @param failure why the stream ended early, or an empty string
record AnswerBatch(List<Answer> answers, boolean ended, String failure) {
  record Answer(byte[] body) {
    private static final RecordCodec<Answer> CODEC =
        RecordCodec.<Answer>of("answer")
            .bytes(1, Answer::body)
            .build(in -> new Answer(in.bytes(1)));
  }

  static final RecordCodec<AnswerBatch> CODEC =
      RecordCodec.<AnswerBatch>of("answers")
          .list(1, Answer.CODEC, AnswerBatch::answers)
          .flag(2, AnswerBatch::ended)
          .text(3, AnswerBatch::failure)
          .build(in -> new AnswerBatch(in.list(1, Answer.CODEC), in.flag(2), in.text(3)));

  /// Opens a stream by sending a message to the named handler. The reply is a [Next] that carries
  /// the new stream's id.
  record Begin(String name, byte[] message) {
    static final String NAME = "dcore-stream";

    static final RecordCodec<Begin> CODEC =
        RecordCodec.<Begin>of("begin")
            .text(1, Begin::name)
            .bytes(2, Begin::message)
            .build(in -> new Begin(in.text(1), in.bytes(2)));
  }

  /// Requests the next batch. Repeating a request returns the same batch again, so retries are
  /// safe.
  ///
  /// @param batchNumber the number of the requested batch, starting at 1, or 0 to close the stream
  /// @param waitNanos how long to wait for the batch's first element
  record Next(long stream, long batchNumber, long waitNanos) {
    static final String NAME = "dcore-stream-next";

    static final RecordCodec<Next> CODEC =
        RecordCodec.<Next>of("next")
            .fixed(1, Next::stream)
            .number(2, Next::batchNumber)
            .number(3, Next::waitNanos)
            .build(in -> new Next(in.number(1), in.number(2), in.number(3)));
  }
}
