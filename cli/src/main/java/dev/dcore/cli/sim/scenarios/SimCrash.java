package dev.dcore.cli.sim.scenarios;

import dev.dcore.cli.sim.reports.Launcher;
import dev.dcore.cli.sim.reports.SimReport;
import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.campaign.seeds.Progress;
import dev.dcore.sim.crash.CrashMatrix;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.persistence.DiskFault;
import dev.dcore.sim.persistence.log.LogCrashScenario;
import dev.dcore.sim.persistence.log.LogWorkload;
import dev.dcore.sim.persistence.store.StoreCrashScenario;
import dev.dcore.sim.persistence.store.StoreWorkload;
import dev.dcore.sim.runtime.ParallelSeeds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Implements `dcore sim crash`, which tests crash recovery for three components: the write-ahead
/// log, a node's local store and a replica.
///
/// The first phase, the *matrix*, is exhaustive. It crashes a fixed workload of each component at
/// every possible point, and corrupts each byte of the log's and the replica's files in turn. The
/// second phase consists of random runs: long sequences of operations and crashes, each determined
/// by its seed. The JSON output calls these runs `lives`.
///
/// @param matrix whether to run the first phase
public record SimCrash(long seed, int runs, boolean matrix) {
  /// The scenario's name on the command line.
  public static final String WORD = LogCrashScenario.NAME;

  static final String DESCRIPTION =
      "a log, a store and a replica on a faulty disk, with a crash at every point";

  /// With at least this many random runs, every kind of disk fault is expected to occur. The
  /// command fails if one does not.
  private static final int RUNS_TO_COVER_ALL_FAULTS = 200;

  /// The results of both phases.
  ///
  /// @param matrixResults the results of the matrix; empty if it was skipped
  /// @param randomResults the results of the random runs
  /// @param seeds the seed of each failure of a random run
  private record Outcome(
      SimCrash plan,
      CrashReport matrixResults,
      CrashReport randomResults,
      Map<CrashReport.Failure, Long> seeds,
      double wallSeconds) {
    boolean passed() {
      return matrixResults.failed() == 0 && randomResults.failed() == 0 && neverFired().isEmpty();
    }

    List<String> neverFired() {
      List<String> missingFaults = new ArrayList<>();
      if (plan.runs >= RUNS_TO_COVER_ALL_FAULTS) {
        for (DiskFault fault : DiskFault.values()) {
          if (!randomResults.faults().containsKey(fault)) {
            missingFaults.add(fault.name().toLowerCase(Locale.ROOT));
          }
        }
      }
      return missingFaults;
    }

    SimReport report() {
      String traceHash = String.format("%08x", (matrixResults + " " + randomResults).hashCode());
      double virtualSeconds = matrixResults.virtualSeconds() + randomResults.virtualSeconds();
      long events = matrixResults.events() + randomResults.events();
      return new ScenarioReport.Totals(
              WORD, plan.seed, plan.runs, 1, traceHash, virtualSeconds, wallSeconds, events)
          .report(passed(), text())
          .with("matrix", matrixResults.cases())
          .with("lives", randomResults.cases())
          .with("faults", faults())
          .with("neverFired", neverFired())
          .with("failures", matrixResults.failed() + randomResults.failed())
          .with("failed", failures());
    }

    private Map<String, Long> faults() {
      Map<String, Long> faults = new LinkedHashMap<>();
      for (DiskFault fault : DiskFault.values()) {
        long times =
            matrixResults.faults().getOrDefault(fault, 0L)
                + randomResults.faults().getOrDefault(fault, 0L);
        faults.put(fault.name().toLowerCase(Locale.ROOT), times);
      }
      return faults;
    }

    private List<JsonObject> failures() {
      List<JsonObject> failures = new ArrayList<>();
      matrixResults
          .failures()
          .forEach(each -> failures.add(failure(each, plan.replay(plan.seed, true))));
      randomResults.failures().forEach(each -> failures.add(failure(each, replay(each))));
      return failures;
    }

    private static JsonObject failure(CrashReport.Failure failure, String replay) {
      return new JsonObject()
          .with("when", failure.when())
          .with("violation", failure.why())
          .with("replay", replay);
    }

    private String replay(CrashReport.Failure failure) {
      return plan.replay(Objects.requireNonNull(seeds.get(failure)), false);
    }

    String text() {
      StringBuilder text = new StringBuilder();
      text.append(
          String.format(
              Locale.ROOT,
              "%s, seed %d, %d random runs: %s, in %.1f s\n",
              WORD,
              plan.seed,
              plan.runs,
              SimReport.verdict(passed()),
              wallSeconds));
      if (Coverage.replacesCounters()) {
        text.append(Coverage.text(Map.of("faults", faults()), neverFired()));
      } else {
        append(text, "every crash point of a workload", matrixResults.cases());
        append(text, "random runs", randomResults.cases());
        text.append("  faults: ").append(ScenarioReport.counts(faults())).append('\n');
        text.append(ScenarioReport.untested(neverFired()));
      }
      for (JsonObject failure : failures()) {
        text.append(failure.get("when")).append(": ").append(failure.get("violation"));
        text.append("\n  again with: ").append(failure.get("replay")).append('\n');
      }
      return text.toString();
    }

    private static void append(StringBuilder text, String head, Map<String, Long> cases) {
      if (!cases.isEmpty()) {
        text.append("  ").append(head).append('\n');
        cases.forEach(
            (kind, count) ->
                text.append(String.format(Locale.ROOT, "    %,10d  %s\n", count, kind)));
      }
    }
  }

