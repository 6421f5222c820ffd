package dev.dcore.sim.measure;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.sim.runtime.SimProcess;
import java.util.BitSet;

/// Counts the failure detector's false positives: running members that are suspected or declared
/// dead.
///
/// As in Lifeguard (Dadgar, Phillips, Currey 2017, arXiv 1707.00788, section V), every declaration
/// by every node counts.
final class Mistakes implements ViewWatch.Listener {
  private final MeasuredCluster cluster;
  private final BitSet falselyDeclaredDead = new BitSet();
  private long declarations;
  private long suspicions;

  /// Starts counting.
  Mistakes(MeasuredCluster cluster) {
    this.cluster = cluster;
    cluster.watch().listen(this);
  }

  /// Returns how often any node falsely declared a member dead (Lifeguard's FP).
  long declarations() {
    return declarations;
  }

  /// Returns how often any node falsely suspected a member.
  long suspicions() {
    return suspicions;
  }

  /// Returns the number of members that at least one node falsely declared dead.
  int wronged() {
    return falselyDeclaredDead.cardinality();
  }

  @Override
  public void changed(SimProcess observer, int subject, MemberEvent event) {
    if (!cluster.simulation().processes().get(subject).running()) {
      return;
    }
    if (event.kind() == MemberEvent.Kind.SUSPECTED) {
      suspicions++;
    } else if (event.kind() == MemberEvent.Kind.DIED) {
      declarations++;
      falselyDeclaredDead.set(subject);
    }
  }
}
