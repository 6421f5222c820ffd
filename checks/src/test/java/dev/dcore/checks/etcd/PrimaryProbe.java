package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Tries to write to each PostgreSQL in turn, without end, and records which one accepts.
///
/// Every promotion begins a higher timeline, and the writes do not overlap. So there were two
/// primaries if a write is accepted by another node than the last one, and not on a higher
/// timeline.
final class PrimaryProbe implements AutoCloseable {
  /// Leaves the processors to the servers.
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// Takes a transaction id, which a replica refuses, and gives the timeline.
  private static final String WRITE =
      "select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) where txid_current() > 0";

  /// The time of one primary.
  record Term(String node, long timeline) {}

  private final List<PatroniNode> nodes;
  private final List<Term> terms = new ArrayList<>();
  private final Thread thread = Thread.ofPlatform().daemon().name("probe").unstarted(this::run);
  private long writes;

  PrimaryProbe(List<PatroniNode> nodes) {
    this.nodes = nodes;
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        for (PatroniNode node : nodes) {
          node.query(WRITE)
              .ifPresent(hex -> onWrite(new Term(node.name(), Long.parseLong(hex, 16))));
        }
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException _) {
      // Closed.
    }
  }

  private synchronized void onWrite(Term term) {
    writes++;
    if (terms.isEmpty() || !terms.getLast().equals(term)) {
      terms.add(term);
    }
  }

  synchronized long writes() {
    return writes;
  }

  /// @throws AssertionError if there were two primaries
  synchronized List<Term> terms() {
    for (int i = 1; i < terms.size(); i++) {
      if (terms.get(i).timeline <= terms.get(i - 1).timeline) {
        throw new AssertionError("two primaries accepted writes: " + terms.subList(0, i + 1));
      }
    }
    return List.copyOf(terms);
  }

  /// Waits until such a node accepts a write, and returns it.
  PatroniNode awaitPrimary(Predicate<PatroniNode> wanted)
      throws TestbedFailed, InterruptedException {
    long before = writes();
    return Child.await(
        "a write to the expected primary",
        PATIENCE,
        List.of(),
        () -> writes() > before ? primary().filter(wanted) : Optional.empty());
  }

  private Optional<PatroniNode> primary() {
    String name = terms().getLast().node;
    return nodes.stream().filter(node -> node.name().equals(name)).findFirst();
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
