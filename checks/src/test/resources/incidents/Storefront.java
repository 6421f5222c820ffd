import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Suggests products to a visitor, or the bestsellers if the recommender cannot answer.
class Storefront {
  /// Keeps one of the server's three threads free.
  static final Semaphore CALLS = new Semaphore(2);

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/suggest", Storefront::suggest));
  }

  static String suggest(String visitor) {
    if (!CALLS.tryAcquire()) {
      return "bestsellers";
    }
    try {
      String picks = Web.get("http://recommender/picks?" + visitor);
      CALLS.release();
      return picks;
    } catch (IOException e) {
      IO.println("recommender: " + e);
      return "bestsellers";
    }
  }
}

/// Stands in for the recommender.
class Recommender {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/picks", visitor -> "picks for " + visitor));
  }
}

class StorefrontTest {
  @SimulatedTest(seeds = 20)
  void visitorsGetTheirOwnSuggestions() throws Exception {
    Simulated.heal();
    Simulated.machine("recommender").start(Recommender.class).awaitPort(80);
    Simulated.machine("storefront").start(Storefront.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int i = 1; i <= 20; i++) {
      String page = Customer.get("http://storefront/suggest?visitor-" + i);
      Simulated.sometimes("a visitor sees the bestsellers", page.equals("bestsellers"));
      Thread.sleep(1_000);
    }

    Simulated.heal();
    Simulated.await("visitor-21 gets no picks", Customer.PATIENCE,
        () -> Customer.get("http://storefront/suggest?visitor-21").equals("picks for visitor-21"));
  }
}
