package dev.dcore.adapters.zookeeper;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.coordinators.Recovery;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.ClientCertificate;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.testing.ClosedPort;
import dev.dcore.kernel.testing.Needs;
import dev.dcore.kernel.testing.Ports;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.UnrecoverableKeyException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests against a server that requires client certificates, with keys that belong to a user.
@Tag("real-time")
@Needs("zookeeper")
@Tag("soak")
class ZooKeeperSecurityIT {
  private static Path own;
  private static Path strange;
  private static ZooKeeperProcess server;
  private static String secure;
  @AutoClose private static ClosedPort nobody;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    nobody = new ClosedPort();
    own = certificate(directory.resolve("own"));
    strange = certificate(directory.resolve("strange"));
    Path both = directory.resolve("server.pem");
    Files.writeString(
        both,
        Files.readString(own.resolve("node.pem")) + Files.readString(own.resolve("node-key.pem")));
    writeInSec1(own); // All clients have their key in this older form.
    int port = Ports.free();
    secure = "127.0.0.1:" + port;
    server =
        ZooKeeperProcess.start(
            directory.resolve("server"),
            """
            secureClientPort=%d
            secureClientPortAddress=127.0.0.1
            serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
            ssl.keyStore.location=%s
            ssl.keyStore.type=PEM
            ssl.trustStore.location=%s
            ssl.trustStore.type=PEM
            """
                .formatted(port, both, own.resolve("authority.pem")));
    // Warm up TLS on both ends, so that no test pays for the slow first handshake.
    String _ =
        Recovery.await(
            "a first handshake", () -> trouble(access("secret", own, own)), String::isEmpty);
  }

  private static void writeInSec1(Path directory) throws IOException {
    Path file = directory.resolve("node-key.pem");
    PrivateKey key = ClientCertificate.read(directory.resolve("node.pem"), file).key();
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(key.getEncoded());
    BigInteger secret = ECPrivateKey.getInstance(info.parsePrivateKey()).getKey();
    byte[] sec1 =
        new ECPrivateKey(256, secret, info.getPrivateKeyAlgorithm().getParameters()).getEncoded();
    try (PemWriter out = new PemWriter(Files.newBufferedWriter(file))) {
      out.writeObject(new PemObject("EC PRIVATE KEY", sec1));
    }
  }

  private static void assertRefusedByServer(String reason, KvServers servers) throws Exception {
    String sentence = trouble(servers);
    assertTrue(sentence.contains(reason), sentence);
  }

  /// Tries to connect, and returns the error message, or an empty string on success.
  private static String trouble(KvServers servers) throws InterruptedException {
    try (KvStore _ = new ZooKeeperConnector().connect(servers)) {
      return "";
    } catch (KvStoreFailed e) {
      return e.getMessage();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    server.kill();
  }

  /// Creates a CA, and issues a certificate and key that a client or a server can use.
  private static Path certificate(Path directory) throws IOException {
    Path authority = directory.resolve("authority");
    Authority _ = Authority.create(authority, "test");
    Credentials.issue(authority, new Peer("test", "zookeeper", NodeId.NONE), List.of(), directory);
    return directory;
  }

  /// @param authority the directory with the trusted CA certificate
  /// @param certificate the directory with the client's certificate and key
  private static KvServers access(String password, Path authority, Path certificate) {
    return new KvServers(
        List.of(secure),
        "test",
        "ann",
        password,
        authority.resolve("authority.pem"),
        certificate.resolve("node.pem"),
        certificate.resolve("node-key.pem"));
  }

  @Test
  void eachConnectionGetsTheCurrentCertificateInAnEncryptedFile(@TempDir Path directory)
      throws Exception {
    Path certificate = directory.resolve("node.pem");
    Path key = directory.resolve("node-key.pem");
    KeyStoreFile file = new KeyStoreFile(certificate, key);
    List<Path> written = new ArrayList<>();
    for (Path source : List.of(strange, own)) {
      Files.write(certificate, Files.readAllBytes(source.resolve("node.pem")));
      Files.write(key, Files.readAllBytes(source.resolve("node-key.pem")));
      written.add(file.write());

      KeyStore read =
          KeyStore.getInstance(written.getLast().toFile(), file.password().toCharArray());
      assertEquals(
          ClientCertificate.read(certificate, key).chain().getFirst(),
          read.getCertificate("client"));
      assertThrows(UnrecoverableKeyException.class, () -> read.getKey("client", new char[0]));
    }
    file.delete();
    assertEquals(List.of(), written.stream().filter(Files::exists).toList());
  }

  @Test
  void eachRejectedConnectionReportsItsCause() throws Exception {
    try (KvStore store = new ZooKeeperConnector().connect(access("secret", own, own))) {
      KvOp.Put put = new KvOp.Put(new byte[] {'d', '/', 1}, new byte[] {2});
      assertInstanceOf(KvAnswer.Stored.class, store.execute(put).get());
    }
    List<String> open = List.of(server.server.endpoint());
    assertRefusedByServer(
        "does not belong to the user ann with this password", access("wrong", own, own));
    assertRefusedByServer("belongs to a user: connect as that user", KvServers.of(open, "test"));
    Map<String, KvServers> refused = new LinkedHashMap<>();
    refused.put("answers at " + secure + " with TLS", access("secret", own, strange));
    refused.put("answers at " + secure + " with", access("secret", strange, own));
    refused.put("answers at " + secure + " without TLS", KvServers.of(List.of(secure), "test"));
    refused.put(
        "at " + nobody.endpoint() + " without TLS",
        KvServers.of(List.of(nobody.endpoint()), "test"));
    refused.put(
        "the servers must be given as HOST:PORT", KvServers.of(List.of("127.0.0.1:none"), "test"));

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<String, Future<KvStoreFailed>> failures = new LinkedHashMap<>();
      refused.forEach(
          (reason, servers) ->
              failures.put(
                  reason,
                  threads.submit(
                      () ->
                          assertThrows(
                              KvStoreFailed.class,
                              () -> new ZooKeeperConnector().connect(servers)))));
      for (Map.Entry<String, Future<KvStoreFailed>> failure : failures.entrySet()) {
        String sentence = failure.getValue().get().getMessage();
        assertTrue(sentence.contains(failure.getKey()), sentence);
      }
    }
  }
}
