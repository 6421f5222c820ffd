package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.store.watch.KvItems;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvFailure;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvQuery;
import dev.dcore.kernel.store.Lease;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;

/// The encoding of the key-value store's commands, queries and answers.
///
/// Type codes and field numbers may be added but never changed, because encoded messages are
/// stored. Commands are kept in the log, and client sessions keep answers in case of retries. Each
/// step of a transaction is encoded as two fields: a type code and a nested message.
public final class KvMessages {
  /// The lowest type code of the commands that version 2 of [KvMachine] introduced.
  static final int VERSION_2_FROM = 9;

  /// The type code of [KvMutation.Txn].
  static final int TXN_TYPE = 3;

  /// The type code of [KvAddition], introduced in version 3. No [KvMutation] may use it.
  static final int ADD = 11;

  /// The type code of [StoreTransaction], introduced in version 3.
  static final int TRANSACT = 12;

  /// The type code of an extended [StoreTransaction], introduced in version 8.
  static final int TRANSACT_EXTENDED = 13;

  /// The only byte of the command of [KeyExpiry], introduced in version 8.
  static final byte EXPIRE_KEYS = 14;

  private static final EnumCodes<KvCompare.Target> TARGETS =
      EnumCodes.of(
          KvCompare.Target.VALUE,
          KvCompare.Target.VERSION,
          KvCompare.Target.CREATE_REVISION,
          KvCompare.Target.REVISION);

  private static final EnumCodes<KvCompare.Relation> RELATIONS =
      EnumCodes.of(
          KvCompare.Relation.EQUAL,
          KvCompare.Relation.NOT_EQUAL,
          KvCompare.Relation.LESS,
          KvCompare.Relation.GREATER);

  private static final RecordCodec<KvOp.Put> PUT =
      RecordCodec.<KvOp.Put>of("put")
          .bytes(1, KvOp.Put::key)
          .bytes(2, KvOp.Put::value)
          .number(3, KvOp.Put::lease)
          .build(in -> new KvOp.Put(in.bytes(1), in.bytes(2), in.number(3)));

  private static final RecordCodec<KvOp.Delete> DELETE =
      RecordCodec.<KvOp.Delete>of("delete")
          .record(1, KvItems.RANGE, KvOp.Delete::range)
          .build(in -> new KvOp.Delete(in.record(1, KvItems.RANGE)));

  private static final RecordCodec<KvOp.Get> GET =
      RecordCodec.<KvOp.Get>of("get")
          .bytes(1, KvOp.Get::key)
          .build(in -> new KvOp.Get(in.bytes(1)));

  private static final MessageTable<KvOp> OPS =
      new MessageTable.Builder<KvOp>()
          .add(1, KvOp.Put.class, PUT)
          .add(2, KvOp.Delete.class, DELETE)
          .add(3, KvOp.Get.class, GET)
          .plain(4, "scan", KvOp.Scan.class, KvItems.RANGE)
          .build();

  private static final RecordCodec<KvOp> OP = typed("step", OPS);

  private static final RecordCodec<KvCompare> COMPARE =
      RecordCodec.<KvCompare>of("comparison")
          .bytes(1, KvCompare::key)
          .constant(2, TARGETS, KvCompare::target)
          .constant(3, RELATIONS, KvCompare::relation)
          .number(4, KvCompare::number)
          .bytes(5, KvCompare::value)
          .build(
              in ->
                  new KvCompare(
                      in.bytes(1),
                      in.constant(2, TARGETS),
                      in.constant(3, RELATIONS),
                      in.number(4),
                      in.bytes(5)));

  static final RecordCodec<KvMutation.Txn> TXN =
      RecordCodec.<KvMutation.Txn>of("transaction")
          .list(1, COMPARE, KvMutation.Txn::compares)
          .list(2, OP, KvMutation.Txn::then)
          .list(3, OP, KvMutation.Txn::otherwise)
          .build(in -> new KvMutation.Txn(in.list(1, COMPARE), in.list(2, OP), in.list(3, OP)));

