package dev.dcore.etcd;

import static dev.dcore.etcd.GrpcClient.putOf;
import static dev.dcore.etcd.GrpcClient.utf8;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.dcore.etcd.EtcdOptions.Security;
import dev.dcore.etcd.GrpcClient.Open;
import dev.dcore.etcd.wire.Wire;
import dev.dcore.io.internal.backup.BackupFormat;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Client;
import dev.dcore.io.internal.security.ClientCertificate;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.io.internal.security.Tls;
import dev.dcore.kernel.internal.protocols.secrets.Secrets;
import dev.dcore.node.Node;
import dev.dcore.node.internal.assembly.MemberNode;
import dev.dcore.node.internal.security.SecurityFeature;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("real-time")
class TlsTest {
  private static final String CLUSTER = "dcore";

  @TempDir static Path directory;
  private static Path authority;
  private static Node node;
  private static EtcdDoor server;

  @BeforeAll
  static void start() throws Exception {
    Path home = directory.resolve("n1");
    Peer member = new Peer(CLUSTER, "n1", Node.identity(home));
    authority = directory.resolve("authority");
    Credentials.makeAuthority(authority, CLUSTER);
    Authority.load(authority).copyTo(home.resolve(Credentials.DIRECTORY));
    Credentials.issue(authority, member, List.of(), home.resolve(Credentials.DIRECTORY));
    node = Node.builder().name("n1").dataDirectory(home).voters(member.id().toString()).start();
    server =
        new EtcdDoor(
            new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
            new Port.Limits(1 << 20, 100, 100, Duration.ofMillis(20)));
    server.serveSecure(node.awaitUp(PATIENCE));
    node.keyValues().put("ready", "yes");
  }

  @AfterAll
  static void stop() {
    server.close();
    node.halt();
  }

  private static ClientCertificate issue(Path by, Client client, Duration valid)
      throws IOException {
    Path files = directory.resolve(client.name());
    client.issue(by, valid, files);
    return ClientCertificate.read(files.resolve(Client.CERTIFICATE), files.resolve(Client.KEY));
  }

  private static ClientCertificate issue(String name) throws IOException {
    return issue(authority, new Client(CLUSTER, name), Authority.VALID);
  }

  private static SslContextBuilder trusting() {
    return GrpcSslContexts.forClient().trustManager(authority.resolve(Client.AUTHORITY).toFile());
  }

  private static GrpcClient connect(ClientCertificate own) throws IOException {
    return connect(showing(own));
  }

  private static GrpcClient connect(SslContextBuilder tls) throws IOException {
    return connect(server, tls);
  }

  /// Writes a key, closes the client and returns the call's status.
  private static String write(GrpcClient client, String key) throws Exception {
    try (client) {
      return client.outcome("etcdserverpb.KV/Put", putOf(key, utf8("written")));
    }
  }

  @Test
  void onlyAValidCertificateOfThisClusterGetsIn() throws Exception {
    Path other = directory.resolve("other");
    Credentials.makeAuthority(other, CLUSTER);
    List<GrpcClient> refused =
        List.of(
            new GrpcClient(server.endpoint()),
            connect(trusting()),
            connect(issue(other, new Client(CLUSTER, "stranger"), Authority.VALID)),
            connect(issue(authority, new Client("another", "neighbour"), Authority.VALID)),
            connect(issue(authority, new Client(CLUSTER, "expired"), Duration.ofHours(-1))));

    for (GrpcClient each : refused) {
      assertNotEquals("OK ", write(each, "guarded"));
    }
    assertEquals(Optional.empty(), node.keyValues().get("guarded"));
    assertEquals("OK ", write(connect(issue("app")), "guarded"));
  }

  @Test
  void theExpiryOfAClientsCertificateIsMonitoredUnlessItIsShortLived() throws Exception {
    for (int days : new int[] {1, 90}) {
      var own = issue(authority, new Client(CLUSTER, "days" + days), Duration.ofDays(days));
      assertEquals("OK ", write(connect(own), "monitored"));
    }
    var expiries = SecurityFeature.of(MemberNode.of(node).features()).credentialExpiries();
    assertEquals(
        List.of("days90"),
        expiries.mostUrgent(Instant.now()).stream()
            .map(each -> each.holder())
            .filter(name -> name.startsWith("days"))
            .toList());
  }

