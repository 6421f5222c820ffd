package dev.dcore.bench.page;

import dev.dcore.bench.page.Measurement.Subject;
import java.util.List;
import java.util.stream.Stream;

/// Which rows of the results the page shows, and under which labels.
final class Contents {
  static final String OURS = "distributed-core";

  /// The section whose table has a column for each system.
  static final String STORE = "store";

  /// A table of the page.
  ///
  /// @param name in its marks, and in the name of its plot
  record Section(String name, boolean plotted, List<Measurement> measurements) {}

  private static final Subject ETCD = peer("etcd", "");
  private static final Measurement JETCD_WRITES =
      rate("Writes, 256 in flight", "ops/s", "jetcd, writes, 256 in flight", ETCD);
  private static final Measurement JETCD_READS =
      rate("Linearizable reads, 256 in flight", "ops/s", "jetcd, reads, 256 in flight", ETCD);
  private static final Measurement JETCD_FAILOVER =
      new Measurement(
          "Failover, both through jetcd",
          "s",
          true,
          ours("jetcd, failover"),
          named("failover", ETCD));
  private static final Measurement DETECTION =
      serf("All agents detect a killed agent", "s", "a killed one is seen dead by all");

  private static final Measurement MEMORY = serf("Memory of an idle agent", "MiB", "memory");

  private static final Subject NETTY = peer("Netty", "a bare connection");

  private static final Subject RAW = peer("raw file", "no checksums, no concurrency");

  private static final Subject LOCK_CLIENT = new Subject(OURS, "Raft by our client", "");

  private static final Subject CURATOR =
      new Subject("ZooKeeper", "ZooKeeper by Curator", "through Curator");

  private static final Subject HAZELCAST =
      new Subject(
          "Hazelcast", "Hazelcast (nothing on disk) by its client", "keeps nothing on disk");

  static final List<Section> SECTIONS =
      List.of(
          new Section(STORE, true, store()),
          new Section("etcd", false, jetcd()),
          new Section("crdt", false, crdt()),
          new Section(
              "failover",
              false,
              List.of(
                  JETCD_FAILOVER, seconds("Failover, ours through a member", "failover", ETCD))),
          new Section("locks", true, locks()),
          new Section("takeover", false, takeovers()),
          new Section("queues", true, List.of(queues())),
          new Section("messaging", true, messaging()),
          new Section("log", true, log()),
          new Section("membership", true, membership()),
          new Section("detection", false, List.of(simulatedDetection())),
          new Section("redis", false, redis()),
          new Section("seeds", false, seeds()),
          new Section("races", false, races()));

  /// The README's table. Stores are compared like for like, through the same client.
  static final List<Measurement> HEADLINES =
      List.of(
          headline("Replicated writes, 256 in flight, both through jetcd", JETCD_WRITES),
          headline("Linearizable reads, 256 in flight, both through jetcd", JETCD_READS),
          headline("Failover after the leader is killed, both through jetcd", JETCD_FAILOVER),
          headline("A cluster of 16 agents detects a crash", DETECTION),
          headline(MEMORY.label(), MEMORY));

  /// A run of the simulator, which has no peer.
  ///
  /// @param figure the name of its row in the results
  record Speed(String label, String unit, String figure) {}

  static final List<Speed> SIMULATOR =
      List.of(
          new Speed(
              "`cluster --no-swarm`: three whole nodes with all features and faults, in a warm JVM",
              "virtual seconds per CPU second",
              "simulator, cluster of 3 nodes"),
          new Speed(
              "`membership --nodes 100 --runs 20`: with faults, on all cores",
              "virtual seconds per second",
              "simulator, 20 runs of 100 nodes, faults"),
          new Speed(
              "`membership --nodes 1000 --seconds 300 --quiet`: without faults",
              "virtual seconds per second",
              "simulator, 1000 nodes, quiet"));

  /// A table of figures that have no peer, with a column for each size.
  ///
  /// @param name in its marks
  /// @param columns titles; without commas, they also begin the names of the rows in the results
  record Scale(String name, List<String> columns, List<Line> lines) {}

  /// @param figure the rest of the names of its rows in the results
  record Line(String label, String figure) {}

