package dev.dcore.kernel.wire;

import static dev.dcore.kernel.internal.base.Bytes.utf8;

import dev.dcore.kernel.internal.store.etcd.EtcdError;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Compare;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.DeleteRange;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Put;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Range;
import dev.dcore.kernel.internal.store.etcd.EtcdRequest.Txn;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A sample of each request and response of etcd's API, with every field set.
public final class EtcdSamples {
  private static final Range RANGE =
      new Range(
          utf8("a"),
          utf8("z"),
          3,
          4,
          EtcdRequest.SortOrder.DESCEND,
          EtcdRequest.SortTarget.VALUE,
          true,
          true,
          true,
          new EtcdRequest.Filter(5, 6, 7, 8));

  private static final Put PUT = new Put(utf8("k"), utf8("v"), -9, true, true, true);
  private static final DeleteRange DELETE = new DeleteRange(utf8("b"), utf8("c"), true);

  private static final List<Compare> COMPARES =
      List.of(
          new Compare(
              utf8("a"), utf8("b"), Compare.Target.LEASE, Compare.Result.NOT_EQUAL, 2, utf8("v")));

  private EtcdSamples() {}

  public static Map<String, EtcdRequest.Command> commands() {
    Txn nested = new Txn(COMPARES, List.of(DELETE), List.of(RANGE));
    Map<String, EtcdRequest.Command> all = new LinkedHashMap<>();
    all.put("put", PUT);
    all.put("delete", DELETE);
    all.put("txn", new Txn(COMPARES, List.of(nested, PUT), List.of(RANGE)));
    all.put("compact", new EtcdRequest.Compact(7));
    all.put("grant", new EtcdRequest.LeaseGrant(-9, 60));
    all.put("revoke", new EtcdRequest.LeaseRevoke(-9));
    all.put("expire", new EtcdRequest.LeaseExpire(-9, 5));
    all.put("cluster-id", new EtcdRequest.ProposeClusterId(9));
    return all;
  }

  public static Map<String, EtcdRequest.Query> queries() {
    Map<String, EtcdRequest.Query> all = new LinkedHashMap<>();
    all.put("range", RANGE);
    all.put("txn", new Txn(COMPARES, List.of(RANGE), List.of()));
    all.put("lease-keys", new EtcdRequest.LeaseKeys(-9));
    all.put("leases", new EtcdRequest.LeaseList());
    all.put("supported", new EtcdRequest.Supported());
    all.put("cluster-id", new EtcdRequest.GetClusterId());
    return all;
  }

  public static Map<String, EtcdRequest.LeaderQuery> leaderQueries() {
    Map<String, EtcdRequest.LeaderQuery> all = new LinkedHashMap<>();
    all.put("keep-alive", new EtcdRequest.LeaseKeepAlive(-9));
    all.put("time-to-live", new EtcdRequest.LeaseTimeToLive(-9));
    return all;
  }

  public static Map<String, EtcdResponse> responses() {
    KeyValue kv = new KeyValue(utf8("k"), utf8("v"), 2, 3, 4, -9);
    EtcdResponse.Range range = new EtcdResponse.Range(7, List.of(kv), true, 2);
    EtcdResponse.Put put = new EtcdResponse.Put(7, kv);
    EtcdResponse.DeleteRange delete = new EtcdResponse.DeleteRange(7, 1, List.of(kv));
    EtcdResponse.Txn nested = new EtcdResponse.Txn(0, false, List.of(range));
    Map<String, EtcdResponse> all = new LinkedHashMap<>();
    all.put("range", range);
    all.put("put", put);
    all.put("delete", delete);
    all.put("txn", new EtcdResponse.Txn(7, true, List.of(put, nested, delete)));
    all.put("done", new EtcdResponse.Done(7));
    all.put("lease", new EtcdResponse.Lease(7, -9, 60));
    all.put("time-to-live", new EtcdResponse.TimeToLive(7, -9, -1, 60, List.of(utf8("k"))));
    all.put("lease-keys", new EtcdResponse.LeaseKeys(7, List.of(utf8("k"))));
    all.put("leases", new EtcdResponse.Leases(7, List.of(-9L, 1L)));
    all.put("cluster-id", new EtcdResponse.ClusterId(7, 9, true));
    all.put("failed", new EtcdResponse.Failed(7, EtcdError.REFUSED));
    return all;
  }
}
