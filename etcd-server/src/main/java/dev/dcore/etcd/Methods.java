package dev.dcore.etcd;

import com.google.protobuf.Message;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.kernel.internal.store.access.AccountChange;
import dev.dcore.kernel.internal.store.etcd.EtcdError.Code;
import dev.dcore.kernel.internal.store.etcd.EtcdFailed;
import dev.dcore.kernel.internal.store.etcd.EtcdResponse;
import dev.dcore.kernel.store.ReadLevel;
import dev.dcore.node.internal.audit.LeaseKeys;
import dev.dcore.node.internal.context.Pass;
import dev.dcore.node.internal.context.Scheduler;
import dev.dcore.node.internal.etcd.EtcdElections;
import dev.dcore.node.internal.etcd.EtcdMembers;
import dev.dcore.node.internal.etcd.EtcdService;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The routing table of etcd's API. It finds a method by its gRPC path or by its path in the JSON
/// gateway.
final class Methods {
  private static final Wire.Empty EMPTY = Wire.Empty.getDefaultInstance();

  private static final Wire.NameRequest NAME = Wire.NameRequest.getDefaultInstance();

  private static final String AUTH = "etcdserverpb.Auth/";

  /// The method name that metrics use for all unknown paths. With the real paths, clients could
  /// create any number of metric labels.
  private static final String UNKNOWN = "unknown/unknown";

  private final EtcdService service;
  private final Responses responses;
  private final Map<String, Method> grpc = new HashMap<>();
  private final Map<String, Method> gateway = new HashMap<>();

  Methods(EtcdService service, Readiness readiness, Identities identities, Passwords passwords) {
    this.service = service;
    this.responses = new Responses(service);
    addKeys();
    addLeases();
    addLocks(service.elections());
    addElections(service.elections());
    addMaintenance(service.members());
    addHealth(readiness);
    AuthCalls auth = new AuthCalls(service, responses, identities, passwords);
    addLogins(auth);
    addUsers(auth);
    addRoles(auth);
    addUnsupported();
  }

  /// Returns the method with this gRPC path. For an unknown path, returns a stub that fails with
  /// UNIMPLEMENTED.
  Method ofGrpc(String path) {
    Method method = grpc.get(path);
    return method == null ? unimplemented("unknown method " + path) : method;
  }

  /// Returns the method with this JSON gateway path, or null if there is none.
  ///
  /// @param path the part of the URL's path after `/v3/`
  @Nullable Method ofGateway(String path) {
    return gateway.get(path);
  }

  /// Registers a method for both gRPC and the JSON gateway.
  ///
  /// @param paths the gateway's paths for the method, separated by spaces
  private void add(String name, String paths, Method method) {
    Method named = add(name, method);
    for (String path : paths.split(" ", -1)) {
      gateway.put(path, named);
    }
  }

  private Method add(String name, Method method) {
    Method named = method.named(name);
    grpc.put("/" + name, named);
    return named;
  }

  /// Registers a unary method whose caller needs the rights on what its request names.
  private <Q extends Message, A> void add(
      String name,
      String paths,
      Q request,
      UnaryCall.Start<Q, A> start,
      Function<A, Message> response) {
    add(name, paths, UnaryCall.method(request, Need.KEYS, start, response));
  }

