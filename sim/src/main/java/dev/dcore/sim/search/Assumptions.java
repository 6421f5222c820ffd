package dev.dcore.sim.search;

import java.util.ArrayList;
import java.util.List;

/// What a search has learnt about the protocol. It begins by assuming the simplest case, and checks
/// every step against that.
///
/// @param timed whether clocks and deadlines are part of the state
/// @param globalsChange whether the [Globals] change, which makes steps of different nodes
///   dependent
/// @param apart pairs of nodes that are not interchangeable
record Assumptions(boolean timed, boolean globalsChange, List<List<Integer>> apart) {
  Assumptions withTime() {
    return new Assumptions(true, globalsChange, apart);
  }

  Assumptions withChangingGlobals() {
    return new Assumptions(timed, true, apart);
  }

  Assumptions withApart(int one, int other) {
    List<List<Integer>> pairs = new ArrayList<>(apart);
    pairs.add(List.of(one, other));
    pairs.add(List.of(other, one));
    return new Assumptions(timed, globalsChange, pairs);
  }
}
