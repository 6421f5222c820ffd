package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.sim.runtime.SimProcess;
import java.util.BitSet;

/// Counts the failure detector's false positives: running members that are suspected or declared
/// dead.
///
/// As in Lifeguard (Dadgar, Phillips, Currey 2017, arXiv 1707.00788, section V), every declaration
/// by every node counts, unless it is about a member that the experiment has slowed down.
@Internal
public final class Mistakes implements ViewWatch.Listener {
  private final BitSet slow;
  private final MeasuredCluster cluster;
  private final BitSet falselyDeclaredDead = new BitSet();
  private long declarations;
  private long declarationsByHealthy;
  private long suspicions;

  /// Starts counting.
  ///
  /// @param slow the indexes of the members that the experiment has slowed down. Declaring one of
  ///   them dead is not a mistake
  public Mistakes(MeasuredCluster cluster, BitSet slow) {
    this.cluster = cluster;
    this.slow = slow;
    cluster.watch().listen(this);
  }

  public void end() {
    cluster.watch().unlisten(this);
  }

  /// Returns how often any node falsely declared a member dead (Lifeguard's FP).
  public long declarations() {
    return declarations;
  }

  /// Returns how often a node that was not slowed down falsely declared a member dead (Lifeguard's
  /// FP-).
  public long atHealthy() {
    return declarationsByHealthy;
  }

  /// Returns how often any node falsely suspected a member.
  public long suspicions() {
    return suspicions;
  }

  /// Returns the number of members that at least one node falsely declared dead.
  public int wronged() {
    return falselyDeclaredDead.cardinality();
  }

  @Override
  public void changed(SimProcess observer, int subject, MemberEvent event) {
    if (slow.get(subject) || !cluster.simulation().processes().get(subject).running()) {
      return;
    }
    if (event.kind() == MemberEvent.Kind.SUSPECTED) {
      suspicions++;
    } else if (event.kind() == MemberEvent.Kind.DIED) {
      declarations++;
      declarationsByHealthy += slow.get(observer.index()) ? 0 : 1;
      falselyDeclaredDead.set(subject);
    }
  }
}
