import static java.nio.charset.StandardCharsets.UTF_8;

import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Quotes prices with an exchange rate that it refreshes from a bank.
class Prices {
  static volatile String rate = "unknown";

  public static void main(String[] arguments) throws IOException {
    Background.every(Duration.ofSeconds(1), Prices::refresh);
    Web.serve(Map.of("/rate", _ -> rate));
  }

  static void refresh() throws IOException {
    URLConnection bank = URI.create("http://bank/rate").toURL().openConnection();
    bank.setConnectTimeout(2_000);
    try (InputStream body = bank.getInputStream()) {
      rate = new BigDecimal(new String(body.readAllBytes(), UTF_8).strip()).toString();
    }
  }
}

/// Stands in for the bank.
class Bank {
  public static void main(String[] arguments) throws IOException {
    AtomicInteger rate = Simulated.shared("rate", AtomicInteger.class);
    Web.serve(Map.of("/rate", _ -> rate.get()));
  }
}

class PricesTest {
  @SimulatedTest(seeds = 20)
  void theRateFollowsTheBank() throws Exception {
    AtomicInteger rate = new AtomicInteger(100);
    Simulated.share("rate", rate);
    Simulated.heal();
    Simulated.machine("bank").start(Bank.class).awaitPort(80);
    Simulated.machine("prices").start(Prices.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int i = 0; i < 20; i++) {
      rate.incrementAndGet();
      Customer.get("http://prices/rate");
      Thread.sleep(1_000);
    }

    Simulated.heal();
    String latest = "" + rate.incrementAndGet();
    Simulated.await("the rate is out of date", Customer.PATIENCE,
        () -> Customer.get("http://prices/rate").equals(latest));
  }
}
