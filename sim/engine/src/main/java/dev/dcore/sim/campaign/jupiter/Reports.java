package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.threads.Carrier;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// What a test publishes through a `TestReporter`. A report needs each entry once, so only one run
/// of the lowest seed counts. Thread-safe.
final class Reports {
  private long lowestSeed = Long.MAX_VALUE;
  private List<ReportEntry> entries = List.of();

  /// Returns the listener for one run.
  TestExecutionListener ofSeed(long seed) {
    List<ReportEntry> published = new ArrayList<>();
    boolean _ = Carrier.outside(() -> keepIfLowest(seed, published));
    return new TestExecutionListener() {
      @Override
      public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        published.add(entry);
      }
    };
  }

  private synchronized boolean keepIfLowest(long seed, List<ReportEntry> published) {
    if (seed >= lowestSeed) {
      return false;
    }
    lowestSeed = seed;
    entries = published;
    return true;
  }

  /// Call it after the runs have ended.
  synchronized List<ReportEntry> entries() {
    return List.copyOf(entries);
  }
}
