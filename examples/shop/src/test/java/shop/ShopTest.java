package shop;

import com.sun.net.httpserver.HttpServer;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

/// Places orders with three shops while faults are injected into the shops and their bank.
class ShopTest {
  private static final List<String> SHOPS = List.of("shop1", "shop2", "shop3");
  private static final int ORDERS = 20;

  @SimulatedTest(seeds = 10)
  void noOrderIsChargedTwiceOrLost() throws Exception {
    Map<String, String> charges = new TreeMap<>(); // The order of each idempotency key.
    Simulated.share(
        "ledger", (BiConsumer<String, String>) (key, order) -> book(charges, key, order));
    Simulated.heal(); // No faults until all have started.
    Simulated.machine("bank").start(Bank.class);
    for (String shop : SHOPS) {
      Simulated.machine(shop)
          .startJar(
              "target/shop.jar",
              "--dcore.seeds=shop1:7000,shop2:7000,shop3:7000",
              "--dcore.voters=shop1,shop2,shop3",
              "--dcore.insecure=true",
              "--shop.idempotent=true");
    }
    for (String shop : SHOPS) {
      Simulated.machine(shop).awaitPort(8080);
    }

    Simulated.faults(Duration.ofSeconds(4));
    HttpClient http = HttpClient.newHttpClient();
    Map<Integer, String> confirmed = new ConcurrentSkipListMap<>(); // The shop of each order.
    try (ExecutorService customers = Executors.newCachedThreadPool()) {
      for (int i = 1; i <= ORDERS; i++) {
        int order = i;
        String shop = SHOPS.get(order % SHOPS.size());
        customers.execute(
            () -> {
              if (call(http, "POST", shop, order) == 200) {
                confirmed.put(order, shop);
              }
            });
        Thread.sleep(200);
      }
    }

    Simulated.heal();
    for (var each : confirmed.entrySet()) {
      int order = each.getKey();
      assert charges.containsValue("" + order) : "order " + order + " was not charged";
      int status = awaitAnswer(http, each.getValue(), order);
      assert status == 200 : "order " + order + " is lost: its shop answers " + status;
    }
  }

  /// Looks up an order, retrying while the shop may still be starting.
  private static int awaitAnswer(HttpClient http, String shop, int order)
      throws InterruptedException {
    int status = call(http, "GET", shop, order);
    for (int retry = 0; retry < 60 && status != 200 && status != 404; retry++) {
      Thread.sleep(1_000);
      status = call(http, "GET", shop, order);
    }
    return status;
  }

  private static void book(Map<String, String> charges, String key, String order) {
    assert charges.containsKey(key) || !charges.containsValue(order)
        : "order " + order + " is charged twice";
    charges.put(key, order);
  }

  /// Returns the HTTP status, or 0 if there is no response.
  private static int call(HttpClient http, String method, String shop, int order) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + shop + ":8080/orders/" + order))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .timeout(Duration.ofSeconds(10))
            .build();
    try {
      return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    } catch (IOException e) {
      return 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 0;
    }
  }

  /// The bank is subject to faults too, but its ledger survives them because the test owns it.
  static class Bank {
    private static final Duration LATENCY = Duration.ofMillis(400);

    @SuppressWarnings("unchecked")
    public static void main(String[] arguments) throws IOException {
      BiConsumer<String, String> ledger = Simulated.shared("ledger", BiConsumer.class);
      HttpServer server = HttpServer.create(new InetSocketAddress(9000), 0);
      server.createContext(
          "/charges/",
          call -> {
            String order = call.getRequestURI().getPath().substring("/charges/".length());
            ledger.accept(call.getRequestHeaders().getFirst("Idempotency-Key"), order);
            LockSupport.parkNanos(LATENCY.toNanos());
            call.sendResponseHeaders(204, -1);
            call.close();
          });
      server.setExecutor(Executors.newCachedThreadPool());
      server.start();
    }
  }
}
