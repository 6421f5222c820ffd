package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.base.Choices;
import dev.dcore.kernel.transport.Address;
import dev.dcore.sim.runtime.SimProcess;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/// Measures false positives of the failure detector with Lifeguard's interval experiment (arXiv
/// 1707.00788, section V). Some members repeatedly stop handling messages, all at the same time,
/// and then resume. Their incoming and outgoing messages are queued, but their timers keep running.
/// This is harder than a full pause, which a process can detect from its late timers.
@Internal
public final class SlowNodes {
  /// One combination of the experiment's parameters, with the paper's letters.
  ///
  /// @param members the number of slow members (C)
  /// @param blockedNanos how long their messages are blocked (D)
  /// @param runningNanos how long they run normally between two blocks (I)
  public record Point(int members, long blockedNanos, long runningNanos) {
    public static Point ofMillis(int members, long blocked, long running) {
      return new Point(
          members, Duration.ofMillis(blocked).toNanos(), Duration.ofMillis(running).toNanos());
    }
  }

  private final MeasuredCluster cluster;
  private final Point point;

  public SlowNodes(MeasuredCluster cluster, Point point) {
    this.cluster = cluster;
    this.point = point;
  }

  /// Repeatedly blocks and releases the slow members until at least the given time has passed, and
  /// returns the false positives. The last cycle is always completed.
  public Mistakes run(long nanos) {
    BitSet slow = pickSlowMembers();
    Mistakes mistakes = new Mistakes(cluster, slow);
    long until = cluster.now() + nanos;
    while (cluster.now() < until) {
      forEachAddress(slow, cluster.simulation().network()::holdMessages);
      cluster.simulation().runFor(point.blockedNanos);
      forEachAddress(slow, cluster.simulation().network()::releaseMessages);
      cluster.simulation().runFor(point.runningNanos);
    }
    mistakes.end();
    return mistakes;
  }

  private BitSet pickSlowMembers() {
    Choices choices = cluster.choices("slow-" + point);
    Choice member = choices.choice("member");
    BitSet slow = new BitSet();
    while (slow.cardinality() < point.members) {
      slow.set(member.below(cluster.simulation().processes().size()));
    }
    return slow;
  }

  private void forEachAddress(BitSet slow, Consumer<Address> action) {
    List<SimProcess> processes = cluster.simulation().processes();
    slow.stream().forEach(index -> action.accept(processes.get(index).address()));
  }
}
