package dev.dcore.kernel.internal.protocols.rpc;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.RecordCodec;

/// The wire form of a request's [Outcome].
///
/// @param mayHaveRun false only if the request was rejected without any effect
/// @param index the request's index in its [RequestBatch], or 0 for a single request
/// @param takesBatches set in replies to single requests, because some peers send no [RequestBatch]
///   until they have seen this flag
record Reply(
    boolean ok, byte[] body, Refusal refusal, boolean mayHaveRun, int index, boolean takesBatches) {
  static final Outcome TOO_LARGE =
      new Outcome.Indeterminate("the answer is larger than nodes can send each other");

  static final RecordCodec<Reply> CODEC =
      RecordCodec.<Reply>of("reply")
          .flag(1, Reply::ok)
          .bytes(2, Reply::body)
          .text(3, reply -> reply.refusal.sentence())
          .flag(4, Reply::mayHaveRun)
          .number(5, reply -> reply.refusal.number())
          .number(6, Reply::index)
          .flag(7, Reply::takesBatches)
          .build(
              in ->
                  new Reply(
                      in.flag(1),
                      in.bytes(2),
                      Refusal.received(in.number(5), in.text(3)),
                      in.flag(4),
                      in.integer(6),
                      in.flag(7)));

  static Reply single(Outcome outcome) {
    return of(outcome, 0, true);
  }

  static Reply inBatch(int index, Outcome outcome) {
    return of(outcome, index, false);
  }

  private static Reply of(Outcome outcome, int index, boolean takesBatches) {
    return switch (outcome) {
      case Outcome.Ok(byte[] body) ->
          new Reply(true, body, Refusal.NONE, true, index, takesBatches);
      case Outcome.Rejected rejected ->
          new Reply(false, new byte[0], rejected.refusal(), false, index, takesBatches);
      case Outcome.Indeterminate(String reason) -> {
        Refusal why = new Refusal(ErrorCode.INDETERMINATE, reason);
        yield new Reply(false, new byte[0], why, true, index, takesBatches);
      }
    };
  }

  Outcome outcome() {
    return ok
        ? new Outcome.Ok(body)
        : mayHaveRun ? new Outcome.Indeterminate(refusal.sentence()) : Outcome.failed(refusal);
  }

  /// Estimates the reply's encoded size in bytes, to limit the size of a batch. Each character of
  /// the error message takes at most three bytes in UTF-8.
  long cost() {
    return SendWindow.cost(body) + 3L * refusal.sentence().length();
  }
}
