package dev.dcore.bench.coordination;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.kv.KvKind;
import dev.dcore.bench.kv.KvPlace;
import dev.dcore.bench.kv.KvSystem;
import dev.dcore.bench.process.Dcore;
import dev.dcore.io.coordinators.LinearizableStore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Measures an election's failover time by repeatedly killing its leader. Each candidate is a
/// `./dcore elect` process.
final class Failover implements AutoCloseable {
  private static final int KILLS = 7;

  /// The longest acceptable failover time, as a multiple of the duration of the leader's lease.
  private static final double FAILOVER_RATIO_MAX = 1.3;

  private static final double NANOS_PER_SECOND = 1e9;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Dcore dcore;
  private final KvPlace place;
  private final KvSystem servers;

  /// All candidates, in the order they were started. The newest is the current or next leader.
  private final List<Candidate> candidates = new ArrayList<>();

  /// A running `dcore elect` process.
  ///
  /// @param elected a future for the time at which this candidate becomes leader
  private record Candidate(Child process, CompletableFuture<Long> elected) {
    long awaitElected() throws TestbedFailed, InterruptedException {
      try {
        return elected.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        process.requireRunning();
        throw new TestbedFailed(
            "the candidate was not elected within " + TIMEOUT.toSeconds() + " s", e);
      }
    }
  }

  private Failover(Dcore dcore) throws TestbedFailed {
    this.dcore = dcore;
    this.place = new KvPlace(dcore, KvKind.DCORE);
    this.servers = new KvSystem(place);
  }

  static Row row(Dcore dcore) throws InterruptedException {
    Samples ratios;
    try (Failover failover = new Failover(dcore)) {
      failover.servers.start();
      long _ = failover.startCandidate().awaitElected();
      ratios = Samples.times(KILLS, failover::measureFailover);
    } catch (TestbedFailed e) {
      ratios = Samples.failed(e);
    }
    return Row.of(
        Figure.atMost("failover of an election ÷ lease", "ratio", FAILOVER_RATIO_MAX), ratios);
  }

  /// Kills the leader while another candidate waits, and measures the time until that candidate is
  /// elected.
  ///
  /// @return the failover time divided by the lease duration
  private double measureFailover() throws TestbedFailed, InterruptedException {
    Child leader = candidates.getLast().process();
    Candidate next = startCandidate();
    Child.await(
        "a second candidate",
        TIMEOUT,
        List.of(leader, next.process()),
        // Expect three lines: a header and two candidates.
        () ->
            dcore.run(TIMEOUT, elect("--show")).out().lines().count() == 3
                ? Optional.of(true)
                : Optional.empty());
    long killedAtNanos = System.nanoTime();
    leader.close();
    double seconds = (next.awaitElected() - killedAtNanos) / NANOS_PER_SECOND;
    return seconds / LinearizableStore.LEASE.toSeconds();
  }

  private String[] elect(String... options) {
    List<String> arguments = new ArrayList<>(List.of("elect", "bench"));
    arguments.addAll(List.of("--data-dir", place.home().resolve("n1").toString()));
    arguments.addAll(List.of(options));
    return arguments.toArray(String[]::new);
  }

  private Candidate startCandidate() throws TestbedFailed {
    CompletableFuture<Long> elected = new CompletableFuture<>();
    Child process =
        Child.start(
            "a candidate",
            dcore.command(elect()),
            place.home().resolve("elect.out"),
            line -> {
              if (line.startsWith("leads ")) {
                elected.complete(System.nanoTime());
              }
            });
    Candidate candidate = new Candidate(process, elected);
    candidates.add(candidate);
    return candidate;
  }

  @Override
  public void close() {
    candidates.forEach(each -> each.process().close());
    servers.close();
  }
}
