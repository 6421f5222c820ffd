package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.ClientCertificate;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.node.Node;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.agent.Agent;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.audit.AuditFeature;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the etcd port enforces the permissions from `dcore access grant` while etcd's own
/// authentication is disabled.
@Tag("real-time")
class GrantsTest {
  private static final String DENIED = "PERMISSION_DENIED etcdserver: permission denied";

  @TempDir static Path directory;
  private static Path authority;
  private static Path home;
  private static Agent agent;
  private static AdminClient owner;
  private static EtcdDoor door;

  @BeforeAll
  static void start() throws Exception {
    authority = directory.resolve("authority");
    home = directory.resolve("n1");
    Credentials.makeAuthority(authority, "dcore");
    Peer peer = new Peer("dcore", "n1", Node.identity(home));
    Credentials.issue(authority, peer, List.of(), home.resolve(Credentials.DIRECTORY));
    InetSocketAddress any = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
    agent = Agent.start(Node.builder().name("n1").expect(1), home, any, (_, _) -> {});
    owner = AdminClient.of(agent.facts(), home);
    Node node = agent.node().awaitUp(PATIENCE);
    door =
        EtcdDoor.open(node, any, EtcdOptions.DEFAULT.withSecurity(EtcdOptions.Security.SERVER_TLS));
    node.keyValues().put("ready", "yes");
  }

  @AfterAll
  static void stop() throws Exception {
    door.close();
    agent.close();
  }

  /// Grants write access to `name/` and returns the token. Retries, because a new store rejects
  /// such grants until shortly after its first write.
  private static String grant(String name) throws Exception {
    String[] token = {""};
    GrpcClient.await(
        "the grant is accepted",
        () -> {
          try {
            token[0] = owner.post("/v1/access", "name", name, "write", name + "/").exact("token");
            return true;
          } catch (AdminClient.Refused _) {
            return false;
          }
        });
    return token[0];
  }

  private static SslContextBuilder trusting() {
    return GrpcSslContexts.forClient().trustManager(authority.resolve(Client.AUTHORITY).toFile());
  }

  private static GrpcClient connect(SslContextBuilder tls) throws IOException {
    return new GrpcClient(GrpcClient.builder(door.endpoint()).sslContext(tls.build()));
  }

  private static Open<Wire.AuthenticateResponse> logIn(
      GrpcClient client, String name, String password) {
    return client.call(
        "etcdserverpb.Auth/Authenticate",
        Wire.AuthenticateRequest.newBuilder().setName(name).setPassword(password),
        Wire.AuthenticateResponse.getDefaultInstance());
  }

  private static String outcome(GrpcClient client, String token, String method, String name)
      throws Exception {
    Message.Builder request = putOf(name, utf8(""));
    return client
        .open("etcdserverpb." + method, Wire.Empty.getDefaultInstance(), Map.of("token", token))
        .send(request)
        .halfClose()
        .end();
  }

  @Test
  void aTokenIsItsHoldersPasswordAndTheTrailNamesTheHolder() throws Exception {
    String password = grant("shop");
    try (GrpcClient client = connect(trusting())) {
      assertTrue(logIn(client, "other", password).end().contains("authentication failed"));
      String token = logIn(client, "shop", password + "\n").next().getToken();

      assertEquals("OK ", outcome(client, token, "KV/Put", "shop/a"));
      for (String method : List.of("KV/Range", "Auth/RoleAdd", "Maintenance/Snapshot")) {
        assertEquals(DENIED, outcome(client, token, method, "ready"), method);
      }
      owner.delete("/v1/access", "name", "shop");
      assertEquals(
          "UNAUTHENTICATED etcdserver: invalid auth token",
          outcome(client, token, "KV/Put", "shop/b"));
    }
    GrpcClient.await(
        "the trail has the change and the refusal",
        () ->
            hasLine("\"shop\"", "Put", "shop/a", "OK")
                && hasLine("\"shop\"", "Range", "ready", "PERMISSION_DENIED"));
    assertFalse(hasLine(password));
  }

