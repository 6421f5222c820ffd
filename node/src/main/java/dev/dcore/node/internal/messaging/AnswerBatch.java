package dev.dcore.node.internal.messaging;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// One batch of a streamed response. An [AnswerReader] pulls the batches from an [AnswerSource] by
/// sending the `Begin` and `Next` requests defined below.
///
/// @param ended whether this is the last batch
/// @param failure why the stream ended early, or an empty string
record AnswerBatch(List<byte[]> answers, boolean ended, String failure) {

  static final RecordCodec<AnswerBatch> CODEC = RecordCodec.plain("answers", AnswerBatch.class);

  /// Opens a stream by sending a message to the named handler. The reply is a [Next] that carries
  /// the new stream's id.
  record Begin(String name, byte[] message) {
    static final String NAME = "dcore-stream";

    static final RecordCodec<Begin> CODEC = RecordCodec.plain("begin", Begin.class);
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
