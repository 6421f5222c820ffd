package dev.dcore.checks.released;

import static dev.dcore.checks.released.RecordedContents.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.dcore.cli.Dcore;
import dev.dcore.io.internal.security.Authority;
import dev.dcore.node.admin.AdminClient;
import dev.dcore.node.admin.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// What a recording holds of rights by name: a team's token, tokens that were replaced or revoked,
/// and a name whose certificates are revoked.
///
/// @param facts where the tokens are noted
record RecordedRights(Calls calls, JsonObject facts) {
  private static final String REVOKED_NAME = "leaked";

  /// The holder, who may write all names below `HOLDER/`, and read the keys of its age.
  static String team(String age) {
    return "team-" + age;
  }

  String token(String age) throws IOException {
    return facts.text(age + "TeamToken");
  }

  void record(String age) throws IOException {
    String team = team(age);
    facts.put(age + "ReplacedToken", grant(team, "write=all:"));
    facts.put(age + "TeamToken", grant(team, "write=" + team + "/&read=keys:" + age + "/"));
    facts.put(age + "WithdrawnToken", grant("former-" + age, "write=all:"));
    calls.agent("n1").delete("/v1/access", "name", "former-" + age);
  }

  private String grant(String holder, String rights) throws IOException {
    return calls.post("/v1/access?name=" + holder + "&" + rights).text("token");
  }

  /// This also invalidates all earlier join tokens.
  void revokeCertificates() throws IOException {
    calls.post("/v1/certificates/revoke", "certificate", REVOKED_NAME, "unseen", true);
  }

  /// Each team has exactly its rights, until its token is revoked.
  void tokensWork(String agent) throws IOException {
    byte[] value = "of the team".getBytes(UTF_8);
    for (String age : RecordedContents.AGES) {
      AdminClient team = calls.holder(agent, token(age));
      String own = team(age) + "/key";
      team.send("PUT", "/v1/kv", value, "key", own);
      assertEquals("of the team", team.get("/v1/kv", "key", own).text("value"));
      assertEquals(age + "/text", team.get("/v1/kv", "key", age + "/text").text("key"));
      assertRefused(403, () -> team.send("PUT", "/v1/kv", value, "key", age + "/text"));
      assertRefused(403, () -> team.get("/v1/kv", "key", "other"));
      assertRefused(403, () -> team.get("/v1/config", "key", age + "/text"));
      assertRefused(403, () -> team.get("/v1/members"));

      for (String token : List.of("ReplacedToken", "WithdrawnToken")) {
        AdminClient former = calls.holder(agent, facts.text(age + token));
        assertRefused(401, () -> former.get("/v1/kv", "key", own));
      }
      calls.agent(agent).delete("/v1/access", "name", team(age));
      assertRefused(401, () -> team.get("/v1/kv", "key", own));
    }
  }

  /// A new certificate of the recorded authority is accepted, unless it has the revoked name.
  ///
  /// @param etcd the endpoint of etcd's API, with TLS and without authentication
  static void certificatesStayRevoked(URI etcd, Path authority, Path directory) throws Exception {
    RecordedEtcd.succeeded(readAs("honest", etcd, authority, directory));
    RecordedEtcd.assertRefused("revoked", readAs(REVOKED_NAME, etcd, authority, directory));
  }

  /// A new certificate with a former holder's name has no rights, unlike any other.
  static void formerHolderStaysBound(String name, URI etcd, Path authority, Path directory)
      throws Exception {
    RecordedEtcd.succeeded(readAs("honest", etcd, authority, directory));
    RecordedEtcd.assertRefused("permission denied", readAs(name, etcd, authority, directory));
  }

  private static HttpResponse<String> readAs(String name, URI etcd, Path authority, Path directory)
      throws Exception {
    new Dcore(directory)
        .run("certs", "client", name, "--authority=" + authority, "--out=" + name)
        .succeeded();
    try (HttpClient client =
        HttpClient.newBuilder().sslContext(tls(directory.resolve(name))).build()) {
      return new RecordedEtcd(client, etcd).read();
    }
  }

  /// @param client the directory that `certs client` wrote
  private static SSLContext tls(Path client) throws Exception {
    char[] password = {};
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, password);
    store.setCertificateEntry("authority", certificates(client.resolve(Authority.CERTIFICATE))[0]);
    store.setKeyEntry(
        "client",
        LongLivedCertificates.privateKey(client.resolve("client-key.pem")),
        password,
        certificates(client.resolve("client.pem")));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static Certificate[] certificates(Path pem) throws IOException, CertificateException {
    try (InputStream in = Files.newInputStream(pem)) {
      return CertificateFactory.getInstance("X.509")
          .generateCertificates(in)
          .toArray(Certificate[]::new);
    }
  }
}
