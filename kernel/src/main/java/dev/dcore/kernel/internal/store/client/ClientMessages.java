package dev.dcore.kernel.internal.store.client;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.internal.store.ClientReply;
import dev.dcore.kernel.internal.store.Operation;
import dev.dcore.kernel.internal.store.ReplicatedEntry;
import dev.dcore.kernel.internal.wire.AddressCodec;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.store.Applied;
import dev.dcore.kernel.transport.Address;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;

/// The wire encoding of [ClientMessage]. Types and field numbers are append-only, so that clients
/// and replicas of different releases understand each other.
public final class ClientMessages {
  private static final EnumCodes<Applied.Rejection> REJECTIONS =
      EnumCodes.of(
          Applied.Rejection.UNKNOWN_SESSION,
          Applied.Rejection.STALE_SEQUENCE,
          Applied.Rejection.WINDOW_FULL,
          Applied.Rejection.RESULT_FORGOTTEN,
          Applied.Rejection.OVER_QUOTA,
          Applied.Rejection.LOCK_LOST);

  private static final MessageTable<Applied> APPLIED =
      new MessageTable.Builder<Applied>()
          .add(
              1,
              Applied.Executed.class,
              RecordCodec.<Applied.Executed>of("executed")
                  .number(1, Applied.Executed::position)
                  .bytes(2, Applied.Executed::result)
                  .build(in -> new Applied.Executed(in.number(1), in.bytes(2), List.of())))
          .plain(2, "repeated", Applied.Repeated.class)
          .plain(3, "opened", Applied.Opened.class, ReplicatedEntry.SESSION)
          .plain(4, "closed", Applied.Closed.class)
          .plain(5, "ticked", Applied.Ticked.class)
          .add(
              6,
              Applied.Rejected.class,
              RecordCodec.<Applied.Rejected>of("not executed")
                  .number(1, Applied.Rejected::position)
                  .constant(2, REJECTIONS, Applied.Rejected::reason)
                  .build(in -> new Applied.Rejected(in.number(1), in.constant(2, REJECTIONS))))
          .build();

  private static final MessageTable<ClientCall> CALLS =
      new MessageTable.Builder<ClientCall>()
          .add(
              1,
              ClientCall.Write.class,
              RecordCodec.<ClientCall.Write>of("write")
                  .oneOf(1, ReplicatedEntry.OPERATIONS, ClientCall.Write::operation)
                  .build(in -> new ClientCall.Write(in.oneOf(1, ReplicatedEntry.OPERATIONS))))
          .add(
              2,
              ClientCall.Query.class,
              RecordCodec.<ClientCall.Query>of("query")
                  .bytes(1, ClientCall.Query::query)
                  .flag(2, ClientCall.Query::linearizable)
                  .build(in -> new ClientCall.Query(in.bytes(1), in.flag(2))))
          .plain(3, "ask leader", ClientCall.AskLeader.class)
          .plain(4, "unknown", ClientCall.Unknown.class)
          .build();

  private static final MessageTable<ClientReply> REPLIES =
      new MessageTable.Builder<ClientReply>()
          .add(
              1,
              ClientReply.Written.class,
              RecordCodec.<ClientReply.Written>of("written")
                  .oneOf(1, APPLIED, ClientReply.Written::applied)
                  .build(in -> new ClientReply.Written(in.oneOf(1, APPLIED))))
          .add(
              2,
              ClientReply.Answered.class,
              RecordCodec.<ClientReply.Answered>of("answered")
                  .number(1, ClientReply.Answered::position)
                  .bytes(2, ClientReply.Answered::result)
                  .build(in -> new ClientReply.Answered(in.number(1), in.bytes(2))))
          .add(
              3,
              ClientReply.NotLeader.class,
              RecordCodec.<ClientReply.NotLeader>of("not leader")
                  .text(1, ClientReply::reason)
                  .id(2, ClientReply.NotLeader::leader)
                  .number(3, reply -> reply.refusal().number())
                  .build(in -> new ClientReply.NotLeader(code(in), in.text(1), in.id(2))))
          .add(
              4,
              ClientReply.Stopped.class,
              RecordCodec.<ClientReply.Stopped>of("stopped")
                  .text(1, ClientReply::reason)
                  .flag(2, ClientReply.Stopped::everywhere)
                  .number(3, reply -> reply.refusal().number())
                  .build(in -> new ClientReply.Stopped(code(in), in.text(1), in.flag(2))))
          .add(
              5,
              ClientReply.Rejected.class,
              RecordCodec.<ClientReply.Rejected>of("rejected")
                  .text(1, ClientReply::reason)
                  .number(3, reply -> reply.refusal().number())
                  .build(in -> new ClientReply.Rejected(code(in), in.text(1))))
          .plain(6, "indeterminate", ClientReply.Indeterminate.class)
          .build();

