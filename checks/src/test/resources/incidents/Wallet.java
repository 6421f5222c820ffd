import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Sells credit, and charges the customer's card through a payment provider.
class Wallet {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/top-up", Wallet::topUp));
  }

  static String topUp(String purchase) throws IOException {
    String key = UUID.randomUUID().toString();
    return Web.post("http://payments/charge?" + key + "," + purchase);
  }
}

/// Stands in for the provider, which makes one charge for each key.
class Payments {
  public static void main(String[] arguments) throws IOException {
    Map<String, String> charges = Simulated.shared("charges", Map.class);
    Web.serve(Map.of("/charge", query -> {
      String[] keyAndPurchase = query.split(",");
      charges.putIfAbsent(keyAndPurchase[0], keyAndPurchase[1]);
      return "paid";
    }));
  }
}

class WalletTest {
  @SimulatedTest(seeds = 20)
  void eachPurchaseIsChargedOnce() throws Exception {
    Map<String, String> charges = new ConcurrentHashMap<>();
    Simulated.share("charges", charges);
    Simulated.heal();
    Simulated.machine("payments").start(Payments.class).awaitPort(80);
    Simulated.machine("wallet").start(Wallet.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int purchase = 1; purchase <= 20; purchase++) {
      Customer.post("http://wallet/top-up?" + purchase);
      Thread.sleep(1_000);
      int count = Collections.frequency(charges.values(), "" + purchase);
      assert count == 1 : "purchase " + purchase + " has " + count + " charges";
    }
  }
}
