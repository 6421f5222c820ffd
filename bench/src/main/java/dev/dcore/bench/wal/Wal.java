package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Benchmark;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.figures.Table;
import dev.dcore.bench.process.Dcore;
import dev.dcore.bench.process.Scratch;
import dev.dcore.cli.cluster.JvmFlags;
import dev.dcore.testbed.process.Child;
import dev.dcore.testbed.process.TestbedFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Implements `dcore bench wal`, which compares the write-ahead log with the raw disk and with
/// synced writes to RocksDB. The benchmark consists of several parts, such as appends and recovery.
/// Each part runs in a child JVM, with this class as its main class.
public final class Wal {
  private static final String HEAD =
      """
      # The write-ahead log, measured

      Written by `./dcore bench wal --report DIRECTORY`; do not edit.

      - Two producers append records of 256 bytes. Each has half of the records that are in flight.
      - *raw*: one thread writes to a file with preallocated blocks, and syncs it with `force(false)`. It writes as many bytes per sync as the log did just before.
      - *behind a hand-off*: the same, but another thread hands over the bytes and waits.
      - The systems take turns of 0.4 s. A ratio is the median of the per-round ratios.
      - Rows with *no flags* use a default JVM, like an application that embeds the log. The other rows use an agent's JVM flags.
      - *crash matrix* and *byte flips* are not timed. They crash a log in the simulator at every point of a workload and flip every byte of its files, and count what is lost or not noticed.
      """;

  private static final Table TABLE =
      Table.of(
          "figure|runs=rounds|value=ours|baselineValue=baseline|baseline=what|ratio=÷|"
              + "unit|target|met");

  private static final List<String> SLOW_MEASUREMENTS =
      List.of("a JVM without flags", "recovery", "a log of 10 GiB", "a checkpoint");

  private static final Duration LIMIT = Duration.ofMinutes(20);

  private final Dcore dcore;

  private Wal(Dcore dcore) {
    this.dcore = dcore;
  }

  public static Benchmark benchmark(Dcore dcore) {
    Wal wal = new Wal(dcore);
    List<String> agentFlags = JvmFlags.ofAgents();
    // The checkpoint part needs a heap that holds two copies of its state.
    List<String> largeHeapFlags = new ArrayList<>(agentFlags);
    largeHeapFlags.add("-Xmx4g");
    // The JVM's defaults, apart from silencing a warning.
    List<String> defaultFlags = List.of("--enable-native-access=ALL-UNNAMED");
    return new Benchmark(
        "wal",
        "wal-bench",
        HEAD,
        TABLE,
        List.of(
            wal.part("appends", agentFlags),
            wal.part("application", defaultFlags),
            wal.part("recovery", agentFlags),
            wal.part("large", agentFlags),
            wal.part("checkpoint", largeHeapFlags),
            wal.part("crashes", defaultFlags)),
        () -> wal.measure("appends", "quick", agentFlags),
        SLOW_MEASUREMENTS);
  }

  /// Measures append performance for the published benchmarks. The JVM gets the same flags as an
  /// agent (a `dcore` server process).
  public static List<Row> published(Dcore dcore, Extent extent) throws InterruptedException {
    String size = extent == Extent.FULL ? "full" : "quick";
    return new Wal(dcore).measure("appends", size, JvmFlags.ofAgents());
  }

  private Benchmark.Part part(String name, List<String> flags) {
    return new Benchmark.Part(name, () -> measure(name, "full", flags));
  }

  /// Runs a part in a child JVM, and then deletes its files.
  private List<Row> measure(String part, String extent, List<String> flags)
      throws InterruptedException {
    Path directory = dcore.scratch().resolve(part);
    List<String> command = dcore.jvm(flags, dcore.classPath(), Wal.class.getName(), List.of());
    try (Scratch scratch = new Scratch(Files.createDirectories(directory));
        Child jvm =
            Child.start("the part " + part, command, directory.resolve("output.log"), Wal::print)) {
      String rows = jvm.ask(part + " " + extent + " " + scratch.directory(), LIMIT);
      return Row.parse(rows);
    } catch (TestbedFailed | IOException e) {
      Figure figure = Figure.atLeast(part, "-", Figure.NONE);
      return List.of(Row.of(figure, Samples.failed(e)));
    }
  }

  /// Runs in the child JVM. Measures the requested part, and answers with its rows.
  public static void main(String[] arguments) {
    Child.serve(
        line -> {
          String[] words = line.split(" ", 3);
          List<Row> rows = runPart(words[0], words[1].equals("quick"), Path.of(words[2]));
          return Row.json(rows).replace("\n", "");
        });
  }

  private static List<Row> runPart(String part, boolean quick, Path directory)
      throws InterruptedException {
    return switch (part) {
      case "appends" -> new WalAppends(directory, "").measure(quick);
      case "application" -> new WalAppends(directory, ", no flags").measure(quick);
      case "recovery" -> new WalRecovery(directory).recovery();
      case "large" -> new WalRecovery(directory).large();
      case "checkpoint" -> new WalCheckpoint(directory).measure();
      case "crashes" -> WalCrashes.count();
      default -> throw new IllegalArgumentException("unknown benchmark part: " + part);
    };
  }

  private static void print(String line) {
    System.err.println(line);
  }

  /// Prints progress in the child JVM, whose parent relays it.
  static void progress(String line) {
    print(line + "…");
  }
}
