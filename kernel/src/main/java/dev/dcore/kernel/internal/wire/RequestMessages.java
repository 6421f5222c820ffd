package dev.dcore.kernel.internal.wire;

import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The wire codes and schemas of requests and replies. Codes 32 to 47 are reserved for them.
public final class RequestMessages {
  private static final RecordCodec<RequestMessage.Request> REQUEST =
      RecordCodec.<RequestMessage.Request>of("request")
          .number(1, RequestMessage.Request::id)
          .text(2, RequestMessage.Request::subject)
          .record(3, AddressCodec.ADVERTISED, RequestMessage.Request::replyTo)
          .bytes(4, RequestMessage.Request::body)
          .fixed(5, RequestMessage.Request::addressee)
          .build(
              in ->
                  new RequestMessage.Request(
                      in.number(1),
                      in.text(2),
                      in.record(3, AddressCodec.ADVERTISED),
                      in.bytes(4),
                      in.number(5)));

  private static final RecordCodec<RequestMessage.Reply> REPLY =
      RecordCodec.<RequestMessage.Reply>of("reply")
          .number(1, RequestMessage.Reply::id)
          .flag(2, RequestMessage.Reply::accepted)
          .bytes(3, RequestMessage.Reply::body)
          .text(4, reply -> reply.refusal().sentence())
          .number(5, reply -> reply.refusal().number())
          .build(
              in ->
                  new RequestMessage.Reply(
                      in.number(1),
                      in.flag(2),
                      in.bytes(3),
                      Refusal.received(in.number(5), in.text(4))));

  private static final RecordCodec<RequestMessage.Notice> NOTICE =
      RecordCodec.<RequestMessage.Notice>of("notice")
          .text(1, RequestMessage.Notice::subject)
          .bytes(2, RequestMessage.Notice::body)
          .fixed(3, RequestMessage.Notice::addressee)
          .build(in -> new RequestMessage.Notice(in.text(1), in.bytes(2), in.number(3)));

  /// Codes are append-only: a number that was used is never given to another message.
  public static final MessageTable<RequestMessage> TABLE =
      new MessageTable.Builder<RequestMessage>()
          .add(32, RequestMessage.Request.class, REQUEST)
          .add(33, RequestMessage.Reply.class, REPLY)
          .add(34, RequestMessage.Notice.class, NOTICE)
          .build();

  private RequestMessages() {}
}