  public SimReport run(Progress progress) {
    long startNanos = System.nanoTime();
    CrashReport matrixResults = new CrashReport();
    if (matrix) {
      CrashMatrix<?> logMatrix = CrashMatrix.of(new LogWorkload()).withSeed(seed);
      matrixResults.add(
          logMatrix.run(
              (done, total) -> progress.showCompleted(done, total, "crash points of a log")));
      matrixResults.add(
          logMatrix.runFlips(
              (done, total) -> progress.showCompleted(done, total, "sectors of a log")));
      matrixResults.add(
          CrashMatrix.of(new StoreWorkload())
              .withSeed(seed)
              .run(
                  (done, total) -> progress.showCompleted(done, total, "crash points of a store")));
      CrashMatrix<?> replica = CrashMatrix.of(StoreWorkload.ofReplica()).withSeed(seed);
      matrixResults.add(
          replica.run(
              (done, total) -> progress.showCompleted(done, total, "crash points of a replica")));
      matrixResults.add(
          replica.runFlips(
              (done, total) -> progress.showCompleted(done, total, "sectors of a replica")));
    }
    CrashReport randomResults = new CrashReport();
    Map<CrashReport.Failure, Long> seeds = new ConcurrentHashMap<>();
    AtomicInteger finishedRuns = new AtomicInteger();
    ParallelSeeds.run(
            ParallelSeeds.range(seed, runs),
            each -> {
              CrashReport report = LogCrashScenario.run(each);
              report.add(StoreCrashScenario.run(each));
              report.add(StoreCrashScenario.runReplica(each));
              report.failures().forEach(failure -> seeds.put(failure, each));
              progress.showCompleted(finishedRuns.incrementAndGet(), runs, "runs");
              return report;
            })
        .forEach(randomResults::add);
    return new Outcome(
            this, matrixResults, randomResults, seeds, (System.nanoTime() - startNanos) / 1e9)
        .report();
  }

  private String replay(long failedSeed, boolean inMatrix) {
    return Launcher.name()
        + " sim "
        + WORD
        + (inMatrix ? "" : " --no-matrix")
        + " --runs "
        + (inMatrix ? 0 : 1)
        + " --seed "
        + failedSeed;
  }
}
