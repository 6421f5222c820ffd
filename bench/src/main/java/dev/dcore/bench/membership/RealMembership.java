package dev.dcore.bench.membership;

import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.cluster.Agent;
import dev.dcore.testbed.cluster.Board;
import dev.dcore.testbed.cluster.DcoreCluster;
import dev.dcore.testbed.cluster.Namespace;
import dev.dcore.testbed.cluster.RealCluster;
import dev.dcore.testbed.cluster.Seen;
import dev.dcore.testbed.cluster.SerfCluster;
import dev.dcore.testbed.cluster.Traffic;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.Machine;
import dev.dcore.testbed.process.TestbedFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares clusters of our real agents with Serf's. Each cluster has its own network namespace, so
/// that only its traffic is counted. A "full run" takes one cluster through all measurements:
/// idling, and losing members.
public final class RealMembership {
  /// The parameters of a measurement.
  ///
  /// @param joins how many extra clusters of each system are started only to measure the join time
  /// @param losses how many members are killed, one at a time. The same number are then frozen
  /// @param idle how long to measure the idle cluster, after it has settled for twice this time
  private record Plan(int nodes, int joins, int losses, Duration idle) {}

  /// The quantities that a full run measures.
  private enum Aspect {
    KILLED("real, a killed one is seen dead by all", "s"),
    FROZEN("real, a frozen one is seen dead by all", "s"),
    PROCESSOR("real, idle processor", "CPU s/node/min"),
    BYTES("real, idle bytes sent", "KB/s/node"),
    MEMORY("real, memory", "MiB/node");

    private final String title;
    private final String unit;

    Aspect(String title, String unit) {
      this.title = title;
      this.unit = unit;
    }
  }

  private static final Duration LIMIT = Duration.ofSeconds(90);

  /// The index of the member to kill or freeze. The seed, at index 0, stays alive.
  private static final int VICTIM_INDEX = 3;

  private final Dcore dcore;
  private final Consumer<String> progress;
  private final AtomicInteger clusters = new AtomicInteger();

  private RealMembership(Dcore dcore, Consumer<String> progress) {
    this.dcore = dcore;
    this.progress = progress;
  }

  /// Measures the figures that the documentation publishes. It compares 16 of our agents with 16
  /// Serf agents, and returns separate rows for each system.
  public static List<Row> published(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    Duration idle = extent.time(Duration.ofMinutes(1));
    Plan plan = new Plan(extent.nodes(16), extent.rounds(5), extent.rounds(3), idle);
    return new RealMembership(dcore, progress).measureBothSystems(plan);
  }

