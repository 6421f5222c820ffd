package dev.dcore.sim.runtime;

import dev.dcore.kernel.annotations.Internal;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/// A readable description of a fault in a run.
///
/// @param victim the name of the affected node, or [#NETWORK]
/// @param kind the type of fault, such as `power loss`
/// @param words a description that omits the duration, such as `n1 cannot send to n2`
/// @param nanos the planned duration, or 0 if it is unknown. Another fault that hits the victim can
///   end this one early
@Internal
public record Fault(String victim, String kind, String words, long nanos) {
  public static final String NETWORK = "network";
  private static final int NAMES_MAX = 5;

  /// Describes a partition that separates some nodes from the others in both directions.
  ///
  /// @param side the process indexes of those nodes
  public static Fault split(Simulation simulation, BitSet side, long nanos) {
    List<SimProcess> all = simulation.processes();
    boolean sideIsSmaller = 2 * side.cardinality() <= all.size();
    List<String> cutOff =
        all.stream()
            .filter(each -> side.get(each.index()) == sideIsSmaller)
            .map(SimProcess::name)
            .toList();
    String nodes =
        cutOff.size() <= NAMES_MAX ? String.join(", ", cutOff) : cutOff.size() + " nodes";
    String verb = cutOff.size() == 1 ? " is" : " are";
    return new Fault(NETWORK, "partition", nodes + verb + " cut off from the others", nanos);
  }

  /// Returns text such as `n1 cannot send to n2 for 1.9 s`.
  @Override
  public String toString() {
    return nanos == 0 ? words : String.format(Locale.ROOT, "%s for %.1f s", words, nanos / 1e9);
  }
}
