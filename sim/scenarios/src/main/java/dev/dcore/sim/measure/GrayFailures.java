package dev.dcore.sim.measure;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.StableMember;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.transport.SimNetwork;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/// Measures how the *stable view*, the member list that nodes agree on by vote, handles gray
/// failures: nodes that are running but only partly reachable. The links between all other nodes
/// are healthy. The experiment follows Suresh et al., "Stable and consistent membership at scale
/// with Rapid", ATC 2018, section 7.
@Internal
public final class GrayFailures {
  /// How long the cluster is observed after the failure starts.
  private static final long OBSERVATION_NANOS = Duration.ofMinutes(2).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();
  private static final long FLAP_NANOS = Duration.ofSeconds(20).toNanos();
  private static final double LOSS = 0.8;

  /// The kinds of gray failures.
  public enum Kind {
    /// The node can send, but receives nothing.
    ONE_WAY_CUT,
    /// A one-way cut that is alternately on and off for 20 seconds.
    FLAPPING,
    /// 80 % of the datagrams and stream segments to the node are lost.
    LOSS
  }

  /// The result of one experiment.
  ///
  /// @param goneNanos the time until no healthy node's stable view listed a faulty node; empty if
  ///   that never happened
  /// @param views the number of view changes since the failure started
  /// @param healthyRemoved the number of healthy nodes that were missing from some healthy node's
  ///   view
  public record Result(OptionalLong goneNanos, long views, int healthyRemoved) {}

  private final MeasuredCluster cluster;
  private final ViewTracker viewTracker = new ViewTracker();

  /// Create this before the cluster starts, so that it observes every view.
  public GrayFailures(MeasuredCluster cluster) {
    this.cluster = cluster;
    cluster.watch().listen(viewTracker);
  }

  /// Advances time until all nodes have the same stable view, which lists them all.
  ///
  /// @return whether that happened within the limit
  public boolean settle(long limitNanos) {
    long until = cluster.now() + limitNanos;
    while (!viewTracker.hasConverged()) {
      if (cluster.now() >= until) {
        return false;
      }
      cluster.simulation().runFor(POLL_NANOS);
    }
    return true;
  }

  /// Injects a failure, and observes the cluster for two minutes.
  ///
  /// @param count the number of nodes that fail, all at once
  public Result run(Kind kind, int count) {
    BitSet faulty = pick(kind, count);
    long initialViewNumber = viewTracker.number();
    viewTracker.begin(faulty);
    long began = cluster.now();
    injectFailure(kind, faulty);
    OptionalLong gone = OptionalLong.empty();
    while (cluster.now() - began < OBSERVATION_NANOS) {
      cluster.simulation().runFor(POLL_NANOS);
      if (gone.isEmpty() && viewTracker.allFaultyRemoved()) {
        gone = OptionalLong.of(cluster.now() - began);
      }
    }
    return new Result(gone, viewTracker.number() - initialViewNumber, viewTracker.removed.size());
  }

  private BitSet pick(Kind kind, int count) {
    Choice member = cluster.choices("gray-" + kind).choice("member");
    BitSet faulty = new BitSet();
    while (faulty.cardinality() < count) {
      faulty.set(member.below(cluster.simulation().processes().size()));
    }
    return faulty;
  }

  private void injectFailure(Kind kind, BitSet faulty) {
    SimNetwork network = cluster.simulation().network();
    switch (kind) {
      case ONE_WAY_CUT -> forEachInboundLink(faulty, network::cut);
      case LOSS -> faulty.stream().forEach(index -> network.lossTo(index, LOSS));
      case FLAPPING -> flap(faulty, true);
    }
  }

  private void flap(BitSet faulty, boolean cut) {
    SimNetwork network = cluster.simulation().network();
    forEachInboundLink(faulty, cut ? network::cut : network::heal);
    cluster.simulation().queue().in(FLAP_NANOS, () -> flap(faulty, !cut));
  }

  private interface LinkAction {
    void change(int from, int to);
  }

  private void forEachInboundLink(BitSet faulty, LinkAction action) {
    for (SimProcess from : cluster.simulation().processes()) {
      faulty.stream()
          .filter(to -> to != from.index())
          .forEach(to -> action.change(from.index(), to));
    }
  }

  private final class ViewTracker implements ViewWatch.Listener {
    private final Map<SimProcess, StableView> views = new LinkedHashMap<>();
    private final Set<NodeId> removed = new LinkedHashSet<>();
    private final Set<NodeId> faultyIds = new LinkedHashSet<>();
    private BitSet faulty = new BitSet();
    private boolean began;
    private long seenDigest;

    void begin(BitSet chosen) {
      faulty = chosen;
      faulty.stream().forEach(index -> faultyIds.add(idOf(index)));
      began = true;
    }

    private NodeId idOf(int index) {
      return Invariant.present(cluster.watch().id(index), "a node has not reported its id");
    }

    // Returns whether all nodes have the same view, and that view lists every node.
    boolean hasConverged() {
      int nodeCount = cluster.simulation().processes().size();
      return views.size() == nodeCount
          && views.values().stream().allMatch(view -> view.size() == nodeCount)
          && views.values().stream().mapToLong(StableView::digest).distinct().count() == 1;
    }

    /// Returns the highest view number on any healthy node.
    long number() {
      return views.entrySet().stream()
          .filter(each -> !faulty.get(each.getKey().index()))
          .mapToLong(each -> each.getValue().number())
          .max()
          .orElse(0);
    }

    // Returns whether the faulty nodes are gone from every healthy node's view.
    boolean allFaultyRemoved() {
      for (Map.Entry<SimProcess, StableView> each : views.entrySet()) {
        if (!faulty.get(each.getKey().index()) && containsFaulty(each.getValue())) {
          return false;
        }
      }
      return true;
    }

    private boolean containsFaulty(StableView view) {
      return view.members().stream().anyMatch(member -> faultyIds.contains(member.id()));
    }

    @Override
    public void changed(SimProcess observer, int subject, MemberEvent event) {}

    @Override
    public void viewed(SimProcess observer, StableView view) {
      views.put(observer, view);
      if (began && !faulty.get(observer.index()) && view.digest() != seenDigest) {
        seenDigest = view.digest();
        Set<NodeId> members = new LinkedHashSet<>();
        view.members().stream().map(StableMember::id).forEach(members::add);
        List<SimProcess> processes = cluster.simulation().processes();
        for (SimProcess process : processes) {
          NodeId id = idOf(process.index());
          if (!faulty.get(process.index()) && !members.contains(id)) {
            removed.add(id);
          }
        }
      }
    }
  }
}
