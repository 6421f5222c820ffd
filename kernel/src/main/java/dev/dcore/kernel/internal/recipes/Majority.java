package dev.dcore.kernel.internal.recipes;

import dev.dcore.kernel.chaos.Fault;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Computes whether a replicated store keeps a majority of its voters under injected faults.
public final class Majority {
  private Majority() {}

  /// Returns whether the store still has a majority. It does if some working voter can communicate
  /// in both directions with enough other working voters to become the leader.
  ///
  /// @param voters the names of all voters
  /// @param stopped the voters that are not running
  /// @param faults the active faults
  public static boolean remains(List<String> voters, Set<String> stopped, List<Fault> faults) {
    List<String> working =
        voters.stream()
            .filter(each -> !stopped.contains(each))
            .filter(
                each ->
                    faults.stream()
                        .noneMatch(fault -> fault.stopsReplica() && fault.victim().equals(each)))
            .toList();
    return working.stream()
        .anyMatch(
            leader -> {
              long reachable =
                  working.stream().filter(each -> hearEachOther(leader, each, faults)).count();
              return reachable > voters.size() / 2;
            });
  }

  /// Returns whether adding the fault `next` could cost the store its majority. A voter that is
  /// suspected of being down may in fact be running. This method therefore tries every combination
  /// of suspected voters being up or down, so that a false suspicion cannot make the fault look
  /// safe.
  ///
  /// @param suspected the voters that are suspected or declared dead
  /// @param faults the active faults
  public static boolean mayBeLost(
      List<String> voters,
      Set<String> stopped,
      Set<String> suspected,
      List<Fault> faults,
      Fault next) {
    List<Fault> withNext = new ArrayList<>(faults);
    withNext.add(next);
    List<String> suspectedVoters = voters.stream().filter(suspected::contains).toList();
    for (long downMask = 0; downMask < 1L << suspectedVoters.size(); downMask++) {
      Set<String> assumedDown = new TreeSet<>(stopped);
      BitSet.valueOf(new long[] {downMask}).stream()
          .forEach(index -> assumedDown.add(suspectedVoters.get(index)));
      if (remains(voters, assumedDown, faults) && !remains(voters, assumedDown, withNext)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether no fault cuts the link between two members, in either direction.
  public static boolean hearEachOther(String one, String other, List<Fault> faults) {
    return faults.stream()
        .noneMatch(fault -> fault.link(one, other).isCut() || fault.link(other, one).isCut());
  }
}
