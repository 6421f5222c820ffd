package dev.dcore.sim.program;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.dcore.io.coordinators.Grant;
import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.node.LocalCluster;
import dev.dcore.node.Node;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.LongFunction;

/// One run in which each of three members appends its name to a key, under a lock. The first holder
/// is cut off between its read and its write. It returns the violation: an acknowledged append is
/// lost.
public final class LockedAppends implements LongFunction<List<String>> {
  @Override
  public List<String> apply(long seed) {
    String why = Simulated.attempt(Runs.calm(seed), () -> run(new Random(seed))).why();
    return why.isEmpty() ? List.of() : List.of(why);
  }

  private static void run(Random random) throws Exception {
    try (LocalCluster cluster = LocalCluster.start(3).awaitHealthy()) {
      List<String> acknowledged = new CopyOnWriteArrayList<>();
      int first = 1 + random.nextInt(3);
      FutureTask<Object> others =
          new FutureTask<>(
              () -> {
                append(cluster.node(first % 3 + 1), () -> {}, acknowledged);
                append(cluster.node((first + 1) % 3 + 1), () -> {}, acknowledged);
                cluster.heal();
                return null;
              });
      append(
          cluster.node(first),
          () -> {
            cluster.cutOff(first);
            Thread.startVirtualThread(others);
            Thread.sleep(random.nextInt(4_000, 9_000));
          },
          acknowledged);
      others.get();
      String names = cluster.awaitHealthy().node(first).keyValues().get("names").orElse("");
      assertTrue(acknowledged.size() >= 2, "the majority must make progress");
      acknowledged.forEach(name -> assertTrue(names.contains(name), name + " is lost: " + names));
    }
  }

  private interface Work {
    void run() throws InterruptedException;
  }

  private static void append(Node node, Work meanwhile, List<String> acknowledged)
      throws InterruptedException {
    try (Grant _ = node.locks().lock("names").acquire(Duration.ofMinutes(1))) {
      String names = node.keyValues().get("names").orElse("");
      meanwhile.run();
      node.keyValues().put("names", names + node.name());
      acknowledged.add(node.name());
    } catch (DcoreException _) {
      // The append was not acknowledged.
    }
  }
}
