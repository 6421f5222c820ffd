package dev.dcore.adapters.zookeeper;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.adapters.coordinators.Recovery;
import dev.dcore.io.coordinators.KvServers;
import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.identity.Authority;
import dev.dcore.io.identity.Credentials;
import dev.dcore.io.identity.Peer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.testing.ClosedPort;
import dev.dcore.kernel.testing.Needs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server that wants a certificate of its clients, and keys that have an owner.
@Needs("zookeeper")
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
    int port = ZooKeeperProcess.ports(1).getFirst();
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
    // The first handshake loads TLS at both ends. On a busy machine that outlasts a connect.
    String _ = Recovery.await("a first handshake", ZooKeeperSecurityIT::trouble, String::isEmpty);
  }

  /// Why a client that should get in does not; empty if it does.
  private static String trouble() throws InterruptedException {
    try (KvStore _ = new ZooKeeperConnector().connect(access("secret", own, own))) {
      return "";
    } catch (KvStoreFailed e) {
      return e.getMessage();
    }
  }

  @AfterAll
  static void stop() throws Exception {
    server.kill();
  }

  /// Makes an authority, and the files of a client or server that it knows.
  private static Path certificate(Path directory) throws IOException {
    Path authority = directory.resolve("authority");
    Authority _ = Authority.create(authority, "test");
    Credentials.issue(authority, new Peer("test", "zookeeper", NodeId.NONE), List.of(), directory);
    return directory;
  }

  /// @param authority the directory with the authority that is trusted
  /// @param certificate the directory with the client's own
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
  void eachReasonThatKeepsAProgramOutIsNamed() throws Exception {
    try (KvStore store = new ZooKeeperConnector().connect(access("secret", own, own))) {
      KvOp.Put put = new KvOp.Put(new byte[] {'d', '/', 1}, new byte[] {2});
      assertInstanceOf(KvAnswer.Stored.class, store.execute(put).get());
    }
    List<String> open = List.of(server.server.endpoint());
    Map<String, KvServers> refused = new LinkedHashMap<>();
    refused.put("does not belong to the user ann with this password", access("wrong", own, own));
    refused.put("belongs to a user: connect as that one", KvServers.of(open, "test"));
    refused.put("answers at " + secure + " with TLS", access("secret", own, strange));
    refused.put("answers at " + secure + " with", access("secret", strange, own));
    refused.put("answers at " + secure + " without TLS", KvServers.of(List.of(secure), "test"));
    refused.put(
        "at " + nobody.endpoint() + " without TLS",
        KvServers.of(List.of(nobody.endpoint()), "test"));
    refused.put("these are no servers", KvServers.of(List.of("127.0.0.1:none"), "test"));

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
