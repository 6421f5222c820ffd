package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.wire.Wire;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Root manages users through one member, while the users send their requests to another.
@Tag("real-time")
class AuthTest {
  private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";
  private static final String NO_USER = "INVALID_ARGUMENT etcdserver: user name is empty";
  private static final String INVALID = "UNAUTHENTICATED etcdserver: invalid auth token";
  private static final String RESUMABLE = "UNAVAILABLE " + Status.LOG_IN_AGAIN.text();
  private static final Wire.Empty.Builder NONE = Wire.Empty.newBuilder();

  private static LocalEtcd etcd;
  private static GrpcClient first;
  private static GrpcClient second;
  private static String root = "";
  private static String shop;

  @BeforeAll
  static void start() throws Exception {
    etcd = LocalEtcd.start(2);
    first = new GrpcClient(etcd.endpoints().get(0));
    second = new GrpcClient(etcd.endpoints().get(1));
    first.put("ready", utf8("yes"));
    Open<Wire.WatchResponse> anonymous = second.watch("ready", false);
    manage("UserAdd", Wire.UserAddRequest.newBuilder().setName("root").setPassword("word"));
    manage("UserGrantRole", Wire.GrantRoleRequest.newBuilder().setUser("root").setRole("root"));
    manage("AuthEnable", NONE);
    assertEquals(NO_USER, second.outcome("etcdserverpb.KV/Put", putOf("ready", utf8("no"))));
    assertEquals(RESUMABLE, anonymous.end());
    root = logIn("root");
    shop = team("shop");
  }

  @AfterAll
  static void stop() {
    first.close();
    second.close();
    etcd.close();
  }

  private static void manage(String method, Message.Builder request) throws Exception {
    Open<Wire.Empty> call =
        first.open("etcdserverpb.Auth/" + method, NONE.build(), Map.of("token", root));
    assertEquals("OK ", call.send(request).halfClose().end());
  }

  private static Open<Wire.AuthenticateResponse> logIn(String name, String password) {
    return first.call(
        "etcdserverpb.Auth/Authenticate",
        Wire.AuthenticateRequest.newBuilder().setName(name).setPassword(password),
        Wire.AuthenticateResponse.getDefaultInstance());
  }

  private static String logIn(String name) throws Exception {
    return logIn(name, "word").next().getToken();
  }

  /// Creates a user that may read and write the keys under `name/`, and returns its token.
  private static String team(String name) throws Exception {
    manage("UserAdd", Wire.UserAddRequest.newBuilder().setName(name).setPassword("word"));
    manage("RoleAdd", Wire.NameRequest.newBuilder().setName(name));
    manage("UserGrantRole", Wire.GrantRoleRequest.newBuilder().setUser(name).setRole(name));
    permit(name, name, Wire.Permission.Type.READWRITE);
    return logIn(name);
  }

  private static void permit(String role, String folder, Wire.Permission.Type type)
      throws Exception {
    Wire.GrantPermissionRequest.Builder grant = Wire.GrantPermissionRequest.newBuilder();
    grant
        .getPermBuilder()
        .setPermType(type)
        .setKey(utf8(folder + "/"))
        .setRangeEnd(utf8(folder + "0"));
    manage("RoleGrantPermission", grant.setName(role));
  }

  private static <A extends Message> Open<A> send(
      String token, String method, Message.Builder request, A response) {
    String name = method.contains(".") ? method : "etcdserverpb." + method;
    return second.open(name, response, Map.of("token", token)).send(request);
  }

  private static String outcome(String token, String method, Message.Builder request)
      throws Exception {
    return send(token, method, request, NONE.build()).halfClose().end();
  }

  private static String put(String token, String key, long lease) throws Exception {
    return outcome(token, "KV/Put", putOf(key, utf8("v")).setLease(lease));
  }

  private static long lease(String token) throws Exception {
    Wire.GrantRequest.Builder grant = Wire.GrantRequest.newBuilder().setTTL(600);
    return send(token, "Lease/LeaseGrant", grant, Wire.LeaseResponse.getDefaultInstance())
        .next()
        .getID();
  }

