package dev.dcore.kernel.internal.store.etcd;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.DeleteRange;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Filter;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Put;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortOrder;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.SortTarget;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.wire.encoding.EnumCodes;
import dev.dcore.kernel.transport.MessageTable;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The encoding of [EtcdRequest] and [EtcdResponse].
///
/// Never change or reuse a type or field number, because these messages are persisted. Commands are
/// stored in the log, and responses in the replicated state, as the saved results of client
/// sessions.
///
/// Requests use the type numbers 32 to 63, which no other message of the key-value store uses. A
/// request may be preceded by a one-byte *mark*, either `BRIEF` or `OVERSIZED`. Nested transactions
/// are flattened into a list ([FlatTxn]), so that no schema is recursive.
public final class EtcdMessages {
  private static final int TYPE_FIRST = 32;
  private static final int TYPE_LAST = 63;
  private static final int PROPOSE_CLUSTER_ID = 39;

  /// The prefix byte that marks a request as [brief][#brief]: its response must be small. No
  /// request uses this value as its type.
  private static final byte BRIEF = TYPE_LAST;

  /// The prefix byte that marks a request as [oversized][#oversized]: it may exceed the default
  /// limits. A request has at most one mark.
  private static final byte OVERSIZED = TYPE_LAST - 1;

  /// The maximum size of the keys and values in the response to a brief request. With this limit,
  /// thousands of responses in flight need only tens of megabytes.
  public static final int BRIEF_BYTES_MAX = 16 << 10;

  // -------------------------------------------------------------------------------------- requests

  private static final EnumCodes<SortOrder> ORDERS = EnumCodes.of(SortOrder.values());
  private static final EnumCodes<SortTarget> SORT_TARGETS = EnumCodes.of(SortTarget.values());
  private static final EnumCodes<Compare.Target> TARGETS = EnumCodes.of(Compare.Target.values());
  private static final EnumCodes<Compare.Result> RESULTS = EnumCodes.of(Compare.Result.values());

  private static final RecordCodec<Range> RANGE =
      RecordCodec.<Range>of("range")
          .bytes(1, Range::key)
          .bytes(2, Range::rangeEnd)
          .number(3, Range::limit)
          .number(4, Range::revision)
          .constant(5, ORDERS, Range::sortOrder)
          .constant(6, SORT_TARGETS, Range::sortTarget)
          .flag(7, Range::serializable)
          .flag(8, Range::keysOnly)
          .flag(9, Range::countOnly)
          .number(10, range -> range.filter().minModRevision())
          .number(11, range -> range.filter().maxModRevision())
          .number(12, range -> range.filter().minCreateRevision())
          .number(13, range -> range.filter().maxCreateRevision())
          .build(
              in ->
                  new Range(
                      in.bytes(1),
                      in.bytes(2),
                      in.number(3),
                      in.number(4),
                      in.constant(5, ORDERS),
                      in.constant(6, SORT_TARGETS),
                      in.flag(7),
                      in.flag(8),
                      in.flag(9),
                      new Filter(in.number(10), in.number(11), in.number(12), in.number(13))));

  private static final RecordCodec<Put> PUT =
      RecordCodec.<Put>of("put")
          .bytes(1, Put::key)
          .bytes(2, Put::value)
          .number(3, Put::lease)
          .flag(4, Put::prevKv)
          .flag(5, Put::ignoreValue)
          .flag(6, Put::ignoreLease)
          .build(
              in ->
                  new Put(
                      in.bytes(1), in.bytes(2), in.number(3), in.flag(4), in.flag(5), in.flag(6)));

  private static final RecordCodec<DeleteRange> DELETE =
      RecordCodec.plain("delete", DeleteRange.class);

  private static final RecordCodec<Compare> COMPARE =
      RecordCodec.<Compare>of("comparison")
          .bytes(1, Compare::key)
          .bytes(2, Compare::rangeEnd)
          .constant(3, TARGETS, Compare::target)
          .constant(4, RESULTS, Compare::result)
          .number(5, Compare::number)
          .bytes(6, Compare::value)
          .build(
              in ->
                  new Compare(
                      in.bytes(1),
                      in.bytes(2),
                      in.constant(3, TARGETS),
                      in.constant(4, RESULTS),
                      in.number(5),
                      in.bytes(6)));

  private static final RecordCodec<FlatTxn.Head> HEAD =
      RecordCodec.plain("head of a transaction", FlatTxn.Head.class, COMPARE);

