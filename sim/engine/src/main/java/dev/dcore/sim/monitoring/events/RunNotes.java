package dev.dcore.sim.monitoring.events;

import dev.dcore.sim.chaos.FaultKind;
import dev.dcore.sim.monitoring.evidence.Evidence;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What a run has and has not tested, whatever its verdict is.
///
/// @param hasThreads whether it ran a program, and not only nodes without threads
/// @param hasMachines whether it had processes or nodes, which faults can strike
/// @param faults how many faults of each kind had an effect; empty if fault injection never started
/// @param exemptions what it did not explore because it met exempt classes
/// @param checkedPackages where it looked for data races
/// @param applicationFailures describes each exception that ended an application, process or thread
public record RunNotes(
    boolean hasThreads,
    boolean hasMachines,
    Map<FaultKind, Integer> faults,
    Evidence evidence,
    List<Caveat> warnings,
    List<String> exemptions,
    List<String> checkedPackages,
    List<String> applicationFailures) {
  public static RunNotes none() {
    return new RunNotes(
        false,
        false,
        Collections.emptyMap(),
        new Evidence(),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  /// Returns the notes of a run whose nodes have no threads.
  public static RunNotes ofNodes(
      Map<FaultKind, Integer> faults, Evidence evidence, List<Caveat> warnings) {
    return new RunNotes(false, true, faults, evidence, warnings, List.of(), List.of(), List.of());
  }

  /// Returns the notes of a seed that has run both simulations.
  public RunNotes plus(RunNotes other) {
    Map<FaultKind, Integer> allFaults = new TreeMap<>(faults);
    other.faults.forEach((kind, times) -> allFaults.merge(kind, times, Integer::sum));
    Evidence allEvidence = new Evidence();
    allEvidence.add(evidence);
    allEvidence.add(other.evidence);
    return new RunNotes(
        hasThreads || other.hasThreads,
        hasMachines || other.hasMachines,
        allFaults,
        allEvidence,
        union(warnings, other.warnings),
        union(exemptions, other.exemptions),
        union(checkedPackages, other.checkedPackages),
        Stream.concat(applicationFailures.stream(), other.applicationFailures.stream()).toList());
  }

  private static <T> List<T> union(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().toList();
  }
}
