package dev.dcore.checks.suites;

import dev.dcore.sim.program.Simulated;
import java.util.regex.Pattern;

/// How a test that passes on a real JVM has ended in the simulator. What is not recognized as a
/// refusal or a hang is a failure.
record Verdict(Kind kind, long seed, String test, String why) {
  enum Kind {
    PASSED,
    /// The simulator has named a call that it cannot simulate.
    REFUSED,
    FAILED,
    /// A deadlock, a limit of the run, or JUnit's timeout.
    HUNG;

    private static final Pattern UNSUPPORTED =
        Pattern.compile("UnsupportedOperationException: .*simulat");
    private static final Pattern TIMEOUT = Pattern.compile("^.*timed out after");
    private static final Pattern STUCK =
        Pattern.compile("deadlock|without blocking|Simulated\\.(wait|turn)Limit");

    /// For a test that JUnit has finished, as [SuiteRunner] reports it.
    static Kind of(String event) {
      if (event.equals(SuiteRunner.PASSED)) {
        return PASSED;
      }
      if (TIMEOUT.matcher(event).find()) {
        return HUNG;
      }
      return UNSUPPORTED.matcher(event).find() ? REFUSED : FAILED;
    }

    /// For a test during which the run has ended.
    static Kind of(Simulated.Outcome outcome) {
      if (STUCK.matcher(outcome.why()).find()) {
        return HUNG;
      }
      return outcome.details().contains("Throwable: on the thread \"") ? REFUSED : FAILED;
    }
  }

  /// Shortens the unique ID to `Class.method#invocation`, and the reason to its first line.
  static Verdict of(Kind kind, long seed, String id, String why) {
    String test =
        id.replaceFirst(".*?\\[class:[\\w.]*\\.", "")
            .replaceAll("]/\\[[\\w-]+:", ".")
            .replaceAll("\\(.*\\)|\\.(?=#)|]", "");
    return new Verdict(kind, seed, test, why.lines().findFirst().orElse(""));
  }

  /// The inverse of [#toString].
  static Verdict parse(String line) {
    String[] fields = line.split("\t", 4);
    return new Verdict(Kind.valueOf(fields[0]), Long.parseLong(fields[1]), fields[2], fields[3]);
  }

  @Override
  public String toString() {
    return kind + "\t" + seed + "\t" + test + "\t" + why;
  }
}
