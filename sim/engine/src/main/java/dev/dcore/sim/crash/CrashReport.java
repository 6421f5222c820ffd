package dev.dcore.sim.crash;

import dev.dcore.kernel.annotations.Api;
import dev.dcore.kernel.annotations.Internal;
import dev.dcore.sim.persistence.DiskCounts;
import dev.dcore.sim.persistence.DiskFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The result of a crash test: the number of cases of each kind, the disk faults that occurred, and
/// the failed cases.
@Api
public final class CrashReport {
  /// The maximum number of failures that are kept. Further failures are only counted.
  public static final int FAILURES_MAX = 20;

  /// A case that failed.
  ///
  /// @param when a description of the crashes and corruption
  /// @param why the condition that was violated
  public record Failure(String when, String why) {
    @Override
    public String toString() {
      return when + ": " + why;
    }
  }

  private final Map<String, Long> cases = new LinkedHashMap<>();
  private final DiskCounts faults = new DiskCounts();
  private long tried;
  private long virtualNanos;
  private long events;
  private final List<Failure> failures = new ArrayList<>();
  private long failed;

  /// Creates an empty report.
  ///
  /// @hidden
  @Internal
  public CrashReport() {}

  /// Counts cases of the given kind.
  ///
  /// @hidden
  @Internal
  public void add(String kind, long count) {
    cases.merge(kind, count, Long::sum);
  }

  /// Adds the statistics of a machine that has finished.
  ///
  /// @hidden
  @Internal
  public void add(CrashMachine machine) {
    tried++;
    faults.add(machine.disk().counts());
    virtualNanos += machine.nowNanos();
    events += machine.events();
  }

  /// Records a failed case.
  ///
  /// @hidden
  @Internal
  public void fail(String when, Throwable why) {
    failed++;
    if (failures.size() < FAILURES_MAX) {
      failures.add(new Failure(when, describe(why)));
    }
  }

  /// Merges another report into this one.
  ///
  /// @hidden
  @Internal
  public void add(CrashReport other) {
    other.cases.forEach(this::add);
    tried += other.tried;
    faults.add(other.faults);
    virtualNanos += other.virtualNanos;
    events += other.events;
    failed += other.failed;
    for (Failure failure : other.failures) {
      if (failures.size() < FAILURES_MAX) {
        failures.add(failure);
      }
    }
  }

  /// Returns the number of cases of each kind and outcome.
  public Map<String, Long> cases() {
    return Collections.unmodifiableMap(cases);
  }

  /// Returns the total number of cases. Each case runs on its own simulated machine.
  public long tried() {
    return tried;
  }

  /// Returns how often each kind of disk fault occurred. Use it to confirm that the test really
  /// injected faults.
  public Map<DiskFault, Long> faults() {
    return faults.all();
  }

  /// Returns the virtual time of all machines combined.
  public double virtualSeconds() {
    return virtualNanos / 1e9;
  }

  /// Returns the number of events on all machines combined.
  public long events() {
    return events;
  }

  /// Returns the number of failed cases, which may exceed the size of [#failures].
  public long failed() {
    return failed;
  }

  /// Returns the first failures, at most [#FAILURES_MAX].
  public List<Failure> failures() {
    return Collections.unmodifiableList(failures);
  }

  /// Asserts that no case failed.
  ///
  /// @throws AssertionError listing the first failures, if there are any
  public void assertPassed() {
    if (failed > 0) {
      throw new AssertionError(
          failed
              + " cases failed, starting with:\n  "
              + failures.stream().map(Failure::toString).collect(Collectors.joining("\n  ")));
    }
  }

  @Override
  public String toString() {
    return "cases " + cases + ", faults " + faults.all() + ", failed " + failed;
  }

  private static String describe(Throwable why) {
    String message = why.getMessage();
    return why instanceof AssertionError && message != null ? message : why.toString();
  }
}