  /// Measures both systems. Cluster formation is timed for one system at a time. The two full runs
  /// then run concurrently, because they spend most of their time waiting.
  private List<Row> measureBothSystems(Plan plan) throws InterruptedException {
    Formation serfFormation = new Formation();
    Formation ourFormation = new Formation();
    for (int i = 0; i < plan.joins; i++) {
      timeFormation("serf", plan, serfFormation);
      timeFormation("ours", plan, ourFormation);
    }
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      Future<Map<Aspect, Samples>> serf = thread.submit(() -> fullRun("serf", plan));
      try {
        List<Row> rows = new ArrayList<>();
        Map<Aspect, Samples> ours = fullRun("ours", plan);
        rows.addAll(systemRows("ours", null, ourFormation, ours));
        rows.addAll(systemRows("Serf", serfVersion(), serfFormation, serf.get()));
        return rows;
      } catch (ExecutionException e) {
        throw new IllegalStateException("Serf could not be measured: " + e.getCause(), e);
      } finally {
        serf.cancel(true);
      }
    }
  }

  private void timeFormation(String system, Plan plan, Formation formation)
      throws InterruptedException {
    progress.accept(plan.nodes + " real nodes of " + system + " start, and then join");
    try (Namespace namespace = Namespace.make();
        RealCluster cluster = cluster(system, plan, namespace)) {
      formation.time(cluster, RealCluster.names(1, plan.nodes));
    } catch (TestbedFailed e) {
      formation.fail(e);
    }
  }

  private static List<Row> systemRows(
      String system, @Nullable String version, Formation formation, Map<Aspect, Samples> fullRun) {
    List<Row> rows = new ArrayList<>(formation.rows(system));
    fullRun.forEach(
        (aspect, samples) -> {
          Figure figure = new Figure(aspect.title + ": " + system, aspect.unit);
          rows.add(Row.of(figure, samples));
        });
    return rows.stream().map(row -> row.with("version", version)).toList();
  }

  /// Returns Serf's version, or null if Serf cannot be run. Serf's rows already report that error.
  private static @Nullable String serfVersion() {
    try {
      String output = Child.run(LIMIT, List.of("serf", "version")).out();
      return "Serf " + output.lines().findFirst().orElse("").replaceFirst("^Serf v?", "");
    } catch (TestbedFailed _) {
      return null;
    }
  }

  private RealCluster cluster(String system, Plan plan, Namespace namespace) throws TestbedFailed {
    Path directory = dcore.scratch().resolve("real-" + system + "-" + clusters.incrementAndGet());
    return system.equals("serf")
        ? new SerfCluster(namespace, directory, plan.nodes)
        : new DcoreCluster(
            Agent.at(dcore.root(), directory, namespace, "127.0.0.1", 1, plan.nodes));
  }

  /// Takes all measurements on one cluster. If a step fails, every figure that has not been
  /// measured yet reports that error.
  private Map<Aspect, Samples> fullRun(String system, Plan plan) throws InterruptedException {
    Map<Aspect, Samples> results = new EnumMap<>(Aspect.class);
    progress.accept(plan.nodes + " real nodes of " + system);
    try (Namespace namespace = Namespace.make();
        RealCluster cluster = cluster(system, plan, namespace)) {
      Traffic traffic = new Traffic(namespace);
      List<String> alive = RealCluster.names(1, plan.nodes);
      cluster.start();
      cluster.awaitAllSeeAll(alive, LIMIT);
      idle(cluster, alive, traffic, plan.idle, results);
      alive = new ArrayList<>(alive);
      results.put(Aspect.KILLED, losses(cluster, alive, "KILL", plan.losses));
      results.put(Aspect.FROZEN, losses(cluster, alive, "STOP", plan.losses));
    } catch (TestbedFailed e) {
      for (Aspect aspect : Aspect.values()) {
        results.putIfAbsent(aspect, Samples.failed(e));
      }
    }
    return results;
  }

  private static void idle(
      RealCluster cluster,
      List<String> names,
      Traffic traffic,
      Duration time,
      Map<Aspect, Samples> results)
      throws TestbedFailed, InterruptedException {
    cluster.unwatch();
    Thread.sleep(time.multipliedBy(2));
    long began = System.nanoTime();
    long bytes = traffic.bytesSent();
    List<Double> cpuSecondsAtStart = new ArrayList<>();
    for (String each : names) {
      cpuSecondsAtStart.add(Machine.cpuSeconds(cluster.pid(each)));
    }
    Thread.sleep(time);
    double seconds = seconds(began, System.nanoTime());
    double sent = (traffic.bytesSent() - bytes) / seconds / 1e3 / names.size();
    List<Double> processor = new ArrayList<>();
    List<Double> memory = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      long pid = cluster.pid(names.get(i));
      processor.add((Machine.cpuSeconds(pid) - cpuSecondsAtStart.get(i)) / seconds * 60);
      memory.add(Machine.residentMib(pid));
    }
    cluster.watch();
    cluster.awaitAllSeeAll(names, LIMIT);
    results.put(Aspect.PROCESSOR, Samples.of(new Samples(processor).mean()));
    results.put(Aspect.BYTES, Samples.of(sent));
    results.put(Aspect.MEMORY, new Samples(memory));
  }

  /// Kills or freezes members one at a time. For each victim, returns how many seconds it took
  /// until all other members saw it as dead.
  ///
  /// @param alive the live members. This method removes each victim from the list
  private static Samples losses(RealCluster cluster, List<String> alive, String signal, int losses)
      throws TestbedFailed, InterruptedException {
    List<Double> seconds = new ArrayList<>();
    Board board = cluster.board();
    for (int i = 0; i < losses; i++) {
      cluster.awaitAllSeeAll(alive, LIMIT);
      String victim = alive.remove(VICTIM_INDEX);
      long began = System.nanoTime();
      cluster.signal(victim, signal);
      long seen =
          board.await(
              "all see " + victim + " dead",
              LIMIT,
              () -> board.allSee(alive, List.of(victim), Seen.DEAD));
      seconds.add(seconds(began, seen));
      if (!signal.equals("KILL")) {
        cluster.signal(victim, "KILL");
      }
    }
    return new Samples(seconds);
  }

  private static double seconds(long fromNanos, long toNanos) {
    return Math.max(0, toNanos - fromNanos) / 1e9;
  }
}