  private static final RecordCodec<KvMutation.PutForTime> PUT_FOR_TIME =
      RecordCodec.<KvMutation.PutForTime>of("put for a time")
          .bytes(1, KvMutation.PutForTime::key)
          .bytes(2, KvMutation.PutForTime::value)
          .number(3, KvMutation.PutForTime::ttlNanos)
          .build(in -> new KvMutation.PutForTime(in.bytes(1), in.bytes(2), in.number(3)));

  public static final MessageTable.Typed<KvMutation> MUTATIONS =
      new MessageTable.Builder<KvMutation>()
          .add(1, KvOp.Put.class, PUT)
          .add(2, KvOp.Delete.class, DELETE)
          .add(TXN_TYPE, KvMutation.Txn.class, TXN)
          .plain(4, "grant", KvMutation.GrantLease.class)
          .plain(5, "revoke", KvMutation.RevokeLease.class)
          .plain(6, "expire", KvMutation.ExpireLease.class)
          .plain(7, "compact", KvMutation.Compact.class)
          .add(8, KvMutation.PutForTime.class, PUT_FOR_TIME)
          .plain(VERSION_2_FROM, "delete a part", KvMutation.DeletePart.class, KvItems.RANGE)
          .plain(10, "end a part of a lease", KvMutation.EndLeasePart.class)
          .typed();

  public static final MessageTable.Typed<KvAddition> ADDITIONS =
      new MessageTable.Builder<KvAddition>().plain(ADD, "add", KvAddition.class).typed();

  private static final RecordCodec<StoreTransaction.Step> NAMED_STEP =
      RecordCodec.<StoreTransaction.Step>of("step of a state machine")
          .bytes(1, StoreTransaction.Step::command)
          .bytes(2, StoreTransaction.Step::required)
          .build(in -> new StoreTransaction.Step(in.bytes(1), in.bytes(2)));

  private static final RecordCodec<StoreTransaction> EXTENDED =
      RecordCodec.plain(
          "extended transaction",
          StoreTransaction.class,
          TXN,
          NAMED_STEP,
          RecordCodec.plain("listed range", ListedRange.class, KvItems.RANGE),
          RecordCodec.plain("time to live", StoreTransaction.TimeToLive.class));

  static final MessageTable.Typed<StoreTransaction> EXTENDED_TRANSACTIONS =
      new MessageTable.Builder<StoreTransaction>()
          .add(TRANSACT_EXTENDED, StoreTransaction.class, EXTENDED)
          .typed();

  /// Decodes both forms, but encodes only the short one. Use [StoreTransaction#encode].
  public static final MessageTable.Typed<StoreTransaction> TRANSACTIONS =
      new MessageTable.Builder<StoreTransaction>()
          .add(TRANSACT_EXTENDED, StoreTransaction.class, EXTENDED)
          .add(
              TRANSACT,
              StoreTransaction.class,
              RecordCodec.<StoreTransaction>of("transaction of the store")
                  .record(1, TXN, StoreTransaction::keys)
                  .list(2, NAMED_STEP, StoreTransaction::steps)
                  .build(in -> new StoreTransaction(in.record(1, TXN), in.list(2, NAMED_STEP))))
          .typed();

  private static final RecordCodec<KvQuery.Get> GET_AT =
      RecordCodec.<KvQuery.Get>of("get at")
          .bytes(1, KvQuery.Get::key)
          .number(2, KvQuery.Get::at)
          .build(in -> new KvQuery.Get(in.bytes(1), in.number(2)));

  public static final MessageTable.Typed<KvQuery> QUERIES =
      new MessageTable.Builder<KvQuery>()
          .add(1, KvQuery.Get.class, GET_AT)
          .plain(2, "scan at", KvQuery.Scan.class, KvItems.RANGE)
          .plain(3, "leases", KvQuery.Leases.class)
          .plain(4, "predecessor", KvQuery.Predecessor.class, KvItems.RANGE)
          .typed();

  /// Queries that only the leader can answer.
  public static final MessageTable.Typed<KeepAlive> KEEP_ALIVES =
      new MessageTable.Builder<KeepAlive>().plain(1, "keep alive", KeepAlive.class).typed();