  private static final RecordCodec<Txn> TXN =
      flat(
          new MessageTable.Builder<>()
              .add(1, Range.class, RANGE)
              .add(2, Put.class, PUT)
              .add(3, DeleteRange.class, DELETE)
              .add(4, FlatTxn.Head.class, HEAD)
              .build(),
          FlatTxn::of,
          FlatTxn::request);

  private static final RecordCodec<EtcdRequest.LeaseGrant> GRANT =
      RecordCodec.<EtcdRequest.LeaseGrant>of("grant")
          .number(1, EtcdRequest.LeaseGrant::id)
          .number(2, EtcdRequest.LeaseGrant::ttlSeconds)
          .text(3, grant -> Objects.requireNonNullElse(grant.owner(), ""))
          .build(
              in ->
                  new EtcdRequest.LeaseGrant(
                      in.number(1), in.number(2), in.has(3) ? in.text(3) : null));

  public static final MessageTable.Typed<EtcdRequest.Command> COMMANDS =
      new MessageTable.Builder<EtcdRequest.Command>()
          .add(32, Put.class, PUT)
          .add(33, DeleteRange.class, DELETE)
          .add(34, Txn.class, TXN)
          .plain(35, "compact", EtcdRequest.Compact.class)
          .add(36, EtcdRequest.LeaseGrant.class, GRANT)
          .plain(37, "revoke", EtcdRequest.LeaseRevoke.class)
          .plain(38, "expire", EtcdRequest.LeaseExpire.class)
          .plain(PROPOSE_CLUSTER_ID, "propose a cluster id", EtcdRequest.ProposeClusterId.class)
          .typed();

  public static final MessageTable.Typed<EtcdRequest.Query> QUERIES =
      new MessageTable.Builder<EtcdRequest.Query>()
          .add(32, Range.class, RANGE)
          .add(33, Txn.class, TXN)
          .plain(34, "keys of a lease", EtcdRequest.LeaseKeys.class)
          .plain(35, "leases", EtcdRequest.LeaseList.class)
          .plain(36, "supported", EtcdRequest.Supported.class)
          .plain(37, "get the cluster id", EtcdRequest.GetClusterId.class)
          .typed();

  public static final MessageTable.Typed<EtcdRequest.LeaderQuery> LEADER_QUERIES =
      new MessageTable.Builder<EtcdRequest.LeaderQuery>()
          .plain(32, "keep alive", EtcdRequest.LeaseKeepAlive.class)
          .plain(33, "time to live", EtcdRequest.LeaseTimeToLive.class)
          .typed();

  // ------------------------------------------------------------------------------------- responses

  public static final RecordCodec<KeyValue> KEY_VALUE =
      RecordCodec.<KeyValue>of("key and value")
          .bytes(1, KeyValue::key)
          .bytes(2, KeyValue::value)
          .number(3, KeyValue::createRevision)
          .number(4, KeyValue::modRevision)
          .number(5, KeyValue::version)
          .number(6, KeyValue::lease)
          .build(
              in ->
                  new KeyValue(
                      in.bytes(1),
                      in.bytes(2),
                      in.number(3),
                      in.number(4),
                      in.number(5),
                      in.number(6)));

  private static final RecordCodec<EtcdResponse.Range> RANGE_RESPONSE =
      RecordCodec.plain("found", EtcdResponse.Range.class, KEY_VALUE);

  private static final RecordCodec<EtcdResponse.Put> PUT_RESPONSE =
      RecordCodec.<EtcdResponse.Put>of("stored")
          .number(1, EtcdResponse.Put::revision)
          .list(2, KEY_VALUE, put -> listOf(put.prevKv()))
          .build(
              in ->
                  new EtcdResponse.Put(
                      in.number(1), in.has(2) ? in.list(2, KEY_VALUE).getFirst() : null));

  private static final RecordCodec<EtcdResponse.DeleteRange> DELETE_RESPONSE =
      RecordCodec.plain("deleted", EtcdResponse.DeleteRange.class, KEY_VALUE);

  private static final RecordCodec<FlatTxn.Outcome> OUTCOME =
      RecordCodec.plain("outcome of a transaction", FlatTxn.Outcome.class);

  private static final RecordCodec<EtcdResponse.Txn> TXN_RESPONSE =
      flat(
          new MessageTable.Builder<>()
              .add(1, EtcdResponse.Range.class, RANGE_RESPONSE)
              .add(2, EtcdResponse.Put.class, PUT_RESPONSE)
              .add(3, EtcdResponse.DeleteRange.class, DELETE_RESPONSE)
              .add(4, FlatTxn.Outcome.class, OUTCOME)
              .build(),
          FlatTxn::of,
          FlatTxn::response);

  private static final RecordCodec<byte[]> KEY =
      RecordCodec.<byte[]>of("key").bytes(1, key -> key).build(in -> in.bytes(1));

