import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Records each seller's status, which a provider reports as `seller,version,status`.
class Sellers {
  public static void main(String[] arguments) throws IOException {
    Map<String, String[]> table = Simulated.shared("table", Map.class);
    Web.serve(Map.of("/status", seller -> table.get(seller)[2], "/webhook", query -> {
      String[] event = query.split(",");
      table.put(event[0], event);
      return "recorded";
    }));
  }
}

/// Stands in for the provider, which retries a failed webhook after five seconds.
class Verifier {
  public static void main(String[] arguments) {
    Queue<String> events = Simulated.shared("events", Queue.class);
    Map<String, Long> sentNanos = new HashMap<>();
    Background.every(Duration.ofMillis(500), () -> {
      for (String event : events) {
        if (!sentNanos.containsKey(event) || System.nanoTime() - sentNanos.get(event) > TimeUnit.SECONDS.toNanos(5)) {
          sentNanos.put(event, System.nanoTime());
          Web.post("http://sellers/webhook?" + event);
          events.remove(event);
        }
      }
    });
  }
}

class SellersTest {
  @SimulatedTest(seeds = 20)
  void eachSellerIsVerified() throws Exception {
    Queue<String> events = new ConcurrentLinkedQueue<>();
    Simulated.share("events", events);
    Simulated.share("table", new ConcurrentHashMap<String, String[]>());
    Simulated.heal();
    Simulated.machine("sellers").start(Sellers.class).awaitPort(80);
    Simulated.machine("verifier").start(Verifier.class);

    Simulated.faults(Duration.ofSeconds(20));
    for (int seller = 1; seller <= 10; seller++) {
      events.add(seller + ",1,pending");
      Thread.sleep(1_000);
      events.add(seller + ",2,verified");
      Thread.sleep(1_000);
    }

    Simulated.heal();
    Simulated.await("webhooks stay in the queue", Customer.PATIENCE, events::isEmpty);
    for (int seller = 1; seller <= 10; seller++) {
      String status = Customer.get("http://sellers/status?" + seller);
      assert status.equals("verified") : "seller " + seller + " is " + status;
    }
  }
}
