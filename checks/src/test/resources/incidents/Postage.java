import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Quotes a carrier's rates. After three failures in a row, it spares the carrier for five seconds.
class Postage {
  enum Circuit { CLOSED, OPEN, HALF_OPEN }

  static Circuit circuit = Circuit.CLOSED;
  static int failures;
  static long openedNanos;

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/quote", Postage::quote));
  }

  static String quote(String parcel) throws IOException {
    admit();
    try {
      String rate = Web.get("http://carrier/rate?" + parcel);
      onSuccess();
      return rate;
    } catch (IOException e) {
      onFailure();
      throw e;
    }
  }

  static synchronized void admit() throws IOException {
    if (circuit == Circuit.OPEN && System.nanoTime() - openedNanos > TimeUnit.SECONDS.toNanos(5)) {
      circuit = Circuit.HALF_OPEN;
    } else if (circuit != Circuit.CLOSED) {
      throw new IOException("the circuit is " + circuit);
    }
  }

  static synchronized void onSuccess() {
    circuit = Circuit.CLOSED;
    failures = 0;
  }

  static synchronized void onFailure() {
    if (++failures == 3) {
      circuit = Circuit.OPEN;
      openedNanos = System.nanoTime();
    }
  }
}

/// Stands in for the carrier.
class Carrier {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/rate", parcel -> "rate for " + parcel));
  }
}

class PostageTest {
  @SimulatedTest(seeds = 20)
  void eachParcelGetsAQuote() throws Exception {
    Simulated.heal();
    Simulated.machine("carrier").start(Carrier.class).awaitPort(80);
    Simulated.machine("postage").start(Postage.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int parcel = 1; parcel <= 20; parcel++) {
      String quote = Customer.get("http://postage/quote?" + parcel);
      assert quote.equals("rate for " + parcel) : "parcel " + parcel + " gets " + quote;
      Thread.sleep(1_000);
    }
  }
}
