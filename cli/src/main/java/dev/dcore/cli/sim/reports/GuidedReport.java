package dev.dcore.cli.sim.reports;

import dev.dcore.node.admin.JsonObject;
import dev.dcore.sim.guided.GuidedSearch;
import java.util.Locale;

/// Renders the result of a guided search (`--guided`) as JSON and as text.
public record GuidedReport(long firstSeed, GuidedSearch.Status status, double wallSeconds) {
  boolean passed() {
    return status.failure().isEmpty();
  }

  /// Builds a report of the search.
  ///
  /// @param subject a description of what was simulated, such as `raft, 5 nodes`
  /// @param run the JSON result to which the verdict and the search statistics are added
  public SimReport report(String subject, JsonObject run) {
    JsonObject search =
        new JsonObject()
            .with("firstSeed", firstSeed)
            .with("runs", status.runs())
            .with("forked", status.forked())
            .with("states", status.states())
            .with("wallSeconds", SimReport.rounded(wallSeconds));
    return new SimReport(passed(), run, text(subject)).withVerdict(passed()).with("guided", search);
  }

  private String text(String subject) {
    return String.format(
        Locale.ROOT,
        "%s, guided from seed %d: "
            + (passed() ? "no failure in %,d runs" : "run %,d fails")
            + ", in %.1f s\n  %,d abstract states reached; %,d of the runs were forks\n",
        subject,
        firstSeed,
        status.runs(),
        wallSeconds,
        status.states(),
        status.forked());
  }
}
