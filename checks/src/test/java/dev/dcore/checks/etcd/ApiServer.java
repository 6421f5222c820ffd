package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import com.fasterxml.jackson.jr.ob.JSON;
import dev.dcore.kernel.testing.Programs;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// A real kube-apiserver on loopback, and a client of its HTTP API. Thread-safe.
public final class ApiServer implements AutoCloseable {
  /// A resource served from the server's cache, which is fed by a single watch on the store.
  static final String CACHED = "configmaps";

  /// A resource without a cache, so that every watch and every page of a list reaches the store.
  static final String UNCACHED = "secrets";

  /// Shorter than the default of five minutes, so that compactions happen between the kills.
  private static final String COMPACTION_INTERVAL = "1m";

  record Response(int status, String body) {
    Map<String, Object> json() throws IOException {
      return JSON.std.mapFrom(body);
    }
  }

  private final String token = UUID.randomUUID().toString();
  private final int port;
  private final Path certificates;
  private final Child process;
  private final HttpClient http;

  /// Starts the server and waits until it is ready.
  ///
  /// @param endpoints the store's endpoints, as `HOST:PORT`
  public ApiServer(Path directory, List<String> endpoints) throws Exception {
    this.port = ThisHost.freePorts(1).getFirst();
    this.process =
        Child.start(
            "kube-apiserver", command(directory, endpoints), directory.resolve("apiserver.out"));
    this.certificates = directory.resolve("certificates/apiserver.crt");
    this.http = Child.await("the start", PATIENCE, List.of(process), () -> client(certificates));
    Child.await("readiness", PATIENCE, List.of(process), () -> found("/readyz"));
    Child.await(
        "a namespace", PATIENCE, List.of(process), () -> found("/api/v1/namespaces/default"));
  }

  private List<String> command(Path directory, List<String> endpoints) throws Exception {
    Path tokens =
        Files.writeString(directory.resolve("tokens.csv"), token + ",test,1,system:masters\n");
    byte[] key = KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
    String pem =
        "-----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key));
    Path keyFile = Files.writeString(directory.resolve("accounts.key"), pem);
    return List.of(
        Programs.path("kube-apiserver").toString(),
        "--etcd-servers=http://" + String.join(",http://", endpoints),
        "--etcd-compaction-interval=" + COMPACTION_INTERVAL,
        "--watch-cache-sizes=" + UNCACHED + "#0",
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1",
        "--secure-port=" + port,
        "--endpoint-reconciler-type=none",
        "--cert-dir=" + directory.resolve("certificates"),
        "--token-auth-file=" + tokens,
        "--service-account-issuer=https://127.0.0.1",
        "--service-account-key-file=" + keyFile,
        "--service-account-signing-key-file=" + keyFile);
  }

  /// A client that trusts the server's certificates, or empty if they have not been written yet.
  private static Optional<HttpClient> client(Path certificates) {
    try (InputStream file = Files.newInputStream(certificates)) {
      KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
      trusted.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(file)) {
        trusted.setCertificateEntry("certificate " + trusted.size(), each);
      }
      if (trusted.size() == 0) {
        return Optional.empty();
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted);
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, trust.getTrustManagers(), null);
      return Optional.of(
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls).build());
    } catch (IOException | GeneralSecurityException _) {
      return Optional.empty();
    }
  }

  private Optional<Response> found(String path) throws TestbedFailed, InterruptedException {
    try {
      return Optional.of(send("GET", path, "")).filter(response -> response.status == 200);
    } catch (IOException e) {
      throw new TestbedFailed(e.toString(), e);
    }
  }

  /// Writes the configuration with which `kubectl` and the controllers reach this server.
  public Path writeKubeconfig(Path file) throws IOException {
    return Files.writeString(
        file,
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test}}]
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
        users: [{name: test, user: {token: "%s"}}]
        """
            .formatted(port, certificates, token));
  }

  static String collection(String resource) {
    return "/api/v1/namespaces/default/" + resource;
  }

  Response send(String method, String path, String json) throws IOException, InterruptedException {
    HttpRequest request = request(path).method(method, BodyPublishers.ofString(json)).build();
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }

  /// Creates an object with strict validation.
  ///
  /// @return the server's error or warnings, or an empty string if there are none
  public String objections(String collection, String yaml)
      throws IOException, InterruptedException {
    HttpRequest request =
        request(collection + "?fieldValidation=Strict")
            .setHeader("Content-Type", "application/yaml")
            .POST(BodyPublishers.ofString(yaml))
            .build();
    HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
    return response.statusCode() == 201
        ? String.join("\n", response.headers().allValues("Warning"))
        : response.statusCode() + " " + response.body();
  }

  /// Retries until the server has the object.
  Response get(String path) throws TestbedFailed, InterruptedException {
    return Child.await("GET " + path, PATIENCE, List.of(process), () -> found(path));
  }

  /// The lines of a streaming response, such as a watch.
  Stream<String> lines(String path) throws IOException, InterruptedException {
    return http.send(request(path).build(), BodyHandlers.ofLines()).body();
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + path))
        .header("Authorization", "Bearer " + token)
        .header("Content-Type", "application/json")
        .timeout(PATIENCE);
  }

  /// How many times this resource's cache was filled by a list: once, unless its watch failed.
  int cacheFills(String resource) throws TestbedFailed, InterruptedException {
    return get("/metrics")
        .body
        .lines()
        .filter(line -> line.startsWith("apiserver_watch_cache_initializations_total{"))
        .filter(line -> line.contains("resource=\"" + resource + "\""))
        .mapToInt(line -> Integer.parseInt(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  @Override
  public void close() {
    http.shutdownNow();
    process.close();
  }
}
