package dev.dcore.sim.monitoring.evidence;

import dev.dcore.sim.chaos.FaultKind;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// What one run has tested, or several runs together. Not thread-safe.
public final class Evidence {
  /// With random names in its paths, each seed has new places. Only the first in alphabetical order
  /// are kept, so the order of runs and shards does not matter.
  static final int PLACES_MAX = 2_000;

  /// What a place lacks if the program reached it only after the faults had ended.
  public static final String ANY_FAULT = "any fault, because it came after the faults had ended";

  private final Map<Count, Long> counts = new TreeMap<>();
  private final Map<String, Boolean> reached = new LinkedHashMap<>();
  private final Map<String, Boolean> calls = new TreeMap<>();
  private final Map<FaultKind, Boolean> relevantFaults = new TreeMap<>();
  private final NavigableMap<String, Map<String, Boolean>> places = new TreeMap<>();

  public void count(Count what, long times) {
    counts.merge(what, times, Long::sum);
  }

  /// Records a `sometimes` property: a situation that at least one run should reach.
  public void sometimes(String situation, boolean holds) {
    reached.merge(situation, holds, Boolean::logicalOr);
  }

  /// Records a kind of call, such as `POST to shop`.
  public void call(String kind, boolean succeeded) {
    calls.merge(kind, succeeded, Boolean::logicalOr);
  }

  /// Records whether a run used what this kind of fault strikes, such as a disk.
  public void fault(FaultKind kind, boolean isRelevant) {
    relevantFaults.merge(kind, isRelevant, Boolean::logicalOr);
  }

  /// Records that a fault can strike at a place in the program, and whether it has.
  public void place(String place, String fault, boolean struck) {
    Map<String, Boolean> faults = places.computeIfAbsent(place, _ -> new TreeMap<>());
    faults.merge(fault, struck, Boolean::logicalOr);
    if (faults.size() > 1) {
      faults.remove(ANY_FAULT);
    }
    if (places.size() > PLACES_MAX) {
      places.pollLastEntry();
    }
  }

  public void add(Evidence other) {
    other.counts.forEach(this::count);
    other.reached.forEach(this::sometimes);
    other.calls.forEach(this::call);
    other.relevantFaults.forEach(this::fault);
    other.places.forEach(
        (place, faults) -> faults.forEach((fault, struck) -> place(place, fault, struck)));
  }

  public long total(Count what) {
    return counts.getOrDefault(what, 0L);
  }

  /// For each `sometimes` property, whether it has held.
  public Map<String, Boolean> reached() {
    return Collections.unmodifiableMap(reached);
  }

  /// For each kind of call, whether one has succeeded.
  public Map<String, Boolean> calls() {
    return Collections.unmodifiableMap(calls);
  }

  /// For each kind of fault, whether it could have affected any run.
  public Map<FaultKind, Boolean> relevantFaults() {
    return Collections.unmodifiableMap(relevantFaults);
  }

  /// Whether all HTTP requests failed or, without any, all connections were refused.
  public boolean hasOnlyFailedRequests() {
    return Count.OF_REQUESTS.stream().anyMatch(each -> total(each) > 0)
        ? total(Count.SUCCEEDED) + total(Count.UPGRADED) == 0
        : !calls.isEmpty() && !calls.containsValue(true);
  }

  /// For each place, the faults that can strike there, and whether they have.
  public Map<String, Map<String, Boolean>> places() {
    return Collections.unmodifiableMap(places);
  }
}
