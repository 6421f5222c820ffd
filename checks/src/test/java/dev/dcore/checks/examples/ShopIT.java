package dev.dcore.checks.examples;

import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.cli.Dcore;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.maven.OutsideProject;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Builds `examples/shop` as a user does, and runs it in the simulator and on real sockets.
@Tag("real-time")
@Tag("soak")
@Tag("soak-only")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ShopIT {
  /// In it a partition delays a charge until the shop has sent it again. The example's page and its
  /// script name this seed too.
  private static final String SEED = "20";

  private static final String TEST = "src/test/java/shop/ShopTest.java";

  /// Most of a run is the loading of Spring's classes.
  private static final String JVM_FLAGS =
      "-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
          + " -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote";

  @TempDir private static Path scratch;
  private static OutsideProject project;

  @BeforeAll
  static void build() throws Exception {
    Path example = OutsideProject.checkout().resolve("examples/shop");
    project = OutsideProject.in(scratch);
    project.write("pom.xml", Files.readString(example.resolve("pom.xml")));
    try (Stream<Path> sources = Files.walk(example.resolve("src"))) {
      for (Path file : sources.filter(Files::isRegularFile).toList()) {
        project.write(example.relativize(file).toString(), Files.readString(file));
      }
    }
    String mended = Files.readString(example.resolve(TEST));
    project.write("target/ShopTest.java", mended.replace("idempotent=true", "idempotent=false"));
    project.maven("package");
  }

  @Test
  void theMendedShopPassesInJUnit() throws Exception {
    String said = project.maven("surefire:test", "-Ddcore.seed=" + SEED);

    assertTrue(said.contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0"), said);
  }

  @Test
  void theDoubleChargeIsFound() throws Exception {
    simulate("target/ShopTest.java", "--seed", SEED).shows(1, "is charged twice");
  }

  /// The long form of [#theMendedShopPassesInJUnit].
  @Test
  void theMendedShopPassesMoreSeeds() throws Exception {
    simulate(TEST, "--runs", "5").shows(0, "all 5 runs pass");
  }

  /// The long form of [#theDoubleChargeIsFound].
  @Test
  void theDoubleChargeIsShrunkAndReported() throws Exception {
    simulate("target/ShopTest.java", "--seed", SEED, "--shrink", "--report", "run.html")
        .shows(1, "is charged twice", "surprises are left", "the shrunk run is in");
  }

  @Test
  void theSameJarServesAnOrderOnRealSockets() throws Exception {
    Set<String> keys = ConcurrentHashMap.newKeySet();
    HttpServer bank =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    bank.createContext(
        "/charges/7",
        call -> {
          keys.add(call.getRequestHeaders().getFirst("Idempotency-Key"));
          call.sendResponseHeaders(204, -1);
          call.close();
        });
    bank.start();
    List<Integer> ports = ThisHost.freePorts(2);
    URI order = URI.create("http://127.0.0.1:" + ports.getFirst() + "/orders/7");
    try (Child shop = startShop(ports.getFirst(), ports.getLast(), bank.getAddress().getPort());
        HttpClient http = HttpClient.newHttpClient()) {
      String invoice =
          Child.await("the order", PATIENCE, List.of(shop), () -> call(http, "POST", order));

      assertEquals(Optional.of(invoice), call(http, "GET", order));
      assertEquals(Set.of("order-7"), keys);
    } finally {
      bank.stop(0);
    }
  }

  private static Child startShop(int port, int nodePort, int bankPort) throws TestbedFailed {
    List<String> command =
        List.of(
            Child.ofJdk("java"),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-jar",
            project.directory().resolve("target/shop.jar").toString(),
            "--server.address=127.0.0.1",
            "--server.port=" + port,
            "--shop.bank=http://127.0.0.1:" + bankPort,
            "--spring.datasource.url=jdbc:h2:file:" + scratch.resolve("orders"),
            "--dcore.bind=127.0.0.1:" + nodePort,
            "--dcore.data-directory=" + scratch.resolve("node"),
            "--dcore.start-timeout=" + PATIENCE.toSeconds() + "s");
    return Child.start("the shop", command, scratch.resolve("shop.log"));
  }

  /// Returns the body of a successful answer.
  private static Optional<String> call(HttpClient http, String method, URI address)
      throws TestbedFailed, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(address).method(method, HttpRequest.BodyPublishers.noBody()).build();
    try {
      HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == 200 ? Optional.of(answer.body()) : Optional.empty();
    } catch (IOException e) {
      throw new TestbedFailed(method + " " + address + " failed: " + e, e);
    }
  }

  private record Verdict(int exitCode, String said) {
    void shows(int expected, String... texts) {
      assertEquals(expected, exitCode, said);
      assertTrue(Stream.of(texts).allMatch(said::contains), said);
    }
  }

  private static Verdict simulate(String file, String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of("sim", "run", file, "--limit", "10m"));
    words.addAll(List.of("--class-path", "target/shop.jar"));
    words.addAll(List.of(options));
    Dcore dcore = new Dcore(project.directory(), Map.of("DCORE_JVM_FLAGS", JVM_FLAGS));
    Dcore.Running running = dcore.start(words.toArray(String[]::new));
    try {
      return new Verdict(running.process().waitFor(), running.said());
    } finally {
      running.process().destroyForcibly();
    }
  }
}
