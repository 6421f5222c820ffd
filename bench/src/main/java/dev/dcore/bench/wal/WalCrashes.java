package dev.dcore.bench.wal;

import dev.dcore.bench.figures.Figure;
import dev.dcore.bench.figures.Row;
import dev.dcore.bench.figures.Samples;
import dev.dcore.sim.crash.CrashMatrix;
import dev.dcore.sim.crash.CrashReport;
import dev.dcore.sim.persistence.log.LogWorkload;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the cases of `./dcore sim crash`, and counts lost writes and undetected corruption in the
/// log.
final class WalCrashes {
  private WalCrashes() {}

  static List<Row> count() {
    CrashMatrix<?> matrix = CrashMatrix.of(new LogWorkload());
    Wal.progress("crashing the log at every possible point");
    Row lost = row("crash matrix: acknowledged writes lost", matrix.run());
    Wal.progress("flipping every byte of the log's files");
    return List.of(lost, row("byte flips: damage not detected", matrix.runFlips()));
  }

  private static Row row(String figure, CrashReport report) {
    @Nullable String firstFailure =
        report.failures().isEmpty() ? null : report.failures().getFirst().toString();
    return Row.of(
        Figure.atMost(figure, "of " + report.tried() + " cases", 0),
        Samples.of((double) report.failed()).withErrors(firstFailure));
  }
}
