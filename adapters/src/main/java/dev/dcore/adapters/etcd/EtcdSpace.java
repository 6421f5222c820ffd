package dev.dcore.adapters.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvCompare;
import dev.dcore.kernel.store.KvEvent;
import dev.dcore.kernel.store.KvItem;
import dev.dcore.kernel.store.KvMutation;
import dev.dcore.kernel.store.KvOp;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// A namespace (*space*) in etcd, which consists of the keys under `/dcore/NAME/`. This class
/// translates between our key-value API and etcd's. It adds the prefix to the keys in requests, and
/// removes it from the keys in responses.
final class EtcdSpace {
  /// Maximum number of keys that one scan returns, as in the built-in store.
  static final int SCAN_KEYS_MAX = 1_000;

  /// Maximum number of bytes that one scan returns, as in the built-in store.
  private static final int SCAN_BYTES_MAX = 1 << 20;

  private final ByteString prefix;
  private final ByteString end;

  /// @param name the namespace; clients with the same name share their keys
  EtcdSpace(String name) {
    byte[] start = ("/dcore/" + name + "/").getBytes(StandardCharsets.UTF_8);
    this.prefix = ByteString.copyFrom(start);
    // Incrementing the prefix's last byte gives the exclusive end of the namespace's key range.
    start[start.length - 1]++;
    this.end = ByteString.copyFrom(start);
  }

  // -------------------------------------------------------------------------------------- requests

  ByteString key(byte[] key) {
    return prefix.concat(UnsafeByteOperations.unsafeWrap(key));
  }

  ByteString end(KeyRange range) {
    byte[] to = range.to();
    return to == null ? end : key(to);
  }

  PutRequest put(KvOp.Put put) {
    return PutRequest.newBuilder()
        .setKey(key(put.key()))
        .setValue(UnsafeByteOperations.unsafeWrap(put.value()))
        .setLease(put.lease())
        // etcd does not return the key's new version, so it is computed from the previous one.
        .setPrevKv(true)
        .build();
  }

  DeleteRangeRequest delete(KeyRange range) {
    return DeleteRangeRequest.newBuilder()
        .setKey(key(range.from()))
        .setRangeEnd(end(range))
        .build();
  }

  RangeRequest get(byte[] key) {
    return RangeRequest.newBuilder().setKey(key(key)).build();
  }

  RangeRequest scan(KeyRange range, int limit, boolean descending) {
    return RangeRequest.newBuilder()
        .setKey(key(range.from()))
        .setRangeEnd(end(range))
        .setLimit(Math.min(limit, SCAN_KEYS_MAX))
        .setSortOrder(descending ? RangeRequest.SortOrder.DESCEND : RangeRequest.SortOrder.NONE)
        .build();
  }

  TxnRequest txn(KvMutation.Txn txn) {
    return TxnRequest.newBuilder()
        .addAllCompare(txn.compares().stream().map(this::compare).toList())
        .addAllSuccess(txn.then().stream().map(this::requestOp).toList())
        .addAllFailure(txn.otherwise().stream().map(this::requestOp).toList())
        .build();
  }

  private RequestOp requestOp(KvOp op) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    var _ =
        switch (op) {
          case KvOp.Put put -> operation.setRequestPut(put(put));
          case KvOp.Delete(KeyRange range) -> operation.setRequestDeleteRange(delete(range));
          case KvOp.Get(byte[] key) -> operation.setRequestRange(get(key));
          case KvOp.Scan(KeyRange range, int limit, boolean descending) ->
              operation.setRequestRange(scan(range, limit, descending));
        };
    return operation.build();
  }

  private Compare compare(KvCompare compare) {
    Compare.Builder builder =
        Compare.newBuilder()
            .setKey(key(compare.key()))
            .setResult(
                switch (compare.relation()) {
                  case EQUAL -> Compare.CompareResult.EQUAL;
                  case NOT_EQUAL -> Compare.CompareResult.NOT_EQUAL;
                  case LESS -> Compare.CompareResult.LESS;
                  case GREATER -> Compare.CompareResult.GREATER;
                });
    var _ =
        switch (compare.target()) {
          case VALUE ->
              builder
                  .setTarget(Compare.CompareTarget.VALUE)
                  .setValue(UnsafeByteOperations.unsafeWrap(compare.value()));
          case VERSION ->
              builder.setTarget(Compare.CompareTarget.VERSION).setVersion(compare.number());
          case CREATE_REVISION ->
              builder.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(compare.number());
          case REVISION ->
              builder.setTarget(Compare.CompareTarget.MOD).setModRevision(compare.number());
        };
    return builder.build();
  }

  // --------------------------------------------------------------------------------------- answers

  /// Whether a key belongs to this namespace.
  boolean contains(ByteString key) {
    return key.startsWith(prefix);
  }

  /// Removes the namespace's prefix from a key.
  byte[] stripPrefix(ByteString key) {
    return key.substring(prefix.size()).toByteArray();
  }

  static KvAnswer.Stored putAnswer(long revision, PutResponse response) {
    return new KvAnswer.Stored(revision, version(response.getPrevKv().getVersion() + 1));
  }

  static KvAnswer.Deleted deleteAnswer(long revision, DeleteRangeResponse response) {
    return new KvAnswer.Deleted(revision, Math.toIntExact(response.getDeleted()));
  }

  /// Converts as many keys as fit into one answer. The first key is included whatever its size.
  KvAnswer.Found rangeAnswer(long revision, RangeResponse response) {
    List<KvItem> items = new ArrayList<>();
    long bytes = 0;
    for (KeyValue each : response.getKvsList()) {
      bytes += each.getKey().size() + each.getValue().size();
      if (!items.isEmpty() && bytes > SCAN_BYTES_MAX) {
        return new KvAnswer.Found(revision, items, true);
      }
      items.add(item(each));
    }
    return new KvAnswer.Found(revision, items, response.getMore());
  }

  /// Converts the response to a transaction: which branch ran, and the result of each operation.
  KvAnswer.Decided txnAnswer(TxnResponse response) {
    long revision = response.getHeader().getRevision();
    return new KvAnswer.Decided(
        revision,
        response.getSucceeded(),
        response.getResponsesList().stream()
            .map(operation -> answer(revision, operation))
            .toList());
  }

  private KvAnswer.OfOp answer(long revision, ResponseOp operation) {
    return switch (operation.getResponseCase()) {
      case RESPONSE_PUT -> putAnswer(revision, operation.getResponsePut());
      case RESPONSE_DELETE_RANGE -> deleteAnswer(revision, operation.getResponseDeleteRange());
      case RESPONSE_RANGE -> rangeAnswer(revision, operation.getResponseRange());
      case RESPONSE_TXN, RESPONSE_NOT_SET ->
          throw new IllegalStateException("etcd returned an unexpected kind of response");
    };
  }

  KvEvent event(Event event) {
    return new KvEvent(item(event.getKv()));
  }

  private KvItem item(KeyValue keyValue) {
    return new KvItem(
        stripPrefix(keyValue.getKey()),
        keyValue.getValue().toByteArray(),
        keyValue.getCreateRevision(),
        keyValue.getModRevision(),
        version(keyValue.getVersion()),
        keyValue.getLease());
  }

  private static int version(long version) {
    return (int) Math.min(version, Integer.MAX_VALUE);
  }
}
