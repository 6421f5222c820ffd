package dev.dcore.checks.examples;

import static dev.dcore.checks.examples.SpringExample.call;
import static dev.dcore.kernel.testing.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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
  private static final String TEST = "src/test/java/shop/ShopTest.java";

  @TempDir private static Path scratch;
  private static SpringExample example;

  @BeforeAll
  static void build() throws Exception {
    example = SpringExample.build("shop", "target/shop.jar", scratch);
    example.plant(TEST, "idempotent=true", "idempotent=false");
  }

  @Test
  void theFixedShopPassesInJUnit() throws Exception {
    example.passesInJUnit("2");
  }

  @Test
  void theDoubleChargeIsFound() throws Exception {
    example
        .simulate("target/ShopTest.java", "--runs", "50", "--fail-fast")
        .shows(1, "is charged twice");
  }

  /// The extended version of [#theFixedShopPassesInJUnit].
  @Test
  void theFixedShopPassesMoreSeeds() throws Exception {
    example.simulate(TEST, "--runs", "5").shows(0, "all 5 runs pass");
  }

  /// The extended version of [#theDoubleChargeIsFound].
  @Test
  void theDoubleChargeIsShrunkAndReported() throws Exception {
    example
        .simulate(
            "target/ShopTest.java",
            "--runs",
            "50",
            "--fail-fast",
            "--shrink",
            "--report",
            "run.html")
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
    return example.start(
        port,
        "--shop.bank=http://127.0.0.1:" + bankPort,
        "--spring.datasource.url=jdbc:h2:file:" + scratch.resolve("orders"),
        "--dcore.expect=1",
        "--dcore.bind=127.0.0.1:" + nodePort,
        "--dcore.data-directory=" + scratch.resolve("node"),
        "--dcore.start-timeout=" + PATIENCE.toSeconds() + "s");
  }
}
