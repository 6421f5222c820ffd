package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.scenario.RunResult;
import org.jspecify.annotations.Nullable;

/// Counts the runs of a campaign.
///
/// @param traceHash the trace hash of the first seed's run; null if there are no runs
/// @param skipped the number of runs that a failed assumption aborted
/// @param verified the number of seeds that `--verify` ran twice with identical results
public record Totals(
    long runs,
    long firstSeed,
    long lastSeed,
    @Nullable String traceHash,
    long skipped,
    long verified) {
  static final Totals NONE = new Totals(0, 0, 0, null, 0, 0);
  static final Totals ONE_VERIFIED = new Totals(0, 0, 0, null, 0, 1);

  static Totals of(RunResult run) {
    return new Totals(1, run.seed(), run.seed(), run.traceHash(), run.skipped() ? 1 : 0, 0);
  }

  Totals plus(Totals other) {
    Totals first = runs == 0 || (other.runs > 0 && other.firstSeed < firstSeed) ? other : this;
    Totals last = runs == 0 || (other.runs > 0 && other.lastSeed > lastSeed) ? other : this;
    return new Totals(
        runs + other.runs,
        first.firstSeed,
        last.lastSeed,
        first.traceHash,
        skipped + other.skipped,
        verified + other.verified);
  }
}