  static final List<Scale> SCALES =
      List.of(
          new Scale(
              "crdt-puts",
              List.of("256 in flight", "1 in flight"),
              List.of(new Line("Puts at `ONE` (updates/s)", "puts at ONE"))),
          new Scale(
              "crdt-large",
              List.of("10,000 entries", "1,000,000 entries"),
              List.of(
                  new Line(
                      "Write all, until three members have them (s)", "written and replicated"),
                  new Line("Heap for each entry (bytes)", "heap for each entry"),
                  new Line("A new member has all (s)", "a new member has all"),
                  new Line("A killed member restarts (s)", "a killed member restarts"),
                  new Line("Repair of 100 differences: time (s)", "time to repair 100"),
                  new Line("Repair of 100 differences: traffic (kB)", "bytes to repair 100"),
                  new Line("Repair of 100 differences: messages", "messages to repair 100"))),
          new Scale(
              "crdt-simulated",
              List.of("25 nodes", "500 nodes"),
              Stream.of("1 update a second", "1,000 updates a second")
                  .flatMap(Contents::spread)
                  .toList()),
          new Scale(
              "aggregates",
              List.of("25 nodes", "1,000 nodes"),
              List.of(
                  new Line("Within 1 % after the first values (s)", "aggregate, first values"),
                  new Line("Within 1 % after all values double (s)", "aggregate, changed values"),
                  new Line("Within 1 % after a tenth is killed (s)", "aggregate, a tenth killed"),
                  new Line("Sent by a member (kB/s)", "aggregate, sent by a member"))));

  private Contents() {}

  private static Stream<Line> spread(String pace) {
    String figure = pace.replace(",", "") + ", ";
    return Stream.of(
        new Line(pace + ": messages for each", figure + "messages an update"),
        new Line(pace + ": traffic for each (kB)", figure + "bytes an update"),
        new Line(pace + ": time until all nodes have it (ms)", figure + "time to converge"));
  }

  private static Measurement headline(String label, Measurement of) {
    return new Measurement(label, of.unit(), of.lowerIsBetter(), of.ours(), of.peers());
  }

  private static List<Measurement> store() {
    return List.of(
        store("Writes, 256 in flight", "ops/s", false, "writes, 256 in flight"),
        store("Writes, 256 in flight: p99", "ms", true, "writes, 256 in flight, p99"),
        store("Writes, 1 in flight", "ops/s", false, "writes, 1 in flight"),
        store("Writes, 1 in flight: p99", "ms", true, "writes, 1 in flight, p99"),
        store("Reads, 256 in flight", "ops/s", false, "reads, 256 in flight"),
        store("1,000 writes a second: p99", "ms", true, "writes, 1000 a second, p99"),
        store(
            "Written to disk for a byte of payload",
            "bytes",
            true,
            "bytes on disk for each of payload"));
  }

  private static Measurement store(
      String label, String unit, boolean lowerIsBetter, String figure) {
    return new Measurement(
        label,
        unit,
        lowerIsBetter,
        ours(figure),
        named(
            figure, ETCD, peer("ZooKeeper", ""), peer("SOFAJRaft", ""), peer("Aeron Cluster", "")));
  }

  private static List<Measurement> jetcd() {
    String watchers = "jetcd, a write reaches 1000 watchers";
    return List.of(
        JETCD_WRITES,
        JETCD_READS,
        new Measurement(
            "A write reaches 1,000 watchers", "ms", true, ours(watchers), named(watchers, ETCD)));
  }

  private static List<Measurement> crdt() {
    String pekko = "Pekko Distributed Data";
    Subject registers = new Subject(pekko, "Pekko, registers", "a register for each key");
    Subject maps = new Subject(pekko, "Pekko, maps of 100", "maps of 100 keys");
    Subject counter = new Subject(pekko, registers.figure(), "a `PNCounter`");
    String unit = "updates/s";
    return List.of(
        rate("Puts at `ONE`, 256 in flight", unit, "puts at ONE, 256 in flight", registers, maps),
        rate(
            "Puts at `MAJORITY`, 256 in flight",
            unit,
            "puts at MAJORITY, 256 in flight",
            registers),
        rate(
            "Increments of a counter, 256 in flight",
            unit,
            "increments at ONE, 256 in flight",
            counter),
        seconds(
            "A new member has 100,000 entries",
            "a new member has 100000 entries",
            registers,
            maps));
  }

  private static List<Measurement> locks() {
    String one = "1 lock at a time, taken and released";
    String many = "16 locks at a time, taken and released";
    return List.of(
        onDisk("No contention, 1 thread", one),
        onDisk("No contention, 16 threads", many),
        onDisk("One lock, 2 clients", "one lock, 2 sessions with a thread each"),
        onTmpfs("No contention, 1 thread, ours on tmpfs", one),
        onTmpfs("No contention, 16 threads, ours on tmpfs", many));
  }

  private static Measurement onDisk(String label, String figure) {
    return new Measurement(
        label, "locks/s", false, named(figure, LOCK_CLIENT), named(figure, CURATOR, HAZELCAST));
  }

  private static Measurement onTmpfs(String label, String figure) {
    Subject ours = new Subject(OURS, "Raft on tmpfs by our client", "");
    return new Measurement(label, "locks/s", false, named(figure, ours), named(figure, HAZELCAST));
  }

