package dev.dcore.bench.crdt;

import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.testbed.cluster.ThisHost;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Manages the processes and files of one cluster in the CRDT benchmark. Not thread-safe.
final class Members implements AutoCloseable {
  /// The initial cluster size. Three is the smallest for which a majority is neither one member nor
  /// all members.
  static final int INITIAL_SIZE = 3;

  /// The pause between checksum polls. A checksum reads all data, so polling faster would delay
  /// convergence.
  private static final Duration CHECKSUM_POLL_INTERVAL = Duration.ofMillis(500);

  private final Dcore dcore;
  private final Contender contender;
  private final List<ReplicaProcess> processes = new ArrayList<>();

  Members(Dcore dcore, Contender contender) {
    this.dcore = dcore.in(dcore.scratch().resolve(contender.name()));
    this.contender = contender;
  }

  /// Creates the cluster: starts the initial members, and waits until they all see each other.
  ///
  /// @param synced whether members must make a write durable before they acknowledge it; see
  ///   [Contender#start]
  void bootstrap(boolean synced) throws TestbedFailed, InterruptedException {
    for (int i = 0; i < INITIAL_SIZE; i++) {
      var _ = add(synced);
    }
    for (ReplicaProcess each : processes) {
      var _ = each.join(first(), 0);
    }
    for (ReplicaProcess each : processes) {
      await(
          "a cluster of " + INITIAL_SIZE,
          () -> Optional.of(each.members()).filter(n -> n == INITIAL_SIZE));
    }
  }

  /// Starts a process that has not joined yet.
  ReplicaProcess add(boolean synced) throws TestbedFailed {
    processes.add(start(processes.size(), ThisHost.freePorts(1).getFirst(), synced));
    return processes.getLast();
  }

  /// Starts the last member again, with its data and its port. It must have been killed.
  ReplicaProcess restartLast() throws TestbedFailed {
    int last = processes.size() - 1;
    processes.set(last, start(last, processes.getLast().port(), true));
    return processes.getLast();
  }

  private ReplicaProcess start(int index, int port, boolean synced) throws TestbedFailed {
    return ReplicaProcess.start(dcore, contender, "n" + (index + 1), port, synced);
  }

  /// Returns the first member, which performs the writes.
  ReplicaProcess first() {
    return processes.getFirst();
  }

  List<ReplicaProcess> all() {
    return List.copyOf(processes);
  }

  /// Writes this many keys, and waits until all members have them.
  ///
  /// @return the total time in seconds
  double fill(int entries) throws TestbedFailed, InterruptedException {
    double seconds = first().fill(0, entries);
    for (ReplicaProcess each : processes) {
      seconds += each.await(entries);
    }
    return seconds;
  }

  /// Waits until all members hold the same data as the member that writes.
  void awaitConvergence(int entries) throws TestbedFailed, InterruptedException {
    String expected = first().checksum(entries);
    for (ReplicaProcess each : processes.subList(1, processes.size())) {
      await(
          "convergence of all members",
          () -> {
            if (each.checksum(entries).equals(expected)) {
              return Optional.of(true);
            }
            Thread.sleep(CHECKSUM_POLL_INTERVAL);
            return Optional.empty();
          });
    }
  }

  private <T> void await(String what, Child.Question<T> question)
      throws TestbedFailed, InterruptedException {
    List<Child> running = processes.stream().map(ReplicaProcess::child).toList();
    var _ = Child.await(what, ReplicaProcess.TIMEOUT, running, question);
  }

  @Override
  public void close() {
    processes.forEach(ReplicaProcess::close);
    if (!processes.isEmpty()) {
      new Scratch(dcore.scratch()).close();
    }
  }
}
