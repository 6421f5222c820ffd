package dev.dcore.bench;

import dev.dcore.bench.coordination.Coordination;
import dev.dcore.bench.crdt.Crdt;
import dev.dcore.bench.dashboard.Dashboard;
import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Report;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.ground.Ground;
import dev.dcore.bench.kv.Kv;
import dev.dcore.bench.membership.Curve;
import dev.dcore.bench.membership.Membership;
import dev.dcore.bench.membership.RealMembership;
import dev.dcore.bench.messaging.Messaging;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.bench.redis.Redis;
import dev.dcore.bench.resources.Resources;
import dev.dcore.bench.wal.Wal;
import dev.dcore.cli.command.CommandFailed;
import dev.dcore.cli.command.Output;
import dev.dcore.testbed.process.Machine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `dcore bench NAME`: runs one [Benchmark], prints its results, and optionally saves a [Report].
@Command(
    name = "bench",
    description = {
      "Measures the product and compares it with other systems.",
      "all: the main figures of docs/reference/benchmarks.md, in about 90 minutes.",
      "ground: start-up time, idle agents, the command line, the simulator's speed.",
      "membership: bootstrap time, failure detection, false positives and traffic.",
      "wal: the write-ahead log, against the raw disk and RocksDB.",
      "kv: the replicated store, against etcd, ZooKeeper, Ratis, SOFAJRaft and Aeron Cluster;"
          + " its etcd API, against etcd; its queues, against beanstalkd and NATS JetStream.",
      "messaging: messages between two nodes, against Netty, gRPC, JGroups and Artery.",
      "coordination: locks, elections and watches, against etcd, ZooKeeper, Curator and Hazelcast.",
      "crdt: the replicated data types, against Pekko Distributed Data.",
      "resources: placement of many resources, and requests during a rolling replacement.",
      "redis: the Redis example, against redis-server.",
      "dashboard: how fast the page shows a change, and its longest tasks.",
      "Exits 1 if something could not be measured. A missed target is not a failure."
    })
public final class BenchCommand implements Callable<Integer> {
  static final List<String> NAMES =
      List.of(
          Published.NAME,
          "ground",
          "membership",
          "wal",
          "kv",
          "messaging",
          "coordination",
          "crdt",
          "resources",
          "redis",
          "dashboard");

  @Mixin private Output output = new Output();

  @Parameters(
      paramLabel = "NAME",
      description =
          "The benchmark: all, ground, membership, wal, kv, messaging, coordination, crdt,"
              + " resources, redis or dashboard.")
  private String name = "";

  @Option(
      names = "--quick",
      description =
          "Runs a short version that finishes within a minute and writes no report. "
              + "For the benchmark all, runs each part once as a smoke test.")
  private boolean quick;

  @Option(
      names = "--real",
      description =
          "For membership: measures real dcore and Serf agents instead of simulated nodes.")
  private boolean real;

  @Option(
      names = "--part",
      paramLabel = "PART",
      description =
          "Measures only this part of the benchmark; repeatable. Each benchmark has its own parts. "
              + "all: store, etcd, etcd-tls, failover, overload, overload-etcd, membership, "
              + "locks, queues, simulator, "
              + "and these optional parts, which do not run by default: "
              + "messaging, crdt-puts, crdt-simulated, aggregates, log, races, "
              + "seeds, rates, junit, detection, release-writes, release-locks, "
              + "release-jobs, release-starts, "
              + "redis, killed-holders, crdt. "
              + "ground: starts, idle, simulator. "
              + "membership: life, idle, slow, "
              + "slow-large, loss, gray, split, simulator, or with --real nodes-16, nodes-64. "
              + "wal: appends, application, recovery, large, checkpoint, crashes. kv: load, "
              + "client, etcd, queues, job-keys, limiter, failures, state, predictions, rights, "
              + "monitoring. "
              + "messaging: requests, messages. "
              + "coordination: load, locks, failover, handovers. "
              + "crdt: updates, join, large, simulated. "
              + "resources: plans, restarts. redis: load. dashboard: death, tasks.")
  private List<String> parts = new ArrayList<>();

