package dev.dcore.bench.page;

import java.util.List;

/// Lists the measurements that each table of the benchmark page shows, with their labels. A *load*
/// is a workload's name in the saved results, and a *peer* is a system that ours is compared with.
final class Contents {
  private static final String JRAFT = "SOFAJRaft";
  private static final String AERON = "Aeron Cluster";
  private static final String CURATOR = "Curator";
  private static final String ETCD = "etcd";
  private static final String MEMBER = "member";
  private static final String FLOOR = "floor";

  /// The peer "control" is a second cluster of our own build. It shows how noisy the results are.
  private static final Measurement WRITES =
      rate(
          "Writes, 256 in flight", "writes, 256 in flight", MEMBER, JRAFT, AERON, FLOOR, "control");

  /// The writes of the systems that run on a JVM.
  static final Measurement FIRST_WRITES =
      rate(WRITES.label(), WRITES.load(), JRAFT, AERON, "control");

  private static final Measurement JETCD_WRITES =
      rate("Writes through jetcd, 256 in flight", "jetcd, writes, 256 in flight", ETCD);

  private static final Measurement TLS_WRITES =
      rate("The same with TLS", "jetcd with TLS, writes, 256 in flight", ETCD);

  private static final Measurement LOCKS = rate("Locks, 16 threads", "locks, 16 threads", CURATOR);

  static final List<Measurement> RATES =
      List.of(
          WRITES,
          rate("Writes, 1 in flight", "writes, 1 in flight", MEMBER, "ZooKeeper", FLOOR),
          rate("Reads, 256 in flight", "reads, 256 in flight", MEMBER, JRAFT),
          JETCD_WRITES,
          TLS_WRITES,
          rate("Reads through jetcd, 256 in flight", "jetcd, reads, 256 in flight", ETCD),
          rate("Locks, 1 thread", "locks, 1 thread", CURATOR),
          LOCKS,
          rate("One lock, 2 clients", "one lock, 2 clients", CURATOR),
          rate("Jobs, 16 workers", "jobs, 16 workers", "NATS JetStream"));

  static final Measurement FAILOVER =
      new Measurement("Failover when only the leader's process dies", "s", "jetcd, failover", ETCD);

  private static final Measurement OVERLOAD_SUCCESSES =
      new Measurement(
          "Successes at twice the capacity", "% of it", "jetcd, overload, successes", ETCD);

  static final List<Measurement> OVERLOAD =
      List.of(
          new Measurement(
              "Capacity of the throttled servers", "ops/s", "jetcd, overload, capacity", ETCD),
          OVERLOAD_SUCCESSES,
          new Measurement("Time to recover", "s", "jetcd, overload, recovery", ETCD),
          new Measurement(
              "JIT compilers while the capacity is measured",
              "% of the servers' CPU time",
              "jetcd, overload, compiling",
              ETCD),
          new Measurement("Longest lag of the load generator", "s", "jetcd, overload, lag", ETCD));

  private static final Measurement MEMORY = serf("Memory of an idle agent", "MiB", "memory");

  static final List<Measurement> MEMBERSHIP =
      List.of(
          serf("All agents detect a killed agent", "s", "a killed one is seen dead by all"),
          serf("All agents detect a frozen agent", "s", "a frozen one is seen dead by all"),
          serf("All agents start", "s", "start of all agents"),
          serf("All agents join and see each other", "s", "join until all see all"),
          MEMORY,
          serf("CPU time of an idle agent", "s/min", "idle processor"),
          serf("Traffic sent by an idle agent", "kB/s", "idle bytes sent"));

  /// The measurements in the README's summary table.
  static final List<Measurement> HEADLINES =
      List.of(
          JETCD_WRITES,
          TLS_WRITES,
          WRITES.against(AERON),
          LOCKS.against(CURATOR),
          FAILOVER,
          OVERLOAD_SUCCESSES.lowest("Successes at twice the capacity, in the worst start"),
          MEMORY);

  /// The measurements of the simulator's speed. The simulator has no peers, so its rows in the
  /// saved results are named after the load alone, without the usual `: SYSTEM` suffix.
  static final List<Measurement> SIMULATOR =
      List.of(
          new Measurement(
              "`cluster --no-swarm`: three whole nodes with all features and faults, in a warm JVM",
              "virtual seconds per CPU second",
              "simulator, cluster of 3 nodes"),
          new Measurement(
              "`membership --nodes 100 --runs 20`: with faults, on all cores",
              "virtual seconds per second",
              "simulator, 20 runs of 100 nodes, faults"),
          new Measurement(
              "`membership --nodes 1000 --seconds 300 --quiet`: without faults",
              "virtual seconds per second",
              "simulator, 1000 nodes, quiet"));

  private Contents() {}

  private static Measurement rate(String label, String load, String... peers) {
    return new Measurement(label, "ops/s", load, peers);
  }

  private static Measurement serf(String label, String unit, String load) {
    return new Measurement(label, unit, "real, " + load, "Serf");
  }
}
