package dev.dcore.bench.crdt;

import dev.dcore.bench.crdt.DcoreReplica.TrafficCounts;
import dev.dcore.bench.figures.Extent;
import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.bench.process.Dcore;
import dev.dcore.testbed.process.TestbedFailed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Measures the time and memory costs of our replicated map with a million entries, ten times the
/// limit in Pekko's manual. It also checks that anti-entropy traffic depends on the number of
/// differences rather than on the map's size.
final class LargeState {
  private static final int SMALL = 10_000;
  private static final int LARGE = 1_000_000;
  private static final int DIFFERENCES = Workload.BATCH;
  private static final int REPAIRS = 5;

  /// The target for the ratio of the large map's repair traffic to the small map's. It is low,
  /// because a hundred times as many entries add only a few levels to the hash tree.
  private static final double GROWTH_MAX = 2;

  /// The name of the result for the time to write all entries and replicate them.
  private static final String FILL = "written and replicated";

  private static final String HEAP = "heap for each entry";

  /// The name of the result for the time until a new member has received all entries.
  private static final String JOIN = "a new member has all";

  private static final String RESTART = "a killed member restarts";

  /// The names of the results for repairing a member that missed 100 writes.
  private static final String REPAIR_TIME = "time to repair 100";

  private static final String REPAIR_BYTES = "bytes to repair 100";
  private static final String REPAIR_MESSAGES = "messages to repair 100";

  private static final List<Figure> FIGURES =
      List.of(
          Figure.atMost(FILL, "s", Figure.NONE),
          Figure.atMost(HEAP, "bytes", Figure.NONE),
          Figure.atMost(JOIN, "s", Figure.NONE),
          Figure.atMost(RESTART, "s", Figure.NONE),
          Figure.atMost(REPAIR_TIME, "s", Figure.NONE),
          Figure.atMost(REPAIR_BYTES, "kB", Figure.NONE),
          Figure.atMost(REPAIR_MESSAGES, "messages", Figure.NONE));

  private LargeState() {}

  static List<Row> measure(Dcore dcore, Extent extent, Consumer<String> progress)
      throws InterruptedException {
    List<Row> rows = new ArrayList<>();
    List<Samples> bytes = new ArrayList<>();
    for (int entries : List.of(SMALL, extent.size(LARGE))) {
      Race race =
          Race.run(
              dcore,
              List.of(Contender.OURS),
              _ -> progress.accept(entries + " entries"),
              (_, members, results) -> run(members, entries, extent.rounds(REPAIRS), results));
      for (Figure each : FIGURES) {
        Figure named =
            Figure.atMost(entries + " entries, " + each.name(), each.unit(), Figure.NONE);
        rows.add(Row.of(named, race.ours(each.name())));
      }
      bytes.add(race.ours(REPAIR_BYTES));
    }
    // The large map's repair traffic divided by the small map's.
    Figure growth = Figure.atMost(REPAIR_BYTES + ", large by small", "×", GROWTH_MAX);
    rows.add(Row.of(growth, Race.ratio(bytes.getLast(), bytes.getFirst())));
    return rows;
  }

  private static void run(Members members, int entries, int repairs, Race.Results results)
      throws TestbedFailed, InterruptedException {
    members.bootstrap(/* synced= */ true);
    ReplicaProcess reader = members.all().getLast();
    long emptyHeapBytes = reader.heapBytes();
    results.add(FILL, members.fill(entries));
    results.add(HEAP, (double) (reader.heapBytes() - emptyHeapBytes) / entries);
    int size = entries;
    for (int repair = 0; repair < repairs; repair++, size += DIFFERENCES) {
      repair(members, size, results);
    }
    results.add(JOIN, members.add(/* synced= */ true).join(members.first(), size));
    members.awaitConvergence(size);
  }

  /// Kills the last member, writes new keys, and restarts the member. Then it measures how
  /// anti-entropy repairs the missed writes.
  private static void repair(Members members, int size, Race.Results results)
      throws TestbedFailed, InterruptedException {
    members.all().getLast().close();
    var _ = members.first().fill(size, size + DIFFERENCES);
    long startNanos = System.nanoTime();
    ReplicaProcess restarted = members.restartLast();
    var _ = restarted.await(size);
    results.add(RESTART, (System.nanoTime() - startNanos) / 1e9);
    results.add(REPAIR_TIME, restarted.join(members.first(), size + DIFFERENCES));
    TrafficCounts trafficCounts = restarted.trafficCounts();
    if (trafficCounts.repairedRows() != DIFFERENCES) {
      throw new TestbedFailed(
          "anti-entropy repaired " + trafficCounts.repairedRows() + " rows, not " + DIFFERENCES);
    }
    results.add(REPAIR_BYTES, trafficCounts.bytes() / 1e3);
    results.add(REPAIR_MESSAGES, (double) trafficCounts.messages());
  }
}
