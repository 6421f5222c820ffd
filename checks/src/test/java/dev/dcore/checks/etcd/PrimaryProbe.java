package dev.dcore.checks.etcd;

import static dev.dcore.kernel.testing.Patience.PATIENCE;

import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Continuously tries to write to each PostgreSQL server in turn, and records which one accepts.
///
/// Every promotion starts a higher timeline, and the writes do not overlap. So if the accepting
/// node changes without an increase in the timeline, there were two primaries.
final class PrimaryProbe implements AutoCloseable {
  /// Leaves CPU time for the servers.
  private static final Duration PAUSE = Duration.ofMillis(50);

  /// Allocates a transaction ID, which fails on a replica, and returns the timeline.
  private static final String WRITE =
      "select substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8) where txid_current() > 0";

  /// A period during which one node is the primary.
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
      // The probe was closed.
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

  /// Waits until a node that matches `wanted` accepts a write, and returns that node.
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
