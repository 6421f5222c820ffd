package dev.dcore.cli.sim;

import dev.dcore.sim.chaos.FaultKind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The result of one simulated run of a user's [SourceFile].
///
/// @param why the reason for the failure, in one sentence; null if the run passed
/// @param details further lines, such as the stacks of a deadlock or why the run was skipped; may
///   be empty
/// @param timedOut whether [RunLimit] had to stop the run
/// @param nanos the elapsed virtual time
/// @param faults how many faults of each kind had an effect; empty if fault injection never started
/// @param applicationFailures describes each exception that ended an application, process or thread
/// @param warnings conditions that may have hidden a bug
/// @param recentEvents the last events, one per line
/// @param reached for each `sometimes` property, whether it ever held in this run
record FileRun(
    long seed,
    @Nullable String why,
    String details,
    boolean timedOut,
    String traceHash,
    long nanos,
    Map<FaultKind, Integer> faults,
    List<String> applicationFailures,
    List<String> warnings,
    List<String> recentEvents,
    Map<String, Boolean> reached) {
  /// Creates a result that has only a verdict, with no trace or statistics.
  static FileRun of(long seed, @Nullable String why) {
    return new FileRun(
        seed, why, "", false, "", 0, Map.of(), List.of(), List.of(), List.of(), Map.of());
  }

  boolean passed() {
    return why == null;
  }

  /// Returns whether a failed JUnit assumption aborted the run. Such a run counts as passed, and it
  /// is the only kind of passed run that has details.
  boolean skipped() {
    return passed() && !details.isEmpty();
  }

  /// Returns why the run failed. Call it only for a failed run.
  String failure() {
    return Objects.requireNonNull(why);
  }

  /// Returns why the run failed, or an empty string if it passed. The simulator's API expects the
  /// result in this form.
  String violation() {
    return Objects.requireNonNullElse(why, "");
  }

  double seconds() {
    return nanos / 1e9;
  }

  /// Returns a copy that marks the run as forcibly stopped, and as failed for the given reason.
  FileRun stopped(String reason) {
    return new FileRun(
        seed,
        reason,
        details,
        true,
        traceHash,
        nanos,
        faults,
        applicationFailures,
        warnings,
        recentEvents,
        reached);
  }

  /// Whether another run of the same seed had the same result and trace. A run that was stopped
  /// cannot be compared, and counts as equal.
  boolean equalTo(FileRun other) {
    return timedOut
        || other.timedOut
        || (Objects.equals(why, other.why) && traceHash.equals(other.traceHash));
  }
}
