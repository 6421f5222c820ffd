package dev.dcore.bench.crdt;

import dev.dcore.bench.kv.KvMeasured;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs one [Replica] in a child process, and is also that process's main class. Each method sends
/// a one-line request, which [#answer] handles in the child. Not thread-safe.
final class ReplicaProcess implements AutoCloseable {
  static final String HOST = "127.0.0.1";

  /// The JVM flags, which are the same for all systems. Pekko's LMDB storage needs the
  /// `--add-opens`.
  private static final List<String> JVM =
      List.of(
          "-Xms1g",
          "-Xmx4g",
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

  /// The request timeout. It is several times the duration of the slowest request on two idle
  /// cores.
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  private final Child child;
  private final int port;

  private ReplicaProcess(Child child, int port) {
    this.child = child;
    this.port = port;
  }

  /// Starts the process without waiting for it. A process that is restarted under the same name
  /// gets the same data directory.
  ///
  /// @param synced whether the replica must make writes durable before it acknowledges them; see
  ///   [Contender#start]
  static ReplicaProcess start(
      Dcore dcore, Contender contender, String name, int port, boolean synced)
      throws TestbedFailed {
    Path data = dcore.scratch().resolve(name);
    List<String> arguments =
        List.of(
            contender.name(), name, data.toString(), String.valueOf(port), String.valueOf(synced));
    List<String> command =
        dcore.jvm(JVM, contender.classPath(dcore), ReplicaProcess.class.getName(), arguments);
    Path log = dcore.scratch().resolve(name + ".out");
    return new ReplicaProcess(Child.start(contender.title() + ", " + name, command, log), port);
  }

  /// @param arguments the contender, then the parameters of [Contender#start]
  public static void main(String[] arguments) throws Exception {
    Replica replica =
        Contender.valueOf(arguments[0])
            .start(
                arguments[1],
                Path.of(arguments[2]),
                Integer.parseInt(arguments[3]),
                Boolean.parseBoolean(arguments[4]));
    Workload workload = new Workload(replica);
    Child.serve(line -> String.valueOf(answer(replica, workload, line.split(" ", -1))));
  }

  private static Object answer(Replica replica, Workload workload, String[] words)
      throws IOException, InterruptedException {
    long startNanos = System.nanoTime();
    return switch (words[0]) {
      case "members" -> replica.members();
      case "join" -> {
        replica.join(Integer.parseInt(words[1]));
        workload.awaitSize(Integer.parseInt(words[2]));
        yield (System.nanoTime() - startNanos) / 1e9;
      }
      case "fill" -> {
        workload.fill(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
        yield (System.nanoTime() - startNanos) / 1e9;
      }
      case "await" -> {
        workload.awaitSize(Integer.parseInt(words[1]));
        yield (System.nanoTime() - startNanos) / 1e9;
      }
      case "turn" -> workload.turn(Load.valueOf(words[1]), Duration.parse(words[2])).line();
      case "checksum" -> workload.checksum(Integer.parseInt(words[1]));
      case "heap" -> {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        yield memory.getHeapMemoryUsage().getUsed();
      }
      case "exchange" -> ((DcoreReplica) replica).trafficCounts().line();
      default -> throw new IOException("unknown request " + words[0]);
    };
  }

  int members() throws TestbedFailed, InterruptedException {
    return Integer.parseInt(ask("members"));
  }

  /// Joins the cluster of `other`, or bootstraps one if `other` is this process. Then waits until
  /// the replica holds the given number of entries.
  ///
  /// @return the elapsed seconds, excluding process startup
  double join(ReplicaProcess other, int entries) throws TestbedFailed, InterruptedException {
    return Double.parseDouble(ask("join " + other.port + " " + entries));
  }

  /// Writes the keys numbered `from` (inclusive) to `to` (exclusive); see [Workload#fill].
  ///
  /// @return the elapsed seconds
  double fill(int from, int to) throws TestbedFailed, InterruptedException {
    return Double.parseDouble(ask("fill " + from + " " + to));
  }

  /// Waits until the replica has this many entries, and returns the elapsed seconds.
  double await(int entries) throws TestbedFailed, InterruptedException {
    return Double.parseDouble(ask("await " + entries));
  }

  /// Runs the load for the given time, and returns the measurements.
  ///
  /// @throws TestbedFailed if the process or any update fails
  KvMeasured turn(Load load, Duration time) throws TestbedFailed, InterruptedException {
    KvMeasured measured = KvMeasured.parse(ask("turn " + load + " " + time));
    measured.requireAll();
    return measured;
  }

  /// Returns a checksum that is equal on replicas with the same data; see [Workload#checksum].
  String checksum(int entries) throws TestbedFailed, InterruptedException {
    return ask("checksum " + entries);
  }

  /// Returns the heap in use after a full garbage collection.
  long heapBytes() throws TestbedFailed, InterruptedException {
    return Long.parseLong(ask("heap"));
  }

  /// Returns the replica's traffic counters. Only our own replica supports this.
  DcoreReplica.TrafficCounts trafficCounts() throws TestbedFailed, InterruptedException {
    return DcoreReplica.TrafficCounts.parse(ask("exchange"));
  }

  private String ask(String line) throws TestbedFailed, InterruptedException {
    return child.ask(line, TIMEOUT);
  }

  Child child() {
    return child;
  }

  int port() {
    return port;
  }

  /// Kills the process.
  @Override
  public void close() {
    child.close();
  }
}
