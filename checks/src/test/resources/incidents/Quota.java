import module java.base;
import dev.dcore.sim.junit.SimulatedTest;
import dev.dcore.sim.program.Simulated;

/// Allows each user ten calls in five seconds.
class Quota {
  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/call", Quota::call));
  }

  static String call(String user) throws IOException {
    int count = Integer.parseInt(Web.post("http://counters/increment?" + user));
    if (count == 1) {
      Web.post("http://counters/expire?" + user);
    }
    return count <= 10 ? "allowed" : "throttled";
  }
}

/// Stands in for Redis.
class Counters {
  static final Map<String, Integer> COUNTS = new HashMap<>();
  static final Map<String, Long> EXPIRY_NANOS = new HashMap<>();

  public static void main(String[] arguments) throws IOException {
    Web.serve(Map.of("/increment", Counters::increment, "/expire", Counters::expire));
  }

  static synchronized int increment(String key) {
    if (EXPIRY_NANOS.containsKey(key) && System.nanoTime() - EXPIRY_NANOS.get(key) > 0) {
      EXPIRY_NANOS.remove(key);
      COUNTS.remove(key);
    }
    return COUNTS.merge(key, 1, Integer::sum);
  }

  static synchronized boolean expire(String key) {
    return EXPIRY_NANOS.putIfAbsent(key, System.nanoTime() + TimeUnit.SECONDS.toNanos(5)) == null;
  }
}

class QuotaTest {
  @SimulatedTest(seeds = 20)
  void aModestUserIsServed() throws Exception {
    Simulated.heal();
    Simulated.machine("counters").start(Counters.class).awaitPort(80);
    Simulated.machine("quota").start(Quota.class).awaitPort(80);

    Simulated.faults(Duration.ofSeconds(20));
    for (int i = 0; i < 20; i++) {
      Simulated.await("ann stays throttled", Customer.PATIENCE, () -> {
        Thread.sleep(1_000);
        return Customer.post("http://quota/call?ann").equals("allowed");
      });
    }
  }
}
