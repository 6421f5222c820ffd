package dev.dcore.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.internal.store.etcd.KeyValue;
import dev.dcore.kernel.internal.store.etcd.WatchEvent;
import dev.dcore.kernel.internal.store.etcd.WatchResponse;
import dev.dcore.node.internal.base.LastResult;
import dev.dcore.node.internal.etcd.EtcdElections;
import dev.dcore.node.internal.etcd.EtcdMembers;
import dev.dcore.node.internal.etcd.EtcdService;
import java.util.List;

/// Converts the results of the [EtcdService] to etcd's protobuf responses, without copying keys and
/// values. [#watch] is confined to the event loop of the [Port].
final class Responses {
  private final EtcdService service;

  private final LastResult<Converted> lastWatchResponse =
      new LastResult<>(
          new Converted(
              WatchResponse.events(0, 0, false, List.of()),
              Wire.WatchResponse.getDefaultInstance()));

  private record Converted(WatchResponse response, Wire.WatchResponse message) {}

  Responses(EtcdService service) {
    this.service = service;
  }

  static ByteString bytes(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  Wire.Header header(long revision) {
    EtcdService.Header header = service.header(revision);
    return Wire.Header.newBuilder()
        .setClusterId(header.clusterId())
        .setMemberId(header.memberId())
        .setRevision(revision)
        .setRaftTerm(header.raftTerm())
        .build();
  }

  Wire.Done done(EtcdResponse in) {
    return done(in.revision());
  }

  Wire.Done done(long revision) {
    return Wire.Done.newBuilder().setHeader(header(revision)).build();
  }

  static Wire.KeyValue keyValue(KeyValue in) {
    return Wire.KeyValue.newBuilder()
        .setKey(bytes(in.key()))
        .setValue(bytes(in.value()))
        .setCreateRevision(in.createRevision())
        .setModRevision(in.modRevision())
        .setVersion(in.version())
        .setLease(in.lease())
        .build();
  }

  Wire.RangeResponse range(EtcdResponse.Range in) {
    return range(in, header(in.revision()));
  }

  private static Wire.RangeResponse range(EtcdResponse.Range in, Wire.Header header) {
    Wire.RangeResponse.Builder out =
        Wire.RangeResponse.newBuilder().setHeader(header).setMore(in.more()).setCount(in.count());
    in.kvs().forEach(each -> out.addKvs(keyValue(each)));
    return out.build();
  }

  Wire.PutResponse put(EtcdResponse.Put in) {
    return put(in, header(in.revision()));
  }

  private static Wire.PutResponse put(EtcdResponse.Put in, Wire.Header header) {
    Wire.PutResponse.Builder out = Wire.PutResponse.newBuilder().setHeader(header);
    return (in.prevKv() == null ? out : out.setPrevKv(keyValue(in.prevKv()))).build();
  }

  Wire.DeleteResponse delete(EtcdResponse.DeleteRange in) {
    return delete(in, header(in.revision()));
  }

  private static Wire.DeleteResponse delete(EtcdResponse.DeleteRange in, Wire.Header header) {
    Wire.DeleteResponse.Builder out =
        Wire.DeleteResponse.newBuilder().setHeader(header).setDeleted(in.deleted());
    in.prevKvs().forEach(each -> out.addPrevKvs(keyValue(each)));
    return out.build();
  }

  Wire.TxnResponse txn(EtcdResponse.Txn in) {
    return txn(in, header(in.revision()));
  }

  private static Wire.TxnResponse txn(EtcdResponse.Txn in, Wire.Header header) {
    Wire.TxnResponse.Builder out =
        Wire.TxnResponse.newBuilder().setHeader(header).setSucceeded(in.succeeded());
    in.responses().forEach(each -> out.addResponses(outcome(each)));
    return out.build();
  }

  /// Converts the result of one operation in a transaction. As in etcd, its header has only a
  /// revision.
  private static Wire.Outcome.Builder outcome(EtcdResponse.Op step) {
    Wire.Header header = Wire.Header.newBuilder().setRevision(step.revision()).build();
    Wire.Outcome.Builder out = Wire.Outcome.newBuilder();
    return switch (step) {
      case EtcdResponse.Range range -> out.setResponseRange(range(range, header));
      case EtcdResponse.Put put -> out.setResponsePut(put(put, header));
      case EtcdResponse.DeleteRange delete -> out.setResponseDeleteRange(delete(delete, header));
      case EtcdResponse.Txn txn -> out.setResponseTxn(txn(txn, header));
    };
  }

  Wire.LeaseResponse lease(EtcdResponse.Lease in) {
    return Wire.LeaseResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setID(in.id())
        .setTTL(in.ttlSeconds())
        .build();
  }

  Wire.TimeToLiveResponse timeToLive(EtcdResponse.TimeToLive in) {
    return Wire.TimeToLiveResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setID(in.id())
        .setTTL(in.ttlSeconds())
        .setGrantedTTL(in.grantedTtlSeconds())
        .addAllKeys(in.keys().stream().map(Responses::bytes).toList())
        .build();
  }

  Wire.LeasesResponse leases(EtcdResponse.Leases in) {
    Wire.LeasesResponse.Builder out =
        Wire.LeasesResponse.newBuilder().setHeader(header(in.revision()));
    in.ids().forEach(id -> out.addLeases(Wire.Lease.newBuilder().setID(id)));
    return out.build();
  }

  Wire.LockResponse locked(EtcdElections.Elected in) {
    return Wire.LockResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setKey(bytes(in.key()))
        .build();
  }

  Wire.CampaignResponse elected(EtcdElections.Elected in) {
    EtcdElections.LeaderKey leader = in.leader();
    return Wire.CampaignResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setLeader(
            Wire.LeaderKey.newBuilder()
                .setName(bytes(leader.name()))
                .setKey(bytes(leader.key()))
                .setRev(leader.rev())
                .setLease(leader.lease()))
        .build();
  }

  Wire.LeaderResponse leader(EtcdElections.Leader in) {
    return Wire.LeaderResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setKv(keyValue(in.kv()))
        .build();
  }

  Wire.StatusResponse status(EtcdMembers.Status in) {
    return Wire.StatusResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setVersion(in.version())
        .setDbSize(in.dbSize())
        .setDbSizeInUse(in.dbSize())
        .setLeader(in.leader())
        .setRaftIndex(in.raftIndex())
        .setRaftTerm(in.raftTerm())
        .setRaftAppliedIndex(in.raftAppliedIndex())
        .addAllErrors(in.errors())
        .setIsLearner(in.learner())
        .build();
  }

  /// Converts the list of active alarms.
  ///
  /// @param includesNoSpace whether the client's filter includes NOSPACE, the only supported alarm
  Wire.AlarmResponse alarms(EtcdMembers.Alarms in, boolean includesNoSpace) {
    Wire.Header header = header(in.revision());
    Wire.AlarmResponse.Builder out = Wire.AlarmResponse.newBuilder().setHeader(header);
    if (includesNoSpace && in.noSpace()) {
      out.addAlarms(
          Wire.Alarm.newBuilder()
              .setMemberID(header.getMemberId())
              .setAlarm(Wire.Alarm.Type.NOSPACE));
    }
    return out.build();
  }

  Wire.MembersResponse members(EtcdMembers.Listed in) {
    Wire.MembersResponse.Builder out =
        Wire.MembersResponse.newBuilder().setHeader(header(in.revision()));
    for (EtcdMembers.Entry each : in.members()) {
      out.addMembers(
          Wire.Member.newBuilder()
              .setID(each.id())
              .setName(each.name())
              .addAllPeerURLs(each.peerUrls())
              .addAllClientURLs(each.clientUrls())
              .setIsLearner(each.learner()));
    }
    return out.build();
  }

  /// Converts a watch response, and caches the result, because one change often goes to many
  /// watches. If the next response has the same list of events, the converted events are reused. If
  /// the whole response is equal, the whole message is reused.
  @SuppressWarnings("ReferenceEquality") // Comparing the events would cost as much as converting.
  Wire.WatchResponse watch(WatchResponse in) {
    if (in.events().isEmpty()) {
      return convert(in, List.of());
    }
    Converted previous = lastWatchResponse.get();
    boolean sameEvents = in.events() == previous.response.events();
    if (sameEvents
        && in.equals(previous.response)
        && previous.message.getHeader().getRaftTerm() == service.header(in.revision()).raftTerm()) {
      return previous.message;
    }
    Wire.WatchResponse message =
        convert(
            in,
            sameEvents
                ? previous.message.getEventsList()
                : in.events().stream().map(Responses::event).toList());
    return lastWatchResponse.offer(new Converted(in, message), message.getSerializedSize()).message;
  }

  private Wire.WatchResponse convert(WatchResponse in, List<Wire.Event> events) {
    return Wire.WatchResponse.newBuilder()
        .setHeader(header(in.revision()))
        .setWatchId(in.watchId())
        .setCreated(in.created())
        .setCanceled(in.canceled())
        .setCompactRevision(in.compactRevision())
        .setCancelReason(in.cancelReason())
        .setFragment(in.fragment())
        .addAllEvents(events)
        .build();
  }

  private static Wire.Event event(WatchEvent in) {
    Wire.Event.Builder out =
        Wire.Event.newBuilder()
            .setType(in.deleted() ? Wire.Event.Type.DELETE : Wire.Event.Type.PUT)
            .setKv(keyValue(in.kv()));
    return (in.prevKv() == null ? out : out.setPrevKv(keyValue(in.prevKv()))).build();
  }
}