  private static EtcdDoor open(EtcdOptions options) throws IOException {
    return EtcdDoor.open(
        node, new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), options);
  }

  private static GrpcClient connect(EtcdDoor to, SslContextBuilder tls) throws IOException {
    return new GrpcClient(GrpcClient.builder(to.endpoint()).sslContext(tls.build()));
  }

  private static SslContextBuilder showing(ClientCertificate own) {
    return trusting().keyManager(own.key(), own.chain());
  }

  private static SSLContext context(SslContextBuilder tls) throws IOException {
    return ((JdkSslContext) tls.build()).context();
  }

  @Test
  void withoutACertificateOrAPasswordOnlyTheProbesAnswer() throws Exception {
    for (Security security : List.of(Security.SERVER_TLS, Security.PLAINTEXT)) {
      try (EtcdDoor door = open(EtcdOptions.DEFAULT.withSecurity(security));
          GrpcClient grpc =
              security.hasTls() ? connect(door, trusting()) : new GrpcClient(door.endpoint());
          HttpClient http = HttpClient.newBuilder().sslContext(context(trusting())).build()) {
        for (String method :
            List.of("KV/Range", "Watch/Watch", "Cluster/MemberList", "Maintenance/Snapshot")) {
          String outcome = grpc.outcome("etcdserverpb." + method, putOf("ready", utf8("")));
          assertTrue(outcome.startsWith("UNAUTHENTICATED"), method + ": " + outcome);
        }
        assertEquals("OK ", grpc.outcome(HealthCall.CHECK, Wire.Empty.newBuilder()));
        for (String path : List.of("/v3/kv/range", "/v3/maintenance/status", "/metrics")) {
          assertEquals(401, status(http, door, path), path);
        }
        for (String path : List.of("/livez", "/readyz", "/health", "/version")) {
          assertEquals(200, status(http, door, path), path);
        }
      }
    }
  }

  private static int status(HttpClient http, EtcdDoor door, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(door.endpoint().resolve(path))
            .method(path.startsWith("/v3/") ? "POST" : "GET", HttpRequest.BodyPublishers.noBody())
            .build();
    return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  @Test
  void whereCertificatesAreOptionalTheyAreStillChecked() throws Exception {
    ClientCertificate foreign = issue(authority, new Client("another", "guest"), Authority.VALID);
    try (EtcdDoor door = open(EtcdOptions.DEFAULT.withSecurity(Security.SERVER_TLS))) {
      assertEquals("OK ", write(connect(door, showing(issue("optional"))), "optional"));
      String outcome = write(connect(door, showing(foreign)), "optional");
      assertTrue(outcome.contains("for another cluster"), outcome);
    }
  }

  @Test
  void tls12NeedsItsOptionAndIsNeitherWeakNorRenegotiated() throws Exception {
    SslContextBuilder old = showing(issue("old")).protocols("TLSv1.2");
    assertTrue(write(connect(old), "old").startsWith("UNAVAILABLE"));
    try (EtcdDoor door = open(EtcdOptions.DEFAULT.withTls12(true))) {
      assertEquals("OK ", write(connect(door, old), "old"));
      assertNotEquals("OK ", write(connect(door, trusting().protocols("TLSv1.2")), "old"));
      try (SSLSocket weak = tls12(door, old)) {
        weak.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256"});
        assertThrows(IOException.class, weak::startHandshake);
      }
      try (SSLSocket twice = tls12(door, old)) {
        twice.startHandshake();
        assertThrows(
            IOException.class,
            () -> {
              twice.startHandshake();
              twice.getOutputStream().write(JsonEncoding.bytes("GET /version HTTP/1.0\r\n\r\n"));
              new DataInputStream(twice.getInputStream()).readByte();
            });
      }
    }
  }

  private static SSLSocket tls12(EtcdDoor door, SslContextBuilder tls) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            context(tls).getSocketFactory().createSocket("127.0.0.1", door.endpoint().getPort());
    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
    return socket;
  }

  @Test
  void onlyNamedClientsGetASnapshotWhichIsABackupWithAHash() throws Exception {
    String snapshot = "etcdserverpb.Maintenance/Snapshot";
    EtcdOptions options = EtcdOptions.DEFAULT.withSnapshotClients(List.of("nightly"));
    ClientCertificate nightly = issue("nightly");
    try (EtcdDoor door = open(options.withMaxRequestBytes(3 << 20));
        EtcdDoor insecure = open(options.withSecurity(Security.INSECURE));
        GrpcClient named = connect(door, showing(nightly));
        GrpcClient other = connect(door, showing(issue("unnamed")));
        GrpcClient byDefault = connect(nightly);
        GrpcClient local = new GrpcClient(insecure.endpoint())) {
      for (GrpcClient each : List.of(other, byDefault, local)) {
        assertTrue(each.outcome(snapshot, Wire.Empty.newBuilder()).startsWith("PERMISSION_DENIED"));
      }
      named.put("large", ByteString.copyFrom(new byte[2_500_000]));
      Open<Wire.SnapshotResponse> parts =
          named.call(snapshot, Wire.Empty.newBuilder(), Wire.SnapshotResponse.getDefaultInstance());
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      assertEquals("OK ", parts.end());
      for (Wire.SnapshotResponse part : parts.unread()) {
        part.getBlob().writeTo(all);
      }

      byte[] bytes = all.toByteArray();
      int end = bytes.length - 32;
      assertEquals(0, end % 512);
      assertArrayEquals(
          MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(bytes, end)),
          Arrays.copyOfRange(bytes, end, bytes.length));
      Path file = Files.write(directory.resolve("snapshot.db"), bytes);
      assertTrue(end > 2_500_000 && BackupFormat.verify(file).keys() > 1);
      bytes[end] ^= 1;
      assertThrows(IOException.class, () -> BackupFormat.verify(Files.write(file, bytes)));
    }
  }

  @Test
  void aClientCertificateDoesNotGrantMembership() throws Exception {
    Tls members =
        new Tls(Credentials.load(node.credentials().orElseThrow()), Secrets.NONE, CLUSTER);

    // The certificate is rejected even though it has a member's name.
    X509Certificate certificate =
        new Client(CLUSTER, "n1").issue(authority, Authority.VALID, directory.resolve("namesake"));

    assertEquals(
        "the certificate is for a client, not for a member: n1", members.distrust(certificate));
    assertEquals(List.of("1.3.6.1.5.5.7.3.2"), certificate.getExtendedKeyUsage());
  }

  @Test
  void revocationEndsOpenConnectionsAndRefusesNewOnes() throws Exception {
    ClientCertificate own = issue("leaked");
    try (GrpcClient client = connect(own);
        GrpcClient bystander = connect(issue("bystander"))) {
      Open<Wire.WatchResponse> revoked = client.watch("secret", false);
      Open<Wire.WatchResponse> kept = bystander.watch("secret", false);

      node.security().revokeName("leaked");

      assertTrue(revoked.end().startsWith("UNAVAILABLE"), revoked.end());
      String outcome = write(connect(own), "secret");
      assertTrue(outcome.startsWith("UNAUTHENTICATED") && outcome.contains("revoked"), outcome);
      bystander.put("secret", utf8("new"));
      assertEquals(utf8("new"), kept.next().getEvents(0).getKv().getValue());
    }
  }

  @Test
  void aRenewedMemberShowsItsNewCertificateAndKeepsItsClients() throws Exception {
    ClientCertificate own = issue("steady");
    try (GrpcClient client = connect(own)) {
      Open<Wire.WatchResponse> stream = client.watch("renewal", false);
      X509Certificate before = shown(own);

      node.security().renew();

      assertNotEquals(before, shown(own));
      client.put("renewal", utf8("done"));
      assertEquals(utf8("done"), stream.next().getEvents(0).getKv().getValue());
    }
  }

  /// Calls the gateway over HTTP/2, as curl does with TLS, and returns the member's certificate.
  private static X509Certificate shown(ClientCertificate own) throws Exception {
    try (HttpClient http = HttpClient.newBuilder().sslContext(context(showing(own))).build()) {
      HttpResponse<String> response =
          http.send(
              HttpRequest.newBuilder(server.endpoint().resolve("/v3/kv/range"))
                  .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"cmVhZHk=\"}"))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertEquals(HttpClient.Version.HTTP_2, response.version());
      assertTrue(response.body().contains("\"value\":\"eWVz\""), response.body());
      return (X509Certificate) response.sslSession().orElseThrow().getPeerCertificates()[0];
    }
  }
}
