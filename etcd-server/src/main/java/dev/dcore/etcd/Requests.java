package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.WatchRequest;
import dev.dcore.node.internal.etcd.EtcdElections;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts etcd's protobuf requests to the records that the node's `EtcdService` executes. Each
/// key and value is copied once.
final class Requests {
  private static final List<EtcdRequest.SortOrder> ORDERS = List.of(EtcdRequest.SortOrder.values());
  private static final List<EtcdRequest.SortTarget> SORT_TARGETS =
      List.of(EtcdRequest.SortTarget.values());
  private static final List<EtcdRequest.Compare.Target> TARGETS =
      List.of(EtcdRequest.Compare.Target.values());
  private static final List<EtcdRequest.Compare.Result> RESULTS =
      List.of(EtcdRequest.Compare.Result.values());

  private Requests() {}

  static EtcdRequest.Range range(Wire.RangeRequest in) throws EtcdFailed {
    if (!isValidOrdinal(ORDERS, in.getSortOrderValue())
        || !isValidOrdinal(SORT_TARGETS, in.getSortTargetValue())) {
      throw new EtcdFailed(EtcdError.INVALID_SORT_OPTION);
    }
    return new EtcdRequest.Range(
        in.getKey().toByteArray(),
        in.getRangeEnd().toByteArray(),
        in.getLimit(),
        in.getRevision(),
        ORDERS.get(in.getSortOrderValue()),
        SORT_TARGETS.get(in.getSortTargetValue()),
        in.getSerializable(),
        in.getKeysOnly(),
        in.getCountOnly(),
        new EtcdRequest.Filter(
            in.getMinModRevision(),
            in.getMaxModRevision(),
            in.getMinCreateRevision(),
            in.getMaxCreateRevision()));
  }

  static EtcdRequest.Put put(Wire.PutRequest in) {
    return new EtcdRequest.Put(
        in.getKey().toByteArray(),
        in.getValue().toByteArray(),
        in.getLease(),
        in.getPrevKv(),
        in.getIgnoreValue(),
        in.getIgnoreLease());
  }

  static EtcdRequest.DeleteRange delete(Wire.DeleteRequest in) {
    return new EtcdRequest.DeleteRange(
        in.getKey().toByteArray(), in.getRangeEnd().toByteArray(), in.getPrevKv());
  }

  static EtcdRequest.Txn txn(Wire.TxnRequest in) throws EtcdFailed {
    List<EtcdRequest.Compare> compares = new ArrayList<>(in.getCompareCount());
    for (Wire.Compare each : in.getCompareList()) {
      compares.add(compare(each));
    }
    return new EtcdRequest.Txn(compares, branch(in.getSuccessList()), branch(in.getFailureList()));
  }

  private static List<EtcdRequest.Op> branch(List<Wire.Operation> in) throws EtcdFailed {
    List<EtcdRequest.Op> branch = new ArrayList<>(in.size());
    for (Wire.Operation each : in) {
      branch.add(
          switch (each.getKindCase()) {
            case REQUEST_RANGE -> range(each.getRequestRange());
            case REQUEST_PUT -> put(each.getRequestPut());
            case REQUEST_DELETE_RANGE -> delete(each.getRequestDeleteRange());
            case REQUEST_TXN -> txn(each.getRequestTxn());
            // etcd returns this error for an empty operation.
            case KIND_NOT_SET -> throw new EtcdFailed(EtcdError.KEY_NOT_FOUND);
          });
    }
    return branch;
  }

  /// Converts a comparison. As in etcd, if the client sets the wrong operand for the target, such
  /// as a version for `MOD`, the target is compared with zero.
  private static EtcdRequest.Compare compare(Wire.Compare in) throws EtcdFailed {
    if (!isValidOrdinal(TARGETS, in.getTargetValue())
        || !isValidOrdinal(RESULTS, in.getResultValue())) {
      throw Status.refusal(
          Code.INVALID_ARGUMENT, "dcore: a comparison has an unknown target or result");
    }
    EtcdRequest.Compare.Target target = TARGETS.get(in.getTargetValue());
    long number =
        switch (target) {
          case VERSION -> in.getVersion();
          case CREATE -> in.getCreateRevision();
          case MOD -> in.getModRevision();
          case LEASE -> in.getLease();
          case VALUE -> 0;
        };
    return new EtcdRequest.Compare(
        in.getKey().toByteArray(),
        in.getRangeEnd().toByteArray(),
        target,
        RESULTS.get(in.getResultValue()),
        number,
        in.getValue().toByteArray());
  }

  private static boolean isValidOrdinal(List<?> constants, int number) {
    return number >= 0 && number < constants.size();
  }

  /// Converts a range, put, delete or transaction. Returns null for any other request.
  static EtcdRequest.@Nullable Op operation(Message request) throws EtcdFailed {
    return switch (request) {
      case Wire.RangeRequest in -> range(in);
      case Wire.PutRequest in -> put(in);
      case Wire.DeleteRequest in -> delete(in);
      case Wire.TxnRequest in -> txn(in);
      default -> null;
    };
  }

  static EtcdElections.LeaderKey leader(Wire.LeaderKey in) {
    return new EtcdElections.LeaderKey(
        in.getName().toByteArray(), in.getKey().toByteArray(), in.getRev(), in.getLease());
  }

  /// Returns null for a request of an unknown kind, which etcd ignores.
  static @Nullable WatchRequest watch(Wire.WatchRequest in) {
    return switch (in.getKindCase()) {
      case CREATE_REQUEST -> create(in.getCreateRequest());
      case CANCEL_REQUEST -> new WatchRequest.Cancel(in.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> new WatchRequest.Progress();
      case KIND_NOT_SET -> null;
    };
  }

  static WatchRequest.Create create(Wire.WatchRequest.Create in) {
    return new WatchRequest.Create(
        in.getKey().toByteArray(),
        in.getRangeEnd().toByteArray(),
        in.getStartRevision(),
        in.getProgressNotify(),
        in.getFiltersList().contains(Wire.WatchRequest.Create.Filter.NOPUT),
        in.getFiltersList().contains(Wire.WatchRequest.Create.Filter.NODELETE),
        in.getPrevKv(),
        in.getWatchId(),
        in.getFragment());
  }
}