  private static List<Measurement> takeovers() {
    return List.of(
        takeover("Takeover after a release", "µs", "from a release to the next holder, median"),
        takeover(
            "Takeover after the holder is killed",
            "s",
            "from the kill of a holder to the next holder"));
  }

  private static Measurement takeover(String label, String unit, String figure) {
    return new Measurement(
        label, unit, true, named(figure, LOCK_CLIENT), named(figure, CURATOR, HAZELCAST));
  }

  private static Measurement queues() {
    return rate(
        "Put, take and acknowledge, 16 workers",
        "jobs/s",
        "jobs, 16 workers",
        peer(
            "NATS JetStream",
            "has three replicas but replies without a sync: a power failure can lose jobs"));
  }

  private static List<Measurement> messaging() {
    return List.of(
        rate("Requests, 64 in flight", "requests/s", "requests, 64 in flight", NETTY),
        rate("One-way messages", "messages/s", "messages without an answer", NETTY));
  }

  private static List<Measurement> log() {
    Subject rocks = peer("RocksDB", "synced puts from 256 threads; also indexes them");
    return List.of(appends(1, RAW), appends(256, RAW, rocks));
  }

  private static Measurement appends(int inFlight, Subject... peers) {
    String figure = "appends, " + inFlight + " in flight";
    return new Measurement(
        "Appends, " + inFlight + " in flight",
        "records/s",
        false,
        List.of(new Subject(OURS, figure, "")),
        named(figure, peers));
  }

  private static List<Measurement> membership() {
    return List.of(
        DETECTION,
        serf("All agents detect a frozen agent", "s", "a frozen one is seen dead by all"),
        serf("All agents see each other after a start", "s", "all see all once all are bound"),
        MEMORY,
        serf("CPU time of an idle agent", "s/min", "idle processor"),
        serf("Traffic sent by an idle agent", "kB/s", "idle bytes sent"));
  }

  private static Measurement serf(String label, String unit, String aspect) {
    String figure = "real, " + aspect;
    return new Measurement(label, unit, true, ours(figure), named(figure, peer("Serf", "")));
  }

  private static Measurement simulatedDetection() {
    return seconds(
        "All of 1,000 nodes detect a crash",
        "crash until all know, 1000 nodes",
        new Subject("plain SWIM", "swim", "the published protocol, with our periods and timeouts"),
        new Subject(
            "memberlist's parameters", "memberlist", "our code with `DefaultLANConfig`'s values"));
  }

  private static List<Measurement> redis() {
    return List.of(
        redis("GET", "one process that reads its own memory"),
        redis("SET", "one process with no replica, which writes nothing to disk"));
  }

  private static Measurement redis(String command, String note) {
    return new Measurement(
        "`" + command + "`, 256 clients",
        "ops/s",
        false,
        List.of(new Subject(OURS, command + ", 256 clients", "")),
        List.of(new Subject("Redis", command + " of redis-server, 256 clients", note)));
  }

  private static List<Measurement> seeds() {
    return Stream.concat(seeds("ZooKeeper", "ZooKeeper"), seeds("Shop", "shop")).toList();
  }

  private static Stream<Measurement> seeds(String label, String program) {
    Subject release = peer("release 0.4", "");
    String memory = program + ", memory";
    return Stream.of(
        seconds(label + ", CPU time of a warm seed", program + ", warm seed", release),
        seconds(label + ", CPU time of the first seed", program + ", first seed", release),
        new Measurement(label + ", memory", "MiB", true, ours(memory), named(memory, release)));
  }

  private static List<Measurement> races() {
    return Stream.of(
            race("Data race", "DataRace"),
            race("Check-then-act", "CheckThenAct"),
            race("Lock-order deadlock", "LockOrder"),
            race("Missed notification", "MissedNotification"))
        .flatMap(List::stream)
        .toList();
  }

  private static List<Measurement> race(String label, String mistake) {
    return Stream.of(", wall time", ", CPU time")
        .map(clock -> seconds(label + clock, mistake + clock, peer("Lincheck", "")))
        .toList();
  }

  private static Measurement rate(String label, String unit, String figure, Subject... peers) {
    return new Measurement(label, unit, false, ours(figure), named(figure, peers));
  }

  private static Measurement seconds(String label, String figure, Subject... peers) {
    return new Measurement(label, "s", true, ours(figure), named(figure, peers));
  }

  private static List<Subject> ours(String figure) {
    return named(figure, new Subject(OURS, "ours", ""));
  }

  /// A peer whose rows have its title in their names.
  private static Subject peer(String title, String note) {
    return new Subject(title, title, note);
  }

  /// Most rows are named `LOAD: SYSTEM`.
  private static List<Subject> named(String load, Subject... systems) {
    return Stream.of(systems)
        .map(each -> new Subject(each.title(), load + ": " + each.figure(), each.note()))
        .toList();
  }
}
