package dev.dcore.sim.measure;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.Tag;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.kernel.internal.ports.Command;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.NetworkTap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Measures how fast a change of one node's metadata reaches all nodes, and how often it is
/// transmitted.
///
/// The change is part of a *claim*, the node's description of itself, which other nodes forward
/// byte for byte. [CarriedClaim] finds these bytes in datagrams (gossip) and in stream frames
/// (anti-entropy). If the node refutes a suspicion meanwhile, it issues a new claim with the same
/// metadata. Transmissions of that new claim are not counted.
final class UpdateSpread {
  /// The value of a duration whose event did not happen within the time limit.
  static final long NEVER = Long.MAX_VALUE;

  /// How long counting continues after all members have the update, so that its gossip can die
  /// down.
  private static final long REST_NANOS = Duration.ofSeconds(4).toNanos();

  private static final long LIMIT_NANOS = Duration.ofSeconds(60).toNanos();
  private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();

  /// The measurements of one update.
  ///
  /// @param allKnowNanos the time until all nodes had the update, or [#NEVER]
  /// @param sendsMean how many datagrams carried the update, averaged over all running nodes
  /// @param sendsMax the largest number of such datagrams that one node sent
  /// @param reconciled the total number of stream frames that carried the update
  record Sample(long allKnowNanos, double sendsMean, int sendsMax, long reconciled) {}

  private final MeasuredCluster cluster;

  UpdateSpread(MeasuredCluster cluster) {
    this.cluster = cluster;
  }

  /// Measures this many updates in sequence, each on a random node.
  List<Sample> run(int updates) {
    Choice owner = cluster.choices("update").choice("owner");
    List<SimProcess> processes = cluster.simulation().processes();
    List<Sample> samples = new ArrayList<>();
    for (int i = 0; i < updates; i++) {
      samples.add(update(processes.get(owner.below(processes.size())), i));
    }
    return samples;
  }

  private Sample update(SimProcess owner, int number) {
    UpdateTracker tracker = new UpdateTracker(owner, "update-" + number + ".");
    cluster.watch().listen(tracker);
    cluster.simulation().network().tap(tracker);
    owner.command(
        new Command.SetMetadata(new Metadata(List.of(new Tag("measured", tracker.value)))));
    long limit = cluster.now() + LIMIT_NANOS;
    while (tracker.allKnowNanos == NEVER && cluster.now() < limit) {
      cluster.simulation().runFor(POLL_NANOS);
    }
    cluster.simulation().runFor(REST_NANOS);
    cluster.simulation().network().tap(NetworkTap.NONE);
    cluster.watch().unlisten(tracker);
    return tracker.sample();
  }

  private final class UpdateTracker implements ViewWatch.Listener, NetworkTap {
    private final String value;
    private final CarriedClaim claim;
    private final int subject;
    private final long beganNanos = cluster.now();
    private final BitSet unaware = cluster.running();
    private final int nodes = unaware.cardinality();
    private final int[] sends = new int[cluster.simulation().processes().size()];
    private long allKnowNanos = NEVER;
    private long reconciled;

    /// Creates a tracker for one update.
    ///
    /// @param value the tag value that identifies the update. It ends in a delimiter, so that it is
    ///   not a prefix of another update's value
    UpdateTracker(SimProcess owner, String value) {
      this.value = value;
      this.claim =
          new CarriedClaim(
              Invariant.present(cluster.watch().id(owner.index()), "the node has not started"),
              value);
      this.subject = owner.index();
    }

    Sample sample() {
      long sum = 0;
      int max = 0;
      for (int each : sends) {
        sum += each;
        max = Math.max(max, each);
      }
      return new Sample(allKnowNanos, (double) sum / nodes, max, reconciled);
    }

    @Override
    public void changed(SimProcess observer, int member, MemberEvent event) {
      if (member != subject || !unaware.get(observer.index())) {
        return;
      }
      List<Tag> tags = event.member().metadata().tags();
      if (!tags.isEmpty() && tags.getFirst().value().equals(value)) {
        unaware.clear(observer.index());
        if (unaware.isEmpty()) {
          allKnowNanos = cluster.now() - beganNanos;
        }
      }
    }

    @Override
    public void datagram(int from, byte[] frame) {
      if (claim.isIn(frame)) {
        sends[from]++;
      }
    }

    @Override
    public void streamFrame(int from, int to, byte[] frame) {
      if (claim.isIn(frame)) {
        reconciled++;
      }
    }
  }
}