  @Option(
      names = "--peer",
      paramLabel = "STORE",
      description =
          "For kv: the store to compare with in the 'load' part (etcd, zookeeper, ratis, jraft or"
              + " aeron); repeatable. The default is all of them, or only etcd with --quick.")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--curve",
      paramLabel = "DIRECTORY",
      description =
          "For membership: measures only the trade-off between detection time and false positives,"
              + " and writes membership-curve.md and membership-curve.json to this directory.")
  private @Nullable Path curve;

  @Option(
      names = "--report",
      paramLabel = "DIRECTORY",
      description =
          "Saves the results of each finished part to NAME-bench.json and NAME-bench.md in this "
              + "directory. Parts that are not run keep their earlier results. "
              + "The benchmark all writes only the JSON file.")
  private @Nullable Path report;

  @Override
  public Integer call() throws CommandFailed, InterruptedException {
    if (real && !name.equals("membership")) {
      throw CommandFailed.usage("--real works with membership only");
    }
    if (!NAMES.contains(name)) {
      throw CommandFailed.unknown("benchmark", name, NAMES);
    }
    System.err.println("on " + Machine.description());
    if (curve != null && name.equals("membership") && !real) {
      List<Row> points = Curve.measure(curve, BenchCommand::progress);
      System.out.print(output.json() ? Row.json(points) : Curve.text(points));
      return 0;
    }
    try (Scratch scratch = Scratch.make()) {
      Benchmark benchmark = benchmark(Dcore.ofThisProcess(scratch.directory()));
      // With --quick, `all` still runs its parts. Other benchmarks run one short measurement
      // instead.
      boolean inParts = !quick || name.equals(Published.NAME);
      List<Row> rows = inParts ? measureParts(benchmark) : benchmark.quick().measure();
      System.out.print(output.json() ? Row.json(rows) : benchmark.table().text(rows));
      if (quick && !benchmark.slow().isEmpty()) {
        System.err.println("left out by --quick: " + String.join(", ", benchmark.slow()));
      }
      return rows.stream().anyMatch(row -> row.error() != null) ? 1 : 0;
    }
  }

  private Benchmark benchmark(Dcore dcore) throws CommandFailed {
    return switch (name) {
      case Published.NAME ->
          Published.benchmark(dcore, quick ? Extent.QUICK : Extent.FULL, BenchCommand::progress);
      case "ground" -> Ground.benchmark(dcore, BenchCommand::progress);
      case "wal" -> Wal.benchmark(dcore);
      case "kv" -> Kv.benchmark(dcore, peers, BenchCommand::progress);
      case "messaging" -> Messaging.benchmark(dcore, BenchCommand::progress);
      case "coordination" -> Coordination.benchmark(dcore, BenchCommand::progress);
      case "crdt" -> Crdt.benchmark(dcore, BenchCommand::progress);
      case "resources" -> Resources.benchmark(dcore, BenchCommand::progress);
      case "redis" -> Redis.benchmark(dcore, BenchCommand::progress);
      case "dashboard" -> Dashboard.benchmark(dcore);
      default ->
          real
              ? RealMembership.benchmark(dcore, BenchCommand::progress)
              : Membership.benchmark(dcore, BenchCommand::progress);
    };
  }

  /// Runs the parts of the benchmark that `--part` selects. If a report was requested, saves each
  /// part's results as soon as it finishes.
  private List<Row> measureParts(Benchmark benchmark) throws CommandFailed, InterruptedException {
    List<Benchmark.Part> chosen = benchmark.chosen(parts);
    @Nullable Report reportFile = report == null || quick ? null : Report.in(report, benchmark);
    // Record the Git commit before measuring, because the user may check out a different commit
    // during the run.
    String commit = Machine.commit();
    List<Row> rows = new ArrayList<>();
    for (Benchmark.Part part : chosen) {
      String machine = Machine.description();
      long startNanos = System.nanoTime();
      List<Row> partRows = part.measurement().measure();
      double seconds = (System.nanoTime() - startNanos) / 1e9;
      progress(String.format(Locale.ROOT, "part %s took %.0f s", part.name(), seconds));
      partRows.stream()
          .map(Row::error)
          .filter(Objects::nonNull)
          .distinct()
          .forEach(error -> System.err.println("part " + part.name() + " failed: " + error));
      if (reportFile != null) {
        reportFile.put(part.name(), partRows, seconds, commit, machine);
      }
      rows.addAll(partRows);
    }
    return rows;
  }

  private static void progress(String line) {
    System.err.println(line + "…");
  }
}
