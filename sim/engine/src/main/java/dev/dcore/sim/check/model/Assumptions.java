package dev.dcore.sim.check.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// What the model checker assumes about a protocol in order to reduce the state space. The search
/// starts with the strongest assumptions, and checks them at every step. If one is [Refuted], the
/// search restarts without that assumption.
///
/// @param timed whether clocks and deadlines are part of the state
/// @param globalsChange whether the state that all nodes share ([Globals]) changes. If it does, the
///   steps of different nodes do not commute
/// @param asymmetricPairs the pairs of nodes that are not interchangeable
/// @param neverStaleTypes the message types that must not be discarded as stale, because a node may
///   ignore such a message at first but act on it later; see [StaleMessages]
record Assumptions(
    boolean timed,
    boolean globalsChange,
    List<List<Integer>> asymmetricPairs,
    List<Integer> neverStaleTypes) {
  Assumptions withTime() {
    return new Assumptions(true, globalsChange, asymmetricPairs, neverStaleTypes);
  }

  Assumptions withChangingGlobals() {
    return new Assumptions(timed, true, asymmetricPairs, neverStaleTypes);
  }

  Assumptions withAsymmetricPair(int first, int second) {
    List<List<Integer>> pairs = new ArrayList<>(asymmetricPairs);
    pairs.add(List.of(first, second));
    pairs.add(List.of(second, first));
    return new Assumptions(timed, globalsChange, pairs, neverStaleTypes);
  }

  Assumptions withNeverStaleTypes(Collection<Integer> types) {
    return new Assumptions(
        timed,
        globalsChange,
        asymmetricPairs,
        Stream.concat(neverStaleTypes.stream(), types.stream()).toList());
  }
}