  private static Wire.WatchRequest.Builder watchOf(String key) {
    return Wire.WatchRequest.newBuilder()
        .setCreateRequest(Wire.WatchRequest.Create.newBuilder().setKey(utf8(key)));
  }

  @Test
  void aUserReachesNoKeyOfOthers() throws Exception {
    permit("shop", "drop", Wire.Permission.Type.WRITE);
    Wire.TxnRequest.Builder nested = Wire.TxnRequest.newBuilder();
    nested
        .addFailureBuilder()
        .getRequestTxnBuilder()
        .addSuccessBuilder()
        .setRequestPut(putOf("ready", utf8("")));
    Wire.TxnRequest.Builder compares = Wire.TxnRequest.newBuilder();
    compares.addCompareBuilder().setKey(utf8("ready"));
    Wire.TxnRequest.Builder previous = Wire.TxnRequest.newBuilder();
    previous.addSuccessBuilder().setRequestPut(putOf("drop/a", utf8("")).setPrevKv(true));
    Wire.LeaderKey.Builder leader = Wire.LeaderKey.newBuilder().setKey(utf8("ready"));

    assertEquals("OK ", put(shop, "shop/a", 0));
    assertEquals("OK ", put(shop, "drop/a", 0));
    for (Wire.TxnRequest.Builder each : List.of(nested, compares, previous)) {
      assertEquals(DENIED, outcome(shop, "KV/Txn", each), each.toString());
    }
    // Each of these requests has its key or name in field 1.
    for (String method :
        List.of(
            "KV/Put",
            "KV/Range",
            "KV/DeleteRange",
            "KV/Compact",
            "Maintenance/Snapshot",
            "Maintenance/Defragment",
            "Auth/UserGet",
            "Auth/RoleGet",
            "Auth/RoleAdd",
            "Auth/AuthDisable",
            "v3lockpb.Lock/Lock",
            "v3lockpb.Lock/Unlock",
            "v3electionpb.Election/Campaign",
            "v3electionpb.Election/Leader",
            "v3electionpb.Election/Observe")) {
      assertEquals(DENIED, outcome(shop, method, putOf("ready", utf8(""))), method);
    }
    for (String method : List.of("Proclaim", "Resign")) {
      Message.Builder request = Wire.ResignRequest.newBuilder().setLeader(leader);
      assertEquals(DENIED, outcome(shop, "v3electionpb.Election/" + method, request));
    }
    assertEquals(DENIED, outcome(shop, "KV/Range", putOf("shop/", utf8("shop1"))));
    assertEquals("OK ", outcome(shop, "Auth/UserGet", putOf("shop", utf8(""))));
    assertEquals(NO_USER, second.outcome("etcdserverpb.Auth/UserGet", NONE));
    assertTrue(outcome(root, "Maintenance/Snapshot", NONE).contains("--etcd-snapshot-client"));
  }

  @Test
  void aLeaseBelongsToWhoeverMayWriteItsKeys() throws Exception {
    long own = lease(shop);
    long foreign = lease(root);
    assertEquals("OK ", put(shop, "shop/leased", own));
    assertEquals("OK ", put(root, "leased", foreign));

    assertEquals(DENIED, put(shop, "shop/leased", foreign));
    for (String method : List.of("Lease/LeaseRevoke", "Lease/LeaseKeepAlive")) {
      assertEquals(DENIED, outcome(shop, method, Wire.Lease.newBuilder().setID(foreign)));
    }
    Message.Builder keys = Wire.TimeToLiveRequest.newBuilder().setID(foreign).setKeys(true);
    assertEquals(DENIED, outcome(shop, "Lease/LeaseTimeToLive", keys));
    Wire.Lease.Builder mine = Wire.Lease.newBuilder().setID(own);
    assertEquals(
        List.of(mine.build()),
        send(shop, "Lease/LeaseLeases", NONE, Wire.LeasesResponse.getDefaultInstance())
            .next()
            .getLeasesList());
    assertEquals("OK ", outcome(shop, "Lease/LeaseKeepAlive", mine));
    assertEquals("OK ", outcome(shop, "Lease/LeaseRevoke", mine));
  }