  private void addKeys() {
    add(
        "etcdserverpb.KV/Range",
        "kv/range",
        Wire.RangeRequest.getDefaultInstance(),
        (_, in) -> service.range(Requests.range(in)),
        responses::range);
    add(
        "etcdserverpb.KV/Put",
        "kv/put",
        Wire.PutRequest.getDefaultInstance(),
        (_, in) -> service.put(Requests.put(in)),
        responses::put);
    add(
        "etcdserverpb.KV/DeleteRange",
        "kv/deleterange",
        Wire.DeleteRequest.getDefaultInstance(),
        (_, in) -> service.deleteRange(Requests.delete(in)),
        responses::delete);
    add(
        "etcdserverpb.KV/Txn",
        "kv/txn",
        Wire.TxnRequest.getDefaultInstance(),
        (_, in) -> service.txn(Requests.txn(in)),
        responses::txn);
    add(
        "etcdserverpb.KV/Compact",
        "kv/compaction",
        Wire.CompactRequest.getDefaultInstance(),
        (_, in) -> service.compact(in.getRevision()),
        responses::done);
    add(
        "etcdserverpb.Watch/Watch",
        "watch",
        Method.of(
            Method.Kind.BOTH_STREAM,
            Wire.WatchRequest.getDefaultInstance(),
            Need.KEYS,
            call -> WatchCall.open(call, service, responses)));
  }

  /// Revokes a lease. The audit log needs the lease's keys, so they are read first, unless the
  /// [Authorizer] has already read them to check permissions. The revocation proceeds even if that
  /// read fails.
  private CompletableFuture<EtcdResponse.Done> revoke(Call call, long lease) {
    if (call.audit.hasLeaseKeys()) {
      return service.leaseRevoke(lease).copy();
    }
    // Capture the caller's permissions, because the revocation may run on another thread.
    Pass pass = Pass.current();
    return Scheduler.SYSTEM
        .timeout(service.leaseKeys(lease, ReadLevel.FOLLOWER).copy(), LeaseKeys.TIMEOUT)
        .thenAccept(found -> call.later(() -> call.audit.onLeaseKeys(found.keys())))
        .exceptionally(_ -> null)
        .thenCompose(_ -> pass.call(() -> service.leaseRevoke(lease)));
  }

  private void addLeases() {
    add(
        "etcdserverpb.Lease/LeaseGrant",
        "lease/grant",
        Wire.GrantRequest.getDefaultInstance(),
        (_, in) -> service.leaseGrant(in.getID(), in.getTTL()),
        responses::lease);
    add(
        "etcdserverpb.Lease/LeaseRevoke",
        "lease/revoke kv/lease/revoke",
        Wire.Lease.getDefaultInstance(),
        (call, in) -> revoke(call, in.getID()),
        responses::done);
    add(
        "etcdserverpb.Lease/LeaseTimeToLive",
        "lease/timetolive kv/lease/timetolive",
        UnaryCall.method(
            Wire.TimeToLiveRequest.getDefaultInstance(),
            Need.USER,
            (call, in) ->
                AllowedLeases.timeToLive(service, call.identity(), in.getID(), in.getKeys()),
            responses::timeToLive));
    add(
        "etcdserverpb.Lease/LeaseLeases",
        "lease/leases kv/lease/leases",
        UnaryCall.method(
            EMPTY,
            Need.USER,
            (call, _) -> AllowedLeases.list(service, call.identity()),
            responses::leases));
    add(
        "etcdserverpb.Lease/LeaseKeepAlive",
        "lease/keepalive",
        Method.of(
            Method.Kind.BOTH_STREAM,
            Wire.Lease.getDefaultInstance(),
            Need.KEYS,
            call -> new KeepAliveCall(call, service, responses)));
  }

  private void addLocks(EtcdElections elections) {
    add(
        "v3lockpb.Lock/Lock",
        "lock/lock",
        Wire.LockRequest.getDefaultInstance(),
        (_, in) -> elections.lock(in.getName().toByteArray(), in.getLease()),
        responses::locked);
    add(
        "v3lockpb.Lock/Unlock",
        "lock/unlock",
        Wire.UnlockRequest.getDefaultInstance(),
        (_, in) -> elections.unlock(in.getKey().toByteArray()),
        responses::done);
  }