  private static final RecordCodec<Long> ID =
      RecordCodec.<Long>of("id").number(1, id -> id).build(in -> in.number(1));

  private static final EnumCodes<EtcdError> ERRORS = EnumCodes.of(EtcdError.values());

  private static final RecordCodec<EtcdResponse.Failed> FAILED =
      RecordCodec.<EtcdResponse.Failed>of("failed")
          .number(1, EtcdResponse.Failed::revision)
          .constant(2, ERRORS, EtcdResponse.Failed::error)
          .build(in -> new EtcdResponse.Failed(in.number(1), in.constant(2, ERRORS)));

  public static final MessageTable.Typed<EtcdResponse> RESPONSES =
      new MessageTable.Builder<EtcdResponse>()
          .add(32, EtcdResponse.Range.class, RANGE_RESPONSE)
          .add(33, EtcdResponse.Put.class, PUT_RESPONSE)
          .add(34, EtcdResponse.DeleteRange.class, DELETE_RESPONSE)
          .add(35, EtcdResponse.Txn.class, TXN_RESPONSE)
          .plain(36, "done", EtcdResponse.Done.class)
          .plain(37, "lease", EtcdResponse.Lease.class)
          .plain(38, "time to live", EtcdResponse.TimeToLive.class, KEY)
          .plain(39, "keys of a lease", EtcdResponse.LeaseKeys.class, KEY)
          .plain(40, "leases", EtcdResponse.Leases.class, ID)
          .add(41, EtcdResponse.Failed.class, FAILED)
          .plain(42, "cluster id", EtcdResponse.ClusterId.class)
          .typed();

  private EtcdMessages() {}

  /// Returns whether the bytes are tagged as a request of this package.
  public static boolean isRequest(byte[] bytes) {
    return bytes.length > 0 && bytes[0] >= TYPE_FIRST && bytes[0] <= TYPE_LAST;
  }

  /// Marks an encoded command or query as brief. If its response would exceed `BRIEF_BYTES_MAX`,
  /// the request then fails with [EtcdError#RESPONSE_TOO_LARGE] and has no effect.
  public static byte[] brief(byte[] request) {
    return Bytes.prefixed(BRIEF, request);
  }

  /// Returns whether the request is marked as brief.
  ///
  /// @param request an encoded [request][#isRequest]
  public static boolean isBrief(byte[] request) {
    return request[0] == BRIEF;
  }

  /// Marks an encoded command as oversized. Replicas then check it against [EtcdLimits#LARGEST],
  /// and allow a correspondingly large response. To find out whether all replicas understand this
  /// mark, send an [EtcdRequest.Supported] query with the mark.
  public static byte[] oversized(byte[] request) {
    return Bytes.prefixed(OVERSIZED, request);
  }

  /// Returns whether the request is marked as oversized.
  ///
  /// @param request an encoded [request][#isRequest]
  public static boolean isOversized(byte[] request) {
    return request[0] == OVERSIZED;
  }

  /// Returns the limits that replicas apply to a [command][#isRequest].
  public static EtcdLimits limitsOf(byte[] command) {
    return isOversized(command) ? EtcdLimits.LARGEST : EtcdLimits.DEFAULT;
  }

  /// Returns whether the request is marked as brief or oversized.
  ///
  /// @param request an encoded [request][#isRequest]
  public static boolean isMarked(byte[] request) {
    return isBrief(request) || isOversized(request);
  }

  /// Returns whether the command is a `ProposeClusterId`, without decoding it.
  ///
  /// @param command an encoded [request][#isRequest]
  public static boolean proposesClusterId(byte[] command) {
    int typeOffset = isMarked(command) ? 1 : 0;
    return command.length > typeOffset && command[typeOffset] == PROPOSE_CLUSTER_ID;
  }

  /// Returns a [request][#isRequest] without its mark, if it has one.
  public static byte[] unmarked(byte[] request) {
    return isMarked(request) ? Bytes.unprefixed(request) : request;
  }

  private static <T> RecordCodec<T> flat(
      MessageTable<Object> kinds,
      Function<T, List<Object>> flatten,
      Function<List<Object>, T> nest) {
    RecordCodec<Object> step =
        RecordCodec.of("step").oneOf(1, kinds, each -> each).build(in -> in.oneOf(1, kinds));
    return RecordCodec.<T>of("transaction")
        .list(1, step, flatten)
        .build(in -> nest.apply(in.list(1, step)));
  }

  private static List<KeyValue> listOf(@Nullable KeyValue kv) {
    return kv == null ? List.of() : List.of(kv);
  }
}