  private static final EnumCodes<KvFailure> FAILURES =
      EnumCodes.of(
          KvFailure.NO_SUCH_LEASE,
          KvFailure.LEASE_EXISTS,
          KvFailure.LEASE_FULL,
          KvFailure.TOO_MANY_KEYS,
          KvFailure.ANSWER_TOO_LARGE,
          KvFailure.COMPACTED,
          KvFailure.FUTURE_REVISION,
          KvFailure.TOO_MANY_WAIT);

  private static final RecordCodec<KvAnswer.Stored> STORED =
      RecordCodec.<KvAnswer.Stored>of("stored")
          .number(1, KvAnswer.Stored::revision)
          .number(2, KvAnswer.Stored::version)
          .build(in -> new KvAnswer.Stored(in.number(1), in.integer(2)));

  private static final RecordCodec<KvAnswer.Deleted> DELETED =
      RecordCodec.<KvAnswer.Deleted>of("deleted")
          .number(1, KvAnswer.Deleted::revision)
          .number(2, KvAnswer.Deleted::keys)
          .build(in -> new KvAnswer.Deleted(in.number(1), in.integer(2)));

  private static final RecordCodec<KvAnswer.Found> FOUND =
      RecordCodec.<KvAnswer.Found>of("found")
          .number(1, KvAnswer.Found::revision)
          .list(2, KvItems.ITEM, KvAnswer.Found::items)
          .flag(3, KvAnswer.Found::more)
          .build(in -> new KvAnswer.Found(in.number(1), in.list(2, KvItems.ITEM), in.flag(3)));

  private static final RecordCodec<KvAnswer.OfOp> STEP_ANSWER =
      typed(
          "answer of a step",
          new MessageTable.Builder<KvAnswer.OfOp>()
              .add(1, KvAnswer.Stored.class, STORED)
              .add(2, KvAnswer.Deleted.class, DELETED)
              .add(3, KvAnswer.Found.class, FOUND)
              .build());

  private static final RecordCodec<KvAnswer.Decided> DECIDED =
      RecordCodec.<KvAnswer.Decided>of("decided")
          .number(1, KvAnswer.Decided::revision)
          .flag(2, KvAnswer.Decided::succeeded)
          .list(3, STEP_ANSWER, KvAnswer.Decided::answers)
          .build(in -> new KvAnswer.Decided(in.number(1), in.flag(2), in.list(3, STEP_ANSWER)));

  private static final RecordCodec<KvAnswer.Failed> FAILED =
      RecordCodec.<KvAnswer.Failed>of("failed")
          .number(1, KvAnswer.Failed::revision)
          .constant(2, FAILURES, KvAnswer.Failed::failure)
          .number(3, KvAnswer.Failed::detail)
          .build(in -> new KvAnswer.Failed(in.number(1), in.constant(2, FAILURES), in.number(3)));

  public static final MessageTable.Typed<KvAnswer> ANSWERS =
      new MessageTable.Builder<KvAnswer>()
          .add(1, KvAnswer.Stored.class, STORED)
          .add(2, KvAnswer.Deleted.class, DELETED)
          .add(3, KvAnswer.Found.class, FOUND)
          .add(4, KvAnswer.Decided.class, DECIDED)
          .plain(5, "granted", KvAnswer.Granted.class)
          .plain(6, "revoked", KvAnswer.Revoked.class)
          .plain(7, "compacted", KvAnswer.Compacted.class)
          .plain(8, "leases", KvAnswer.Leases.class, RecordCodec.plain("lease", Lease.class))
          .add(9, KvAnswer.Failed.class, FAILED)
          .typed();

  private KvMessages() {}

  /// Returns a codec that embeds any message of a table in a field of another message.
  static <M> RecordCodec<M> typed(String name, MessageTable<M> table) {
    return RecordCodec.<M>of(name)
        .number(1, table::typeOf)
        .bytes(2, table::encode)
        .build(
            in -> {
              try {
                return table.decode(in.integer(1), in.bytes(2));
              } catch (MalformedFrame e) {
                throw new IllegalArgumentException(e.reason(), e);
              }
            });
  }
}
