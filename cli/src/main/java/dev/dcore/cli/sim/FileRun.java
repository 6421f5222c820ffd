package dev.dcore.cli.sim;

import dev.dcore.sim.chaos.FaultKind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The end of one run of a [SourceFile].
///
/// @param why it failed, in one sentence; null if it passed
/// @param details lines that explain it, such as the stacks of a deadlock, or why it was skipped;
///   may be empty
/// @param endless whether it had to be stopped
/// @param nanos of virtual time that passed
/// @param faults that had an effect, by kind; empty if they never began
/// @param applicationFailures each exception that ended an application, a process or its thread, in
///   words
/// @param warnings what can hide a mistake from it
/// @param lately the last events, one a line
/// @param reached each situation of `sometimes`, and whether this run reached it
record FileRun(
    long seed,
    @Nullable String why,
    String details,
    boolean endless,
    String traceHash,
    long nanos,
    Map<FaultKind, Integer> faults,
    List<String> applicationFailures,
    List<String> warnings,
    List<String> lately,
    Map<String, Boolean> reached) {
  /// A run of which only the verdict is known.
  static FileRun of(long seed, @Nullable String why) {
    return new FileRun(
        seed, why, "", false, "", 0, Map.of(), List.of(), List.of(), List.of(), Map.of());
  }

  boolean passed() {
    return why == null;
  }

  /// Whether a failed assumption has ended it.
  boolean skipped() {
    return passed() && !details.isEmpty();
  }

  /// Returns why the run failed. It must not have passed.
  String failure() {
    return Objects.requireNonNull(why);
  }

  /// Returns why the run failed, or an empty text if it passed, as the simulator's API expects.
  String violation() {
    return Objects.requireNonNullElse(why, "");
  }

  double seconds() {
    return nanos / 1e9;
  }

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
        lately,
        reached);
  }

  /// Whether it went as another run of the same seed.
  boolean equalTo(FileRun again) {
    return endless
        || again.endless
        || (Objects.equals(why, again.why) && traceHash.equals(again.traceHash));
  }
}
