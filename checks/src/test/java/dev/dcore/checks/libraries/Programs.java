package dev.dcore.checks.libraries;

import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/// One small program per library. Each runs on three machines under all kinds of faults, and must
/// recover once the faults stop.
enum Programs {
  ZOOKEEPER(Ensemble.class) {
    @Override
    void run() throws InterruptedException {
      Ensemble.underFaults(true);
    }
  },
  JGROUPS(JGroupsPeer.class),
  GRPC(GrpcPeer.class),
  REACTOR(ReactorPeer.class),
  VERTX(VertxPeer.class),
  JETTY_AND_OKHTTP(JettyPeer.class),
  LUCENE(LucenePeer.class);

  static final List<String> PEERS = List.of("p1", "p2", "p3");

  private final Class<?> main;

  Programs(Class<?> main) {
    this.main = main;
  }

  /// Records one successful operation of the calling process.
  @SuppressWarnings("unchecked")
  static void succeeded() {
    Simulated.shared("successes", Map.class).merge(self(), 1, (a, b) -> (int) a + (int) b);
  }

  static String self() {
    return System.getenv("HOSTNAME");
  }

  /// Returns the peer that this machine sends its requests to.
  static String next() {
    return PEERS.get((PEERS.indexOf(self()) + 1) % PEERS.size());
  }

  void run() throws InterruptedException {
    Map<String, Integer> successes = new TreeMap<>();
    Simulated.share("successes", successes);
    Simulated.share("notes", new TreeMap<String, Integer>());
    Simulated.faults(Duration.ofSeconds(9));
    PEERS.forEach(name -> Simulated.machine(name).start(main));
    Thread.sleep(Duration.ofSeconds(10));
    Simulated.heal();
    successes.clear();
    Supplier<Boolean> allWork =
        () -> PEERS.stream().allMatch(it -> successes.getOrDefault(it, 0) > 1);
    for (int second = 0; !allWork.get(); second++) {
      if (second == 180) {
        throw new AssertionError("three minutes after the faults, the successes are " + successes);
      }
      Thread.sleep(1_000);
    }
  }
}