  private static final RecordCodec<ClientMessage.Call> CALL =
      withRequest(
              RecordCodec.<ClientMessage.Call>of("call")
                  .number(1, ClientMessage.Call::call)
                  .record(2, AddressCodec.ADVERTISED, ClientMessage.Call::replyTo))
          .build(in -> call(in, in.record(2, AddressCodec.ADVERTISED)));

  /// A placeholder for the sender's address until the whole batch is decoded.
  private static final Address BATCH_SENDER = new Address("sender", 1);

  private static final RecordCodec<ClientMessage.Call> CALL_IN_BATCH =
      withRequest(RecordCodec.<ClientMessage.Call>of("call").number(1, ClientMessage.Call::call))
          .build(in -> call(in, BATCH_SENDER));

  private static final RecordCodec<ClientMessage.Reply> REPLY =
      RecordCodec.<ClientMessage.Reply>of("reply")
          .number(1, ClientMessage.Reply::call)
          .oneOf(2, REPLIES, ClientMessage.Reply::reply)
          .build(in -> new ClientMessage.Reply(in.number(1), in.oneOf(2, REPLIES)));

  private static final RecordCodec<ClientMessage.Batch> BATCH =
      RecordCodec.<ClientMessage.Batch>of("batch")
          .record(1, AddressCodec.ADVERTISED, ClientMessage.Batch::sender)
          .list(2, CALL_IN_BATCH, ClientMessage.Batch::calls)
          .list(3, REPLY, ClientMessage.Batch::replies)
          .build(ClientMessages::batch);

  /// The message types. Their codes come after those of Raft's own messages, in the range reserved
  /// for Raft. Do not use field numbers 14 and 15 in these messages: the sending node may append
  /// fields with those numbers.
  public static final MessageTable<ClientMessage> TABLE =
      new MessageTable.Builder<ClientMessage>()
          .add(120, ClientMessage.Call.class, CALL)
          .add(121, ClientMessage.Reply.class, REPLY)
          .add(122, ClientMessage.Batch.class, BATCH)
          .build();

  private static final byte[] NO_GUARD = {};

  private ClientMessages() {}

  private static RecordCodec.Schema<ClientMessage.Call> withRequest(
      RecordCodec.Schema<ClientMessage.Call> schema) {
    return schema
        .oneOf(3, CALLS, call -> withoutOrder(withoutGuard(call.what())))
        .number(4, call -> previous(withoutGuard(call.what())))
        .bytes(5, call -> guard(call.what()));
  }

  private static ClientMessage.Call call(RecordCodec.Values in, Address replyTo) {
    ClientCall what =
        in.has(3)
            ? withGuard(withOrder(in.oneOf(3, CALLS), in.number(4)), in.bytes(5))
            : new ClientCall.Unknown();
    return new ClientMessage.Call(in.number(1), replyTo, what);
  }

  private static ClientMessage.Batch batch(RecordCodec.Values in) {
    Address sender = in.record(1, AddressCodec.ADVERTISED);
    List<ClientMessage.Call> calls = new ArrayList<>(in.list(2, CALL_IN_BATCH));
    calls.replaceAll(each -> new ClientMessage.Call(each.call(), sender, each.what()));
    return new ClientMessage.Batch(sender, calls, in.list(3, REPLY));
  }

  /// Unwraps a [ClientCall.Guarded], a call with an access check (its guard). On the wire, the
  /// guard is an extra field next to the plain call.
  private static ClientCall withoutGuard(ClientCall call) {
    return call instanceof ClientCall.Guarded guarded ? guarded.call() : call;
  }

  private static byte[] guard(ClientCall call) {
    return call instanceof ClientCall.Guarded guarded ? guarded.guard() : NO_GUARD;
  }

  private static ClientCall withGuard(ClientCall call, byte[] guard) {
    return guard.length == 0 ? call : new ClientCall.Guarded(guard, call);
  }

  /// Converts a [ClientCall.WriteAfter], which must be appended after an earlier write, to a plain
  /// write. On the wire, the earlier write's sequence number is an extra field.
  private static ClientCall withoutOrder(ClientCall call) {
    return call instanceof ClientCall.WriteAfter after
        ? new ClientCall.Write(after.command())
        : call;
  }

  private static long previous(ClientCall call) {
    return call instanceof ClientCall.WriteAfter after ? after.previous() : 0;
  }

  private static ClientCall withOrder(ClientCall call, long previous) {
    return previous != 0 && call instanceof ClientCall.Write(Operation.Execute command)
        ? new ClientCall.WriteAfter(command, previous)
        : call;
  }

  private static ErrorCode code(RecordCodec.Values in) {
    return Refusal.received(in.number(3), in.text(1)).code();
  }
}