  @Test
  void theTrailNamesTheKeysOfARevokedLease() throws Exception {
    try (GrpcClient client = connectAs("cleaner")) {
      Message.Builder lease = Wire.GrantRequest.newBuilder().setID(77).setTTL(600);
      assertEquals("OK ", client.outcome("etcdserverpb.Lease/LeaseGrant", lease));
      assertEquals(
          "OK ", client.outcome("etcdserverpb.KV/Put", putOf("held", utf8("")).setLease(77)));
      assertEquals(
          "OK ",
          client.outcome("etcdserverpb.Lease/LeaseRevoke", Wire.Lease.newBuilder().setID(77)));
    }

    assertTrue(hasLine("Put", "held", "lease=77"));
    assertTrue(hasLine("cleaner", "LeaseRevoke", "[\"77\",\"held\"]"));
  }

  @Test
  void theTrailNamesTheKeysOfALeaseThatATeamRevokes() throws Exception {
    var _ = grant("farm");
    try (GrpcClient client = connectAs("farm")) {
      Message.Builder asked = Wire.GrantRequest.newBuilder().setID(78).setTTL(600);
      assertEquals("OK ", client.outcome("etcdserverpb.Lease/LeaseGrant", asked));
      assertEquals(DENIED, client.outcome("etcdserverpb.KV/Put", putOf("other", utf8(""))));
      assertEquals(
          "OK ", client.outcome("etcdserverpb.KV/Put", putOf("farm/a", utf8("")).setLease(78)));
      assertEquals(
          "OK ",
          client.outcome("etcdserverpb.Lease/LeaseRevoke", Wire.Lease.newBuilder().setID(78)));
    }

    GrpcClient.await("the trail has the keys", () -> hasLine("LeaseRevoke", "[\"78\",\"farm/a\"]"));
  }

  private static boolean hasLine(String... parts) throws IOException {
    AuditFeature.logOf(MemberNode.of(agent.node()).features()).flush();
    return Files.readAllLines(home.resolve("audit.log")).stream()
        .anyMatch(line -> List.of(parts).stream().allMatch(line::contains));
  }

  private static GrpcClient connectAs(String name) throws Exception {
    Path files = directory.resolve(name);
    new Client("dcore", name).issue(authority, Authority.VALID, files);
    ClientCertificate own =
        ClientCertificate.read(files.resolve(Client.CERTIFICATE), files.resolve(Client.KEY));
    return connect(trusting().keyManager(own.key(), own.chain()));
  }

  @Test
  void aFailedLoginDoesNotShowWhetherTheNameHasHadRights() throws Exception {
    String revoked = grant("billing");
    owner.delete("/v1/access", "name", "billing");
    try (GrpcClient client = connectAs("visitor")) {
      for (String name : List.of("billing", "nobody")) {
        assertEquals(
            "FAILED_PRECONDITION etcdserver: authentication is not enabled",
            logIn(client, name, "word").end());
        assertEquals(
            "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password",
            logIn(client, name, revoked).end());
      }
    }
  }

  @Test
  void aRoleBindsACertificateToo() throws Exception {
    try (GrpcClient client = connectAs("grafana")) {
      assertEquals("OK ", outcome(client, "", "KV/Put", "a"));

      owner.post("/v1/access", "name", "grafana", "role", "read");
      assertEquals("OK ", outcome(client, "", "KV/Range", "a"));
      assertEquals(DENIED, outcome(client, "", "KV/Put", "a"));
      assertEquals(DENIED, outcome(client, "", "Maintenance/Snapshot", "a"));

      owner.delete("/v1/access", "name", "grafana");
      assertEquals(DENIED, outcome(client, "", "KV/Range", "a"));
    }
  }

  @Test
  void aGrantBindsTheOpenConnectionOfACertificateWithItsName() throws Exception {
    try (GrpcClient client = connectAs("mail")) {
      assertEquals("OK ", outcome(client, "", "KV/Range", "ready"));

      grant("mail");
      assertEquals(DENIED, outcome(client, "", "KV/Range", "ready"));
      assertEquals("OK ", outcome(client, "", "KV/Put", "mail/a"));

      owner.delete("/v1/access", "name", "mail");
      assertEquals(DENIED, outcome(client, "", "KV/Put", "mail/a"));
      assertEquals(DENIED, outcome(client, "", "KV/Range", "ready"));
    }
  }
}
