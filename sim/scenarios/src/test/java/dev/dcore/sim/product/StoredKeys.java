package dev.dcore.sim.product;

import static dev.dcore.sim.product.FeatureWorkload.check;

import dev.dcore.kernel.errors.DcoreException;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.node.Dcore;
import dev.dcore.node.Node;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks the keys that outlive every leader in a [Year]. Those without a time to live stay. The
/// others expire, but never early.
final class StoredKeys {
  private static final String LASTING = "lasting/";
  private static final String EXPIRING = "expiring/";
  private static final int LASTING_KEYS = 100;
  private static final Duration TTL = Year.DAY.multipliedBy(3);

  private final SortedMap<String, String> lasting = new TreeMap<>();
  private final Map<String, Long> writtenNanos = new TreeMap<>();

  void fill(Node node) throws DcoreException, InterruptedException {
    for (int i = 0; i < LASTING_KEYS; i++) {
      String value = "x".repeat(2 * i);
      node.keyValues().put(LASTING + i, value);
      lasting.put(LASTING + i, value);
    }
  }

  void addExpiring(Node node) throws DcoreException, InterruptedException {
    String key = EXPIRING + writtenNanos.size();
    writtenNanos.put(key, Simulated.nanos());
    Dcore.await(node.keyValues().bytes().put(Bytes.utf8(key), new byte[0], TTL));
  }

  void verify(Node node) throws DcoreException, InterruptedException {
    check(lasting.equals(node.keyValues().list(LASTING)), "the first day's keys have changed");
    Set<String> present = node.keyValues().list(EXPIRING).keySet();
    writtenNanos.forEach(
        (key, nanos) -> {
          Duration late = Duration.ofNanos(Simulated.nanos() - nanos).minus(TTL);
          if (present.contains(key)) {
            check(
                late.compareTo(Year.DAY.multipliedBy(2)) < 0,
                "%s has outlived its TTL by %d s",
                key,
                late.toSeconds());
          } else {
            check(!late.isNegative(), "%s has expired early", key);
          }
        });
  }
}
