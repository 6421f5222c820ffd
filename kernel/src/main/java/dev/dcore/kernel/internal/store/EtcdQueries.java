package dev.dcore.kernel.internal.store;

import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdLimits;
import dev.dcore.kernel.internal.store.etcd.EtcdMessages;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Op;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import dev.dcore.kernel.internal.store.mvcc.KvLayout;
import dev.dcore.kernel.internal.store.mvcc.LeaseKind;
import dev.dcore.kernel.persistence.state.StateView;
import dev.dcore.kernel.store.StateHistory;
import dev.dcore.kernel.store.UnknownQuery;
import java.util.ArrayList;
import java.util.List;

/// Answers the read-only requests of etcd's API. Each request reads one consistent version of the
/// state, and has a budget that limits the keys it visits and the bytes it returns. Only dcore's
/// own modules can use this class.
public final class EtcdQueries {
  /// The budget of a query that runs on the node's event loop: about half a millisecond of work,
  /// and a response that fits in a message. A query that exceeds the budget fails, and the caller
  /// retries it on a snapshot.
  private static final EtcdReads.Budget EVENT_LOOP_BUDGET =
      new EtcdReads.Budget(1_024, EtcdCommands.RESPONSE_BYTES_MAX);

  private EtcdQueries() {}

  /// Answers a query of any size from a snapshot of the whole state, on the calling thread.
  ///
  /// @param bytesMax the maximum size of the keys and values in the response
  public static EtcdResponse answer(EtcdRequest.Query query, StateView snapshot, long bytesMax) {
    return answer(
        query, new StateHistory(snapshot), new EtcdReads.Budget(Long.MAX_VALUE, bytesMax));
  }

  static byte[] answer(byte[] bytes, StateHistory state) throws UnknownQuery {
    EtcdRequest.Query query =
        EtcdMessages.QUERIES.decodeOrThrow(
            EtcdMessages.unmarked(bytes), "a query", UnknownQuery::new);
    if (query instanceof Txn txn && txn.writes()) {
      throw new UnknownQuery("a transaction that writes is not a query");
    }
    if (EtcdMessages.isOversized(bytes) && state.storeVersion() < StoreVersion.OVERSIZED) {
      return EtcdMessages.RESPONSES.encode(new EtcdResponse.Failed(0, EtcdError.NOT_UPGRADED));
    }
    return EtcdMessages.RESPONSES.encode(answer(query, state, EVENT_LOOP_BUDGET.forRequest(bytes)));
  }

  private static EtcdResponse answer(
      EtcdRequest.Query query, StateHistory state, EtcdReads.Budget budget) {
    EtcdReads reads = new EtcdReads(state, null, budget);
    long revision = reads.revision();
    try {
      EtcdRules.check(query, EtcdLimits.LARGEST);
      return switch (query) {
        case Range range -> reads.range(range);
        case Txn txn -> evaluateTxn(txn, reads, revision);
        case EtcdRequest.LeaseKeys(long id) -> {
          List<byte[]> keys = new ArrayList<>();
          reads.list(LeaseKind.ETCD.allAttached(id), key -> keys.add(KvLayout.keyOfAttached(key)));
          yield new EtcdResponse.LeaseKeys(revision, keys);
        }
        case EtcdRequest.LeaseList _ -> {
          List<Long> ids = new ArrayList<>();
          reads.list(LeaseKind.ETCD.leases(), key -> ids.add(LeaseKind.idOf(key)));
          yield new EtcdResponse.Leases(revision, ids);
        }
        case EtcdRequest.Supported _ -> {
          EtcdRules.require(state.storeVersion() >= StoreVersion.ETCD, EtcdError.NOT_UPGRADED);
          yield new EtcdResponse.Done(revision);
        }
        case EtcdRequest.GetClusterId _ -> clusterId(state, revision);
      };
    } catch (EtcdFailed e) {
      return new EtcdResponse.Failed(revision, e.error());
    }
  }

  static EtcdResponse.ClusterId clusterId(StateHistory state, long revision) {
    byte[] id = state.get(KvLayout.clusterIdKey());
    return new EtcdResponse.ClusterId(
        revision, id == null ? 0 : Bytes.getLong(id, 0), ReplicatedState.hasLabelId(state.view()));
  }

  private static EtcdResponse.Txn evaluateTxn(Txn txn, EtcdReads reads, long revision)
      throws EtcdFailed {
    boolean succeeded = reads.allHold(txn.compares());
    List<EtcdResponse.Op> responses = new ArrayList<>();
    for (Op op : succeeded ? txn.success() : txn.failure()) {
      reads.chargeOperation();
      responses.add(
          op instanceof Txn nested ? evaluateTxn(nested, reads, 0) : reads.range((Range) op));
    }
    return new EtcdResponse.Txn(revision, succeeded, responses);
  }
}
