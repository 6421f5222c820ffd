package dev.dcore.sim.scenario;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.base.Ending;
import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.events.Caveat;
import dev.dcore.sim.monitoring.events.RunNotes;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.threads.Stacks;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The result of one simulated run: of a program, a protocol, a test or a built-in scenario.
///
/// @param traceHash a fingerprint of the run; empty if it simulated nothing, or was abandoned
/// @param nanos the elapsed virtual time
/// @param events the number of simulation events executed
/// @param recentEvents the last events, one per line
/// @param figures a scenario's own metrics, in order
@Internal
@SuppressWarnings("exports") // Only the project's own modules need the types of the details.
public record RunResult(
    long seed,
    Verdict verdict,
    String traceHash,
    long nanos,
    long events,
    List<String> recentEvents,
    RunNotes notes,
    Map<String, Object> figures) {
  /// How and why a run has ended.
  ///
  /// @param violations one sentence for each violation; empty unless the run failed
  /// @param details further lines, such as stacks or why the run was skipped; may be empty
  /// @param thrown the exception that ended the run, if one did
  /// @param picture an HTML page that shows a violation, if there is one
  public record Verdict(
      Ending ending,
      List<String> violations,
      String details,
      @Nullable Throwable thrown,
      @Nullable String picture) {
    public static final Verdict PASSED = new Verdict(Ending.PASSED, List.of(), "", null, null);

    /// Replaying a scenario with `--json` lists all its violations.
    private static final int VIOLATIONS_SHOWN = 10;

    public static Verdict failed(
        Ending ending, String why, String details, @Nullable Throwable thrown) {
      return new Verdict(ending, List.of(why), details, thrown, null);
    }

    /// Returns a violation whose details are the stacks of an exception and its causes, if any.
    public static Verdict violation(String why, @Nullable Throwable thrown) {
      return failed(Ending.VIOLATION, why, thrown == null ? "" : Stacks.of(thrown), thrown);
    }

    public static Verdict skipped(String details, @Nullable Throwable assumption) {
      return new Verdict(Ending.SKIPPED, List.of(), details, assumption, null);
    }

    /// Returns the verdict of a scenario's checkers.
    public static Verdict of(List<String> violations, @Nullable String picture) {
      String others =
          String.join("\n", violations.stream().limit(VIOLATIONS_SHOWN).skip(1).toList());
      return violations.isEmpty()
          ? PASSED
          : new Verdict(Ending.VIOLATION, violations, others, null, picture);
    }
  }

  /// Returns a result that has only a verdict.
  public static RunResult of(long seed, Verdict verdict) {
    return new RunResult(
        seed, verdict, "", 0, 0, List.of(), RunNotes.none(), Collections.emptyMap());
  }

  /// Returns the result of a simulation that has ended.
  public static RunResult of(
      Simulation simulation, Verdict verdict, List<String> recentEvents, RunNotes notes) {
    return new RunResult(
        simulation.seed(),
        verdict,
        simulation.traceHash(),
        simulation.queue().nowNanos(),
        simulation.queue().executed(),
        recentEvents,
        notes,
        Collections.emptyMap());
  }

  /// Returns the result of a scenario.
  public static RunResult of(Simulation simulation, Verdict verdict, Map<String, Object> figures) {
    return of(simulation, verdict, List.of(), RunNotes.none()).with(figures);
  }

  public RunResult with(Map<String, Object> newFigures) {
    return new RunResult(seed, verdict, traceHash, nanos, events, recentEvents, notes, newFigures);
  }

  public RunResult with(long newSeed, Verdict newVerdict, RunNotes newNotes) {
    return new RunResult(
        newSeed, newVerdict, traceHash, nanos, events, recentEvents, newNotes, figures);
  }

  /// Returns a copy that has failed in this way, with the same exception.
  public RunResult failed(Ending ending, String why, String details) {
    return with(seed, Verdict.failed(ending, why, details, thrown()), notes);
  }

  public Ending ending() {
    return verdict.ending;
  }

  /// Whether the run has not failed. A skipped run counts as passed.
  public boolean passed() {
    return verdict.violations.isEmpty();
  }

  public boolean skipped() {
    return ending() == Ending.SKIPPED;
  }

  public boolean timedOut() {
    return ending() == Ending.STOPPED;
  }

  public boolean hasSimulated() {
    return !traceHash.isEmpty() || timedOut();
  }

  public List<String> violations() {
    return verdict.violations;
  }

  /// Returns why the run failed. Call it only for a failed run.
  public String failure() {
    return verdict.violations.getFirst();
  }

  /// Returns why the run failed, or an empty string if it passed.
  public String violation() {
    return passed() ? "" : failure();
  }

  public String details() {
    return verdict.details;
  }

  public @Nullable Throwable thrown() {
    return verdict.thrown;
  }

  public @Nullable String picture() {
    return verdict.picture;
  }

  public Map<FaultKind, Integer> faults() {
    return notes.faults();
  }

  public List<String> warnings() {
    return notes.warnings().stream().map(Caveat::name).toList();
  }

  public double seconds() {
    return nanos / 1e9;
  }

  /// Whether another run of the same seed had the same result and trace. A run that was stopped
  /// cannot be compared, and counts as equal.
  public boolean equalTo(RunResult other) {
    return timedOut()
        || other.timedOut()
        || (violation().equals(other.violation()) && traceHash.equals(other.traceHash));
  }
}