  private void addElections(EtcdElections elections) {
    add(
        "v3electionpb.Election/Campaign",
        "election/campaign",
        Wire.CampaignRequest.getDefaultInstance(),
        (_, in) ->
            elections.campaign(
                in.getName().toByteArray(), in.getLease(), in.getValue().toByteArray()),
        responses::elected);
    add(
        "v3electionpb.Election/Proclaim",
        "election/proclaim",
        Wire.ProclaimRequest.getDefaultInstance(),
        (_, in) ->
            elections.proclaim(
                in.hasLeader() ? Requests.leader(in.getLeader()) : null,
                in.getValue().toByteArray()),
        responses::done);
    add(
        "v3electionpb.Election/Resign",
        "election/resign",
        Wire.ResignRequest.getDefaultInstance(),
        (_, in) -> elections.resign(in.hasLeader() ? Requests.leader(in.getLeader()) : null),
        responses::done);
    add(
        "v3electionpb.Election/Leader",
        "election/leader",
        Wire.LeaderRequest.getDefaultInstance(),
        (_, in) -> elections.leader(in.getName().toByteArray()),
        responses::leader);
    add(
        "v3electionpb.Election/Observe",
        "election/observe",
        Method.of(
            Method.Kind.RESPONSE_STREAM,
            Wire.LeaderRequest.getDefaultInstance(),
            Need.KEYS,
            call -> new ObserveCall(call, elections, responses)));
  }

  private void addMaintenance(EtcdMembers members) {
    add(
        "etcdserverpb.Maintenance/Status",
        "maintenance/status",
        UnaryCall.method(EMPTY, Need.CONNECTION, (_, _) -> members.status(), responses::status));
    add(
        "etcdserverpb.Maintenance/Alarm",
        "maintenance/alarm",
        UnaryCall.method(
            Wire.AlarmRequest.getDefaultInstance(),
            Need.CONNECTION,
            (_, in) -> alarm(in),
            Function.identity()));
    add(
        "etcdserverpb.Maintenance/Snapshot",
        "maintenance/snapshot",
        Method.of(
            Method.Kind.RESPONSE_STREAM,
            EMPTY,
            Need.SNAPSHOT,
            call -> new SnapshotCall(call, service)));
    // Does nothing, because the store reclaims space automatically.
    add(
        "etcdserverpb.Maintenance/Defragment",
        "maintenance/defragment",
        UnaryCall.method(
            EMPTY,
            Need.ROOT,
            (_, _) -> members.status(),
            status -> responses.done(status.revision())));
    add(
        "etcdserverpb.Cluster/MemberList",
        "cluster/member/list",
        UnaryCall.method(EMPTY, Need.CONNECTION, (_, _) -> members.list(), responses::members));
  }

  private void addHealth(Readiness readiness) {
    Wire.HealthRequest request = Wire.HealthRequest.getDefaultInstance();
    Method _ =
        add(
            HealthCall.CHECK,
            UnaryCall.method(
                request,
                Need.NOTHING,
                (_, in) -> HealthCall.check(in, readiness),
                Function.identity()));
    Method _ =
        add(
            "grpc.health.v1.Health/Watch",
            Method.of(
                Method.Kind.RESPONSE_STREAM,
                request,
                Need.CONNECTION,
                call -> new HealthCall(call, readiness)));
  }

  /// The only alarm, NOSPACE, is derived from the store's size, so clients cannot raise or clear
  /// it.
  private CompletableFuture<Message> alarm(Wire.AlarmRequest in) throws EtcdFailed {
    if (in.getAction() != Wire.AlarmRequest.Action.GET) {
      throw Status.refusal(
          Code.UNIMPLEMENTED,
          "dcore: alarms are raised and cleared automatically; delete keys or raise `--memory` to make room");
    }
    boolean includesNoSpace = in.getAlarm() != Wire.Alarm.Type.CORRUPT;
    return service
        .members()
        .alarms()
        .thenApply(alarms -> responses.alarms(alarms, includesNoSpace));
  }

