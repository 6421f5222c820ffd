package dev.dcore.sim.campaign.jupiter;

import dev.dcore.sim.threads.Carrier;
import java.util.ArrayList;
import java.util.List;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Which tests a program executes, and what they publish through a `TestReporter`. A report needs
/// each entry once, so only one run of the lowest seed counts. Thread-safe.
final class Reports {
  private long lowestSeed = Long.MAX_VALUE;
  private List<ReportEntry> entries = List.of();
  private List<UniqueId> tests = List.of();

  /// Returns the listener for one run.
  TestExecutionListener ofSeed(long seed) {
    List<ReportEntry> published = new ArrayList<>();
    List<UniqueId> started = new ArrayList<>();
    boolean _ = Carrier.outside(() -> keepIfLowest(seed, published, started));
    return new TestExecutionListener() {
      @Override
      public void executionStarted(TestIdentifier node) {
        started.add(node.getUniqueIdObject());
      }

      @Override
      public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        published.add(entry);
      }
    };
  }

  private synchronized boolean keepIfLowest(
      long seed, List<ReportEntry> published, List<UniqueId> started) {
    if (seed >= lowestSeed) {
      return false;
    }
    lowestSeed = seed;
    entries = published;
    tests = started;
    return true;
  }

  /// Call it after the runs have ended.
  synchronized List<ReportEntry> entries() {
    return List.copyOf(entries);
  }

  /// Returns the tests and containers that have started. Call it after the runs have ended.
  synchronized List<UniqueId> started() {
    return List.copyOf(tests);
  }
}
