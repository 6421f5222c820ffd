package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.junit.EtcdCluster;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdRules;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("real-time")
@EtcdCluster
class GrpcTest {
  private static final String PUT = "etcdserverpb.KV/Put";
  private static final String TXN = "etcdserverpb.KV/Txn";

  private final LocalEtcd etcd;
  private final GrpcClient client;

  GrpcTest(LocalEtcd etcd) {
    this.etcd = etcd;
    this.client = new GrpcClient(etcd.endpoint());
  }

  @AfterEach
  void close() {
    client.close();
  }

  private static ByteString zeros(int count) {
    return ByteString.copyFrom(new byte[count]);
  }

  @Test
  void theKeysAreThoseOfTheStore() throws Exception {
    long revision = client.put("shared/a", utf8("from etcd"));
    etcd.cluster().node(1).keyValues().put("shared/b", "from Java");

    assertEquals(Optional.of("from etcd"), etcd.cluster().node(1).keyValues().get("shared/a"));
    Wire.RangeResponse found = client.list("shared/");
    assertEquals(revision, found.getKvs(0).getModRevision());
    assertEquals(utf8("from Java"), found.getKvs(1).getValue());
  }

  @Test
  void errorsHaveTheCodesAndTextsOfEtcd() throws Exception {
    assertEquals(
        "INVALID_ARGUMENT etcdserver: key is not provided",
        client.outcome(PUT, putOf("", zeros(1))));
    assertEquals(
        "NOT_FOUND etcdserver: requested lease not found",
        client.outcome(PUT, putOf("k", zeros(1)).setLease(4711)));
    assertEquals(
        "INVALID_ARGUMENT etcdserver: invalid sort option",
        client.outcome(
            "etcdserverpb.KV/Range",
            Wire.RangeRequest.newBuilder().setKey(utf8("k")).setSortOrderValue(7)));
  }

  @Test
  void requestsHaveTheSizeLimitsOfEtcd() throws Exception {
    ByteString large = zeros(1_500 << 10);
    client.put("large", large);
    assertEquals(large, client.list("large").getKvs(0).getValue());

    assertEquals(
        "INVALID_ARGUMENT etcdserver: request is too large",
        client.outcome(PUT, putOf("k", zeros(1_600 << 10))));
    assertEquals(
        "RESOURCE_EXHAUSTED grpc: received message larger than max (3145736 vs. 2097152)",
        client.outcome(PUT, putOf("k", zeros(3 << 20))));
    assertEquals("OK ", client.outcome(PUT, putOf("k", zeros(1))));
  }

  @Test
  void transactionsNestAsDeeplyAsInEtcd() throws Exception {
    Wire.TxnRequest.Builder txn =
        Wire.TxnRequest.newBuilder()
            .addSuccess(Wire.Operation.newBuilder().setRequestPut(putOf("deep", zeros(1))));
    for (int depth = 1; depth < EtcdRules.OPERATIONS_MAX; depth++) {
      txn = Wire.TxnRequest.newBuilder().addSuccess(Wire.Operation.newBuilder().setRequestTxn(txn));
    }

    assertEquals("OK ", client.outcome(TXN, txn));
    assertEquals(1, client.list("deep").getCount());
    assertEquals(
        "INVALID_ARGUMENT etcdserver: too many operations in txn request",
        client.outcome(
            TXN,
            Wire.TxnRequest.newBuilder()
                .addSuccess(Wire.Operation.newBuilder().setRequestTxn(txn))));
  }

  @Test
  void aMalformedRequestFailsOnlyItsCall() throws Exception {
    // Field 1 of a transaction must be a message, and these bytes do not parse as one.
    String outcome = client.outcome(TXN, putOf("\u007f\u007f", zeros(1)));

    assertTrue(outcome.startsWith("INTERNAL grpc: error unmarshalling request"), outcome);
    assertEquals(
        "INTERNAL grpc: the call has no request",
        client.open(PUT, Wire.Empty.getDefaultInstance(), false).halfClose().end());
    assertEquals("OK ", client.outcome(PUT, putOf("k", zeros(1))));
  }

