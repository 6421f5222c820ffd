import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Greets users, and announces itself to the gateway in front of it.
class Greeter {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/greet", user -> "hello " + user));
    Executors.newSingleThreadScheduledExecutor()
        .scheduleWithFixedDelay(Greeter::announce, 0, 2, TimeUnit.SECONDS);
  }

  static void announce() {
    try {
      Web.post("http://gateway/announce?" + System.getenv("HOSTNAME"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

/// Forwards requests to a host that has announced itself recently.
class Gateway {
  static final Duration EXPIRY = Duration.ofSeconds(6);
  static final Map<String, Long> SEEN_NANOS = new ConcurrentHashMap<>();

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/announce", Gateway::register, "/greet", Gateway::forward));
  }

  static String register(String host) {
    SEEN_NANOS.put(host, System.nanoTime());
    return "registered";
  }

  static String forward(String user) throws IOException {
    for (var seen : SEEN_NANOS.entrySet()) {
      if (System.nanoTime() - seen.getValue() < EXPIRY.toNanos()) {
        return Web.get("http://" + seen.getKey() + "/greet?" + user);
      }
    }
    throw new IOException("no upstream");
  }
}

class GreeterTest {
  @SimulatedTest(seeds = 20)
  void eachUserIsGreeted() throws Exception {
    Simulated.heal();
    Simulated.machine("gateway").start(Gateway.class).awaitPort(80);
    Simulated.machine("greeter").start(Greeter.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int user = 1; user <= 20; user++) {
      String page = Customer.get("http://gateway/greet?" + user);
      assert page.equals("hello " + user) : "user " + user + " sees " + page;
      Thread.sleep(1_000);
    }
  }
}