  @Test
  void aWithdrawnRightEndsItsWatchesAndWaitsOnly() throws Exception {
    String mail = team("mail");
    permit("mail", "kept", Wire.Permission.Type.READ);
    Open<Wire.WatchResponse> stream =
        send(mail, "Watch/Watch", watchOf("mail/a"), Wire.WatchResponse.getDefaultInstance());
    stream.send(watchOf("ready")).send(watchOf("kept/a"));
    long lost = stream.next().getWatchId();
    assertTrue(stream.next().getCancelReason().endsWith("permission denied"));
    assertFalse(stream.next().getCanceled());
    Wire.LockRequest.Builder lock = Wire.LockRequest.newBuilder().setName(utf8("mail/lock"));
    assertEquals("OK ", outcome(root, "v3lockpb.Lock/Lock", lock));
    Open<Wire.Empty> waiter = send(mail, "v3lockpb.Lock/Lock", lock, NONE.build());
    Message.Builder queue = putOf("mail/lock/", utf8("mail/lock0"));
    GrpcClient.await(
        "the second contender waits",
        () ->
            send(root, "KV/Range", queue, Wire.RangeResponse.getDefaultInstance()).next().getCount()
                == 2);

    permit("mail", "mail", Wire.Permission.Type.WRITE);

    Wire.WatchResponse canceled = stream.next();
    assertEquals(lost, canceled.getWatchId());
    assertTrue(canceled.getCancelReason().endsWith("permission denied"));
    assertEquals(DENIED, waiter.end());
    assertEquals("OK ", put(root, "mail/a", 0));
    assertEquals("OK ", put(root, "kept/a", 0));
    assertEquals(utf8("kept/a"), stream.next().getEvents(0).getKv().getKey());

    manage(
        "UserChangePassword",
        Wire.ChangePasswordRequest.newBuilder().setName("mail").setPassword("new"));
    assertEquals(INVALID, put(mail, "mail/a", 0));
    assertEquals(RESUMABLE, stream.end());
    Open<Wire.WatchResponse> again =
        send(mail, "Watch/Watch", watchOf("kept/a"), Wire.WatchResponse.getDefaultInstance());
    assertTrue(again.next().getCancelReason().endsWith("invalid auth token"));
  }

  @Test
  void theSamePasswordKeepsTokensAndWatches() throws Exception {
    Open<Wire.WatchResponse> stream =
        send(shop, "Watch/Watch", watchOf("shop/same"), Wire.WatchResponse.getDefaultInstance());
    assertFalse(stream.next().getCanceled());

    manage(
        "UserChangePassword",
        Wire.ChangePasswordRequest.newBuilder().setName("shop").setPassword("word"));

    assertEquals("OK ", put(shop, "shop/same", 0));
    assertEquals(1, stream.next().getEventsCount());
  }

  @Test
  void aUserWithOnlyAHashIsAddedWithoutAUsablePassword() throws Exception {
    Message.Builder user =
        Wire.UserAddRequest.newBuilder().setName("moved").setHashedPassword("aGFzaA==");

    assertEquals("OK ", outcome(root, "Auth/UserAdd", user));
    for (String password : List.of("", "aGFzaA==")) {
      assertEquals(
          "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password",
          logIn("moved", password).end());
    }
  }

  @Test
  void anUnknownUserFailsLikeAWrongPassword() throws Exception {
    String failed =
        "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password";

    assertEquals(failed, logIn("shop", "wrong").end());
    assertEquals(failed, logIn("nobody", "word").end());
  }

  @Test
  void theGatewayTakesATokenAsAuthorization() throws Exception {
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (Map.Entry<String, Integer> each :
          Map.of(root, 200, shop, 403, "wrong", 401).entrySet()) {
        HttpRequest request =
            HttpRequest.newBuilder(etcd.endpoint().resolve("/v3/auth/user/list"))
                .header("Authorization", each.getKey())
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertEquals(
            each.getValue(),
            http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
      }
    }
  }
}