  @Test
  void unsupportedCallsNameTheCommandToUse() throws Exception {
    Map<String, String> commands =
        Map.of(
            "Maintenance/Hash", "dcore doctor",
            "Cluster/MemberAdd", "dcore voters");
    for (Map.Entry<String, String> each : commands.entrySet()) {
      String outcome = client.outcome("etcdserverpb." + each.getKey(), Wire.Empty.newBuilder());
      assertTrue(outcome.startsWith("UNIMPLEMENTED") && outcome.contains(each.getValue()), outcome);
    }
  }

  @Test
  void theMemberListsItsOwnEndpointAndIsHealthy() throws Exception {
    Wire.Empty.Builder none = Wire.Empty.newBuilder();
    Wire.Member member =
        client
            .call(
                "etcdserverpb.Cluster/MemberList", none, Wire.MembersResponse.getDefaultInstance())
            .next()
            .getMembers(0);
    Wire.StatusResponse status =
        client
            .call("etcdserverpb.Maintenance/Status", none, Wire.StatusResponse.getDefaultInstance())
            .next();
    Wire.HealthResponse health =
        client
            .call("grpc.health.v1.Health/Check", none, Wire.HealthResponse.getDefaultInstance())
            .next();

    assertEquals(List.of(etcd.endpoint().toString()), member.getClientURLsList());
    assertEquals(member.getID(), status.getLeader());
    assertEquals(Wire.HealthResponse.Status.SERVING, health.getStatus());
  }

  @Test
  void renewalsAreAnsweredInOrderAlsoBeyondThoseInFlight() throws Exception {
    long lease = client.grant();
    int count = 2_000;
    Open<Wire.LeaseResponse> stream =
        client.open(
            "etcdserverpb.Lease/LeaseKeepAlive", Wire.LeaseResponse.getDefaultInstance(), false);
    for (int i = 1; i <= count; i++) {
      stream.send(Wire.Lease.newBuilder().setID(i % 2 == 0 ? lease : i));
    }
    stream.halfClose();

    for (int i = 1; i <= count; i++) {
      Wire.LeaseResponse renewed = stream.next();
      assertEquals(i % 2 == 0 ? lease : i, renewed.getID());
      assertEquals(i % 2 == 0 ? 600 : 0, renewed.getTTL());
    }
    assertEquals("OK ", stream.end());
  }

  /// Some adjacent streams have identical options, and others differ.
  @Test
  void streamsThatShareAnEventGetItAsEachHasAsked() throws Exception {
    List<Open<Wire.WatchResponse>> streams = new ArrayList<>();
    for (int i = 0; i < 32; i++) {
      Wire.WatchRequest.Create.Builder create =
          Wire.WatchRequest.Create.newBuilder()
              .setKey(utf8("fanned"))
              .setWatchId(1 + i / 2 % 2)
              .setPrevKv(i / 4 % 2 == 1);
      if (i / 8 % 2 == 1) {
        create.addFilters(Wire.WatchRequest.Create.Filter.NOPUT);
      }
      streams.add(
          client
              .open("etcdserverpb.Watch/Watch", Wire.WatchResponse.getDefaultInstance(), false)
              .send(Wire.WatchRequest.newBuilder().setCreateRequest(create)));
    }
    for (Open<Wire.WatchResponse> each : streams) {
      assertTrue(each.next().getCreated());
    }

    long written = client.put("fanned", utf8("value"));
    for (int i = 0; i < streams.size(); i++) {
      if (i / 8 % 2 == 0) {
        assertEquals(written, streams.get(i).next().getEvents(0).getKv().getModRevision());
      }
    }
    etcd.cluster().node(1).keyValues().delete("fanned");

    for (int i = 0; i < streams.size(); i++) {
      Wire.WatchResponse response = streams.get(i).next();
      assertEquals(1 + i / 2 % 2, response.getWatchId());
      assertEquals(Wire.Event.Type.DELETE, response.getEvents(0).getType());
      assertEquals(i / 4 % 2 == 1, response.getEvents(0).hasPrevKv());
    }
  }