  private void addLogins(AuthCalls auth) {
    add(AUTH + "Authenticate", "auth/authenticate", auth.login());
    add(AUTH + "AuthStatus", "auth/status", auth.read(EMPTY, Need.ROOT, AuthCalls::status));
    add(AUTH + "AuthEnable", "auth/enable", auth.change(EMPTY, _ -> AccountChange.enable()));
    add(AUTH + "AuthDisable", "auth/disable", auth.change(EMPTY, _ -> AccountChange.disable()));
  }

  private void addUsers(AuthCalls auth) {
    add(AUTH + "UserList", "auth/user/list", auth.read(EMPTY, Need.ROOT, AuthCalls::users));
    add(AUTH + "UserGet", "auth/user/get", auth.read(NAME, Need.ROOT_OR_OWN, AuthCalls::user));
    add(
        AUTH + "UserAdd",
        "auth/user/add",
        auth.prepared(Wire.UserAddRequest.getDefaultInstance(), auth::addUser));
    add(
        AUTH + "UserDelete",
        "auth/user/delete",
        auth.change(NAME, in -> AccountChange.deleteUser(in.getName())));
    add(
        AUTH + "UserChangePassword",
        "auth/user/changepw",
        auth.prepared(Wire.ChangePasswordRequest.getDefaultInstance(), auth::changePassword));
    add(
        AUTH + "UserGrantRole",
        "auth/user/grant",
        auth.change(
            Wire.GrantRoleRequest.getDefaultInstance(),
            in -> AccountChange.grantRole(in.getUser(), in.getRole())));
    add(
        AUTH + "UserRevokeRole",
        "auth/user/revoke",
        auth.change(
            Wire.RevokeRoleRequest.getDefaultInstance(),
            in -> AccountChange.revokeRole(in.getName(), in.getRole())));
  }

  private void addRoles(AuthCalls auth) {
    Wire.RoleRequest role = Wire.RoleRequest.getDefaultInstance();
    add(AUTH + "RoleList", "auth/role/list", auth.read(EMPTY, Need.ROOT, AuthCalls::roles));
    add(AUTH + "RoleGet", "auth/role/get", auth.read(role, Need.ROOT_OR_OWN, AuthCalls::role));
    add(
        AUTH + "RoleAdd",
        "auth/role/add",
        auth.change(NAME, in -> AccountChange.addRole(in.getName())));
    add(
        AUTH + "RoleDelete",
        "auth/role/delete",
        auth.change(role, in -> AccountChange.deleteRole(in.getRole())));
    add(
        AUTH + "RoleGrantPermission",
        "auth/role/grant",
        auth.change(Wire.GrantPermissionRequest.getDefaultInstance(), AuthCalls::grantPermission));
    add(
        AUTH + "RoleRevokePermission",
        "auth/role/revoke",
        auth.change(
            Wire.RevokePermissionRequest.getDefaultInstance(),
            in ->
                AccountChange.revokePermission(
                    in.getRole(), in.getKey().toByteArray(), in.getRangeEnd().toByteArray())));
  }

  private void addUnsupported() {
    Method change =
        unimplemented("members cannot be changed through etcd's API; use `dcore voters`");
    for (String verb : List.of("Add", "Remove", "Update", "Promote")) {
      add(
          "etcdserverpb.Cluster/Member" + verb,
          "cluster/member/" + verb.toLowerCase(Locale.ROOT),
          change);
    }
    String maintenance = "etcdserverpb.Maintenance/";
    Method hash = unimplemented("etcd's hashes are not supported; use `dcore doctor`");
    add(maintenance + "Hash", "maintenance/hash", hash);
    add(maintenance + "HashKV", "maintenance/hashkv", hash);
    add(
        maintenance + "MoveLeader",
        "maintenance/transfer-leadership",
        unimplemented("the leader cannot be moved through etcd's API; use `dcore voters`"));
  }

  private static Method unimplemented(String why) {
    return Method.failing(Method.Kind.UNARY, new Status(Code.UNIMPLEMENTED, "dcore: " + why))
        .named(UNKNOWN);
  }
}
