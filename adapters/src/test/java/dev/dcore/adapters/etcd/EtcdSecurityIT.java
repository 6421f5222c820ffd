package dev.dcore.adapters.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE_SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.KvStore;
import dev.dcore.io.coordinators.KvStoreFailed;
import dev.dcore.io.internal.coordinators.KvServers;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.io.internal.security.Credentials;
import dev.dcore.io.internal.security.Peer;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.persistence.state.KeyRange;
import dev.dcore.kernel.store.KvAnswer;
import dev.dcore.kernel.store.KvOp;
import dev.dcore.kernel.store.KvWatch;
import dev.dcore.kernel.testing.ClosedPort;
import dev.dcore.kernel.testing.Needs;
import io.etcd.jetcd.api.AuthEnableRequest;
import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.AuthUserGrantRoleRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests against a server that requires a client certificate and a password.
@Tag("real-time")
@Needs("etcd")
@Tag("soak")
class EtcdSecurityIT {
  private static final KvOp.Put PUT = new KvOp.Put(new byte[] {1}, new byte[] {2});

  private static Path own;
  private static Path strange;
  private static EtcdEnsemble server;
  @AutoClose private static ClosedPort nobody;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    nobody = new ClosedPort();
    own = certificate(directory.resolve("own"));
    strange = certificate(directory.resolve("strange"));
    server =
        new EtcdEnsemble(
            directory,
            1,
            endpoints -> access(endpoints, null, null, own, own),
            "--client-cert-auth",
            "--trusted-ca-file=" + own.resolve("authority.pem"),
            "--cert-file=" + own.resolve("node.pem"),
            "--key-file=" + own.resolve("node-key.pem"));
    requirePassword(access(server.endpoints(), null, null, own, own));
  }

  private static void requirePassword(KvServers servers) throws Exception {
    try (EtcdCalls calls = new EtcdCalls(servers, EtcdConnector.tls(servers))) {
      var _ =
          calls.write(
              AuthGrpc.getUserAddMethod(),
              AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
      var _ =
          calls.write(
              AuthGrpc.getUserGrantRoleMethod(),
              AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      var _ = calls.write(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  /// Creates a CA, and issues a certificate and key that a client or a server can use.
  private static Path certificate(Path directory) throws IOException {
    Path authority = directory.resolve("authority");
    Authority _ = Authority.create(authority, "test");
    Credentials.issue(authority, new Peer("test", "etcd", NodeId.NONE), List.of(), directory);
    return directory;
  }

  /// @param authority the directory with the trusted CA certificate
  /// @param certificate the directory with the client's certificate and key
  private static KvServers access(
      List<String> endpoints, String user, String password, Path authority, Path certificate) {
    return new KvServers(
        endpoints,
        "test",
        user,
        password,
        authority.resolve("authority.pem"),
        certificate.resolve("node.pem"),
        certificate.resolve("node-key.pem"));
  }

  @Test
  void aProgramContinuesWithRenewedCertificatesAtAServerThatHasForgottenItsUser(
      @TempDir Path renewed) throws Exception {
    KvServers servers = access(server.endpoints(), "root", "secret", own, own);
    try (KvStore store = new EtcdConnector().connect(servers)) {
      KvStore.Notices notices = store.watch(new KvWatch(KeyRange.ALL, 0)).get();
      // The server keeps auth tokens only in memory.
      server.server(0).kill();
      certificate(renewed);
      for (String file : List.of("authority.pem", "node.pem", "node-key.pem")) {
        Files.write(own.resolve(file), Files.readAllBytes(renewed.resolve(file)));
      }
      server.server(0).start();
      KvAnswer.Stored stored = assertInstanceOf(KvAnswer.Stored.class, putAgain(store));

      // An earlier attempt that got no response may also have been executed.
      long heard = 0;
      while (heard < stored.revision()) {
        heard = notices.next().get(PATIENCE_SECONDS, TimeUnit.SECONDS).getLast().revision();
      }
      assertEquals(stored.revision(), heard);
    }
  }

  /// A client has no token after a failed renewal, for example.
  @Test
  void aProgramWithoutATokenSignsInWhenTheServerWantsOne(@TempDir Path directory) throws Exception {
    EtcdEnsemble plain = new EtcdEnsemble(directory, 1);
    KvServers root = new KvServers(plain.endpoints(), "test", "root", "secret", null, null, null);
    try (KvStore store = new EtcdConnector().connect(root)) {
      requirePassword(KvServers.of(plain.endpoints(), ""));

      assertInstanceOf(KvAnswer.Stored.class, store.execute(PUT).get());
    } finally {
      plain.close();
    }
  }

  /// Retries the put, because the first attempt may use the connection that has just broken.
  private static KvAnswer putAgain(KvStore store) throws Exception {
    while (true) {
      try {
        return store.execute(PUT).get();
      } catch (ExecutionException e) {
        if (!(e.getCause() instanceof KvStoreFailed failed && failed.indeterminate())) {
          throw e;
        }
      }
    }
  }

  @Test
  void eachRejectedConnectionReportsItsCause() throws Exception {
    List<String> at = server.endpoints();
    Map<String, KvServers> refused = new LinkedHashMap<>();
    refused.put("does not accept the user root", access(at, "root", "wrong", own, own));
    refused.put("does not accept the certificate", access(at, "root", "secret", own, strange));
    refused.put("not signed by the authority", access(at, "root", "secret", strange, own));
    refused.put("it may require TLS", KvServers.of(at, "test"));
    refused.put("connection refused", KvServers.of(List.of(nobody.endpoint()), "test"));

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Map<String, Future<KvStoreFailed>> failures = new LinkedHashMap<>();
      refused.forEach(
          (reason, servers) ->
              failures.put(
                  reason,
                  threads.submit(
                      () ->
                          assertThrows(
                              KvStoreFailed.class, () -> new EtcdConnector().connect(servers)))));
      for (Map.Entry<String, Future<KvStoreFailed>> failure : failures.entrySet()) {
        String sentence = failure.getValue().get().getMessage();
        assertTrue(sentence.contains(failure.getKey()), sentence);
      }
    }
  }
}