  @Test
  void aWatcherThatDoesNotReadMissesNothingAndHoldsUpNobody() throws Exception {
    Open<Wire.WatchResponse> slow = client.watch("slow", false).halfClose();
    List<Long> written = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      written.add(client.put("slow", zeros(100 << 10)));
    }

    List<Long> seen = new ArrayList<>();
    while (seen.size() < written.size()) {
      slow.next().getEventsList().forEach(event -> seen.add(event.getKv().getModRevision()));
    }
    assertEquals(written, seen);
  }

  @Test
  void aClientMayCloseHundredsOfStreamsAtOnce() throws Exception {
    Open<Wire.WatchResponse> kept = client.watch("kept", false);
    for (int i = 0; i < 300; i++) {
      client.watch("brief", false).cancel();
    }

    long revision = client.put("kept", zeros(1));
    assertEquals(revision, kept.next().getEvents(0).getKv().getModRevision());
  }

  @Test
  void aCancelledLockLeavesTheQueue() throws Exception {
    Wire.LockResponse held = lock().next();
    Open<Wire.LockResponse> gone = lock();
    GrpcClient.await("the second waits", () -> client.list("lock/").getCount() == 2);

    gone.cancel();
    GrpcClient.await("the second has left", () -> client.list("lock/").getCount() == 1);
    Open<Wire.LockResponse> third = lock();
    client.outcome("v3lockpb.Lock/Unlock", Wire.UnlockRequest.newBuilder().setKey(held.getKey()));

    assertEquals(third.next().getKey(), client.list("lock/").getKvs(0).getKey());
  }

  private Open<Wire.LockResponse> lock() throws InterruptedException {
    return client.call(
        "v3lockpb.Lock/Lock",
        Wire.LockRequest.newBuilder().setName(utf8("lock")).setLease(client.grant()),
        Wire.LockResponse.getDefaultInstance());
  }

  @Test
  void anObserverSeesWhatTheLeaderProclaims() throws Exception {
    String election = "v3electionpb.Election/";
    Wire.CampaignRequest.Builder campaign =
        Wire.CampaignRequest.newBuilder()
            .setName(utf8("e"))
            .setLease(client.grant())
            .setValue(utf8("first"));
    Wire.LeaderKey leader =
        client
            .call(election + "Campaign", campaign, Wire.CampaignResponse.getDefaultInstance())
            .next()
            .getLeader();
    Wire.LeaderRequest.Builder named = Wire.LeaderRequest.newBuilder().setName(utf8("e"));
    Open<Wire.LeaderResponse> observer =
        client.call(election + "Observe", named, Wire.LeaderResponse.getDefaultInstance());
    assertEquals(utf8("first"), observer.next().getKv().getValue());

    client.outcome(
        election + "Proclaim",
        Wire.ProclaimRequest.newBuilder().setLeader(leader).setValue(utf8("second")));
    assertEquals(utf8("second"), observer.next().getKv().getValue());

    client.outcome(election + "Resign", Wire.ResignRequest.newBuilder().setLeader(leader));
    assertEquals("UNKNOWN election: no leader", client.outcome(election + "Leader", named));
  }

  @Test
  void aRestartedMemberKeepsItsPortAndItsKeys() throws Exception {
    client.put("durable", utf8("yes"));
    URI before = etcd.endpoint();
    Open<Wire.WatchResponse> stream = client.watch("durable", false);

    etcd.cluster().kill(1);
    assertTrue(stream.end().startsWith("UNAVAILABLE"), stream.end());
    etcd.recover();

    try (GrpcClient again = new GrpcClient(before)) {
      assertEquals(utf8("yes"), again.list("durable").getKvs(0).getValue());
    }
  }
}
