package dev.dcore.sim.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.node.Coordinators;
import dev.dcore.node.Node;
import dev.dcore.sim.overload.RecoveryChecker;
import dev.dcore.sim.overload.RetryingCallers;
import dev.dcore.sim.overload.Starvation;
import dev.dcore.sim.program.Simulated;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Experiments on whole nodes that are short of CPU. A store has three voters with a quarter of a
/// core each, and every member without a replica holds a lock.
public final class Overloads {
  /// As in the Kubernetes manifest.
  private static final Duration ELECTION = Duration.ofSeconds(2);

  /// What a [RecoveryChecker] has seen.
  public record Recovery(List<String> violations, RecoveryChecker.Counts counts, long locksLost) {}

  /// @param worstShare the successes in the worst five seconds, relative to the capacity
  /// @param indeterminateShare relative to all calls
  record Goodput(
      long capacity,
      double worstShare,
      double indeterminateShare,
      Map<ErrorCode, Long> failures,
      long locksLost) {}

  private final LargeCluster cluster;
  private final List<Node> members;
  private final List<BooleanSupplier> locks = new ArrayList<>();
  private int writes;

  private Overloads(LargeCluster cluster, int count, Duration rest) throws Exception {
    this.cluster = cluster;
    cluster.start(3, node -> node.electionTimeout(ELECTION).expect(3));
    Thread.sleep(Duration.ofSeconds(10));
    cluster.start(count, node -> node.electionTimeout(ELECTION).withoutReplica());
    cluster.awaitMembers();
    members = List.copyOf(cluster.nodes.subList(3, 3 + count));
    for (Node each : members) {
      locks.add(each.locks().lock(each.name()).acquire(Duration.ofMinutes(1))::held);
    }
    Thread.sleep(rest);
    for (Node voter : cluster.nodes.subList(0, 3)) {
      cluster
          .simulation
          .network()
          .cpu()
          .limit(List.of(cluster.process(voter).index()), Starvation.CORES);
    }
  }

  /// Offers a multiple of the capacity through some members, at the library's own timeout.
  static Goodput flood(long seed, int multiple, int members) {
    return LargeCluster.simulate(
        seed, cluster -> new Overloads(cluster, members, ELECTION).flood(multiple));
  }

  private Goodput flood(int multiple) throws Exception {
    long capacity = capacity();
    RetryingCallers callers = callers(Duration.ofSeconds(15), 1);
    long worst = Long.MAX_VALUE;
    for (int i = 0; i < 8; i++) {
      long before = callers.successes();
      callers.offer(multiple * (double) capacity, Duration.ofSeconds(5));
      worst = Math.min(worst, callers.successes() - before);
    }
    callers.offer(0, Duration.ofSeconds(15));
    double indeterminate = callers.failures().getOrDefault(ErrorCode.INDETERMINATE, 0L);
    return new Goodput(
        capacity,
        worst / 5.0 / capacity,
        indeterminate / (40L * multiple * capacity),
        callers.failures(),
        locksLost());
  }

  /// The leader stalls for 3 s, at 60 % of the capacity. Callers wait 2 s, and try three times.
  public static Recovery stall(long seed) {
    return LargeCluster.simulate(seed, cluster -> new Overloads(cluster, 1, ELECTION).stall());
  }

  private Recovery stall() throws Exception {
    double rate = 0.6 * capacity();
    RetryingCallers callers = callers(Duration.ofSeconds(2), 3);
    RecoveryChecker checker = RecoveryChecker.observe(cluster.simulation, callers::successes);
    List<String> violations =
        checker.checkStall(
            List.of(cluster.process(cluster.leader())),
            Duration.ofSeconds(3),
            time -> callers.offer(rate, time));
    return new Recovery(violations, checker.totals(), locksLost());
  }

  /// The leader crashes, once idle connections have been closed.
  public static Recovery failover(long seed, int members) {
    return LargeCluster.simulate(
        seed, cluster -> new Overloads(cluster, members, Duration.ofSeconds(90)).failover());
  }

  private Recovery failover() throws Exception {
    RecoveryChecker checker = RecoveryChecker.observe(cluster.simulation, () -> 0);
    RecoveryChecker.Counts normal = checker.sample(Thread::sleep);
    cluster.crash(cluster.leader());
    Thread.sleep(Duration.ofSeconds(30));
    return new Recovery(
        checker.violations(normal, checker.sample(Thread::sleep)), checker.totals(), locksLost());
  }

  /// Cold members start together on two cores, and copy the data that gossip shares. They must
  /// become as quiet as members that had a core each.
  public static Recovery start(long seed, int members) {
    RecoveryChecker.Counts normal =
        LargeCluster.simulate(
            seed,
            cluster -> {
              cluster.start(members, node -> node.coordinator(Coordinators.gossip()));
              cluster.awaitMembers();
              Thread.sleep(Duration.ofSeconds(30));
              return RecoveryChecker.observe(cluster.simulation, () -> 0).sample(Thread::sleep);
            });
    return LargeCluster.simulate(
        seed,
        cluster -> {
          cluster.simulation.network().cpu().limit(IntStream.range(0, members).boxed().toList(), 2);
          RecoveryChecker checker = RecoveryChecker.observe(cluster.simulation, () -> 0);
          cluster.start(members, node -> node.coordinator(Coordinators.gossip()));
          Thread.sleep(Duration.ofMinutes(2));
          RecoveryChecker.Counts settled = checker.sample(Thread::sleep);
          RecoveryChecker.Counts totals = checker.totals();
          List<String> violations = checker.violations(normal, settled);
          if (violations.isEmpty()) {
            cluster.awaitMembers();
          }
          return new Recovery(violations, totals, 0);
        });
  }

  /// Returns the writes per second of a batch.
  private long capacity() {
    members.forEach(_ -> write().join());
    int count = 6_000;
    long beganNanos = Simulated.nanos();
    Stream.generate(this::write).limit(count).toList().forEach(CompletableFuture::join);
    return count * 1_000_000_000L / (Simulated.nanos() - beganNanos);
  }

  private RetryingCallers callers(Duration timeout, int tries) {
    return new RetryingCallers(
        this::write, timeout, tries, cluster.simulation.choices("callers").choice("jitter"));
  }

  private CompletableFuture<?> write() {
    return members
        .get(++writes % members.size())
        .keyValues()
        .bytes()
        .put(("key-" + writes % 100).getBytes(UTF_8), new byte[100]);
  }

  private long locksLost() {
    return locks.stream().filter(held -> !held.getAsBoolean()).count();
  }
}
