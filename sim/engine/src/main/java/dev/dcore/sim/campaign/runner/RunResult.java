package dev.dcore.sim.campaign.runner;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.evidence.Evidence;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The result of one simulated run of a [Target].
///
/// @param why the reason for the failure, in one sentence; null if the run passed
/// @param details further lines, such as the stacks of a deadlock or why the run was skipped; may
///   be empty
/// @param timedOut whether a watchdog had to stop the run
/// @param nanos the elapsed virtual time
/// @param hasMachines whether the run had processes or nodes, which faults can strike
/// @param faults how many faults of each kind had an effect; empty if fault injection never started
/// @param applicationFailures describes each exception that ended an application, process or thread
/// @param warnings conditions that may have hidden a bug
/// @param exemptions what the run did not explore because it met exempt classes
/// @param recentEvents the last events, one per line
/// @param evidence what the run has tested
public record RunResult(
    long seed,
    @Nullable String why,
    String details,
    boolean timedOut,
    String traceHash,
    long nanos,
    boolean hasMachines,
    Map<FaultKind, Integer> faults,
    List<String> applicationFailures,
    List<String> warnings,
    List<String> exemptions,
    List<String> recentEvents,
    Evidence evidence) {
  /// Creates a result that has only a verdict, with no trace or statistics.
  public static RunResult of(long seed, @Nullable String why) {
    return new RunResult(
        seed,
        why,
        "",
        false,
        "",
        0,
        false,
        Collections.emptyMap(),
        List.of(),
        List.of(),
        List.of(),
        List.of(),
        new Evidence());
  }

  /// Returns the result with a line before its details, unless it has passed.
  RunResult withNote(String note) {
    return passed()
        ? this
        : new RunResult(
            seed,
            why,
            note + "\n" + details,
            timedOut,
            traceHash,
            nanos,
            hasMachines,
            faults,
            applicationFailures,
            warnings,
            exemptions,
            recentEvents,
            evidence);
  }

  public boolean passed() {
    return why == null;
  }

  /// Returns whether a failed JUnit assumption aborted the run. Such a run counts as passed, and it
  /// is the only kind of passed run that has details.
  public boolean skipped() {
    return passed() && !details.isEmpty();
  }

  /// Returns why the run failed. Call it only for a failed run.
  public String failure() {
    return Objects.requireNonNull(why);
  }

  /// Returns why the run failed, or an empty string if it passed. The simulator's API expects the
  /// result in this form.
  public String violation() {
    return Objects.requireNonNullElse(why, "");
  }

  public double seconds() {
    return nanos / 1e9;
  }

  /// Returns a copy that marks the run as forcibly stopped, and as failed for the given reason.
  RunResult stopped(String reason) {
    return new RunResult(
        seed,
        reason,
        details,
        true,
        traceHash,
        nanos,
        hasMachines,
        faults,
        applicationFailures,
        warnings,
        exemptions,
        recentEvents,
        evidence);
  }

  /// Whether another run of the same seed had the same result and trace. A run that was stopped
  /// cannot be compared, and counts as equal.
  boolean equalTo(RunResult other) {
    return timedOut
        || other.timedOut
        || (Objects.equals(why, other.why) && traceHash.equals(other.traceHash));
  }
}
