package dev.dcore.sim.searched;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.StableView;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.membership.stable.StableInput;
import dev.dcore.kernel.internal.membership.stable.StableMessage;
import dev.dcore.kernel.internal.membership.stable.StableMessages;
import dev.dcore.kernel.service.Carrier;
import dev.dcore.kernel.service.Channel;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Service;
import dev.dcore.sim.searched.StableNode.Cue;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import java.util.List;
import java.util.function.Consumer;

/// A search in which nodes start with a stable view of all members, then disagree about who is
/// alive.
///
/// @param scripts each node's cues, which start over after a restart. A script's leading `Sees`
///   cues apply from the start
/// @param carrier the carrier for all messages; a real node uses both datagrams and streams
record StableSearch(List<List<Cue>> scripts, Carrier carrier) implements Consumer<Trial> {
  /// The view number after the opening: view 1 lists only the founder, and view 2 lists all nodes.
  private static final long OPENED = 2;

  @Override
  public void accept(Trial trial) {
    SimulatedCluster cluster = trial.start(host -> new Voter(host, scripts, carrier));
    cluster.always("views of the same lineage and number are equal", () -> agree(held(cluster)));
    cluster.sometimes(
        "the view changes", () -> held(cluster).stream().anyMatch(view -> view.number() > OPENED));
  }

  private static List<StableView> held(SimulatedCluster cluster) {
    return cluster.services(Voter.class).stream().flatMap(it -> it.node.held.stream()).toList();
  }

  private static boolean agree(List<StableView> views) {
    for (StableView a : views) {
      for (StableView b : views) {
        if (a.lineage() == b.lineage() && a.number() == b.number() && !a.equals(b)) {
          return false;
        }
      }
    }
    return true;
  }

  /// Returns all nodes after the first of them has begun a lineage and admitted the others.
  private static List<StableNode> open(List<NodeId> ids, List<Member> members) {
    List<StableNode> nodes =
        ids.stream().map(id -> new StableNode(new NodeIdentity(id, 1), members)).toList();
    nodes.getFirst().perform(new Cue.Considers());
    for (boolean sent = true; sent; ) {
      sent = false;
      for (int from = 0; from < nodes.size(); from++) {
        for (StableNode.Sent each : nodes.get(from).takeUnsent()) {
          sent = true;
          StableNode to = nodes.get(ids.indexOf(each.to()));
          to.step(new StableInput.Received(ids.get(from), each.message()));
        }
      }
    }
    return nodes;
  }

  /// Connects a [StableNode] to the network.
  private static final class Voter implements Service {
    private final Host host;
    private final List<List<Cue>> scripts;
    private final Channel<StableMessage> peers;
    private final Script<Cue> script;
    private StableNode node;

    Voter(Host host, List<List<Cue>> scripts, Carrier carrier) {
      this.host = host;
      this.scripts = scripts;
      peers = Wire.channel(host, StableMessages.TABLE, carrier, this::onMessage);
      script = new Script<>(host, this::perform);
    }

    @Override
    public void start(NodeIdentity self) {
      List<Member> members = host.members();
      List<NodeId> ids = members.stream().map(Member::id).sorted().toList();
      int index = ids.indexOf(self.id());
      node = self.boot() == 1 ? open(ids, members).get(index) : new StableNode(self, members);
      List<Cue> cues = scripts.get(index);
      cues.stream().takeWhile(Cue.Sees.class::isInstance).forEach(node::perform);
      script.play(cues.stream().dropWhile(Cue.Sees.class::isInstance).toList());
    }

    private void onMessage(NodeId from, StableMessage message) {
      node.step(new StableInput.Received(from, message));
      flush();
    }

    private void perform(Cue cue) {
      node.perform(cue);
      flush();
    }

    private void flush() {
      node.takeUnsent().forEach(each -> peers.send(each.to(), each.message()));
    }
  }
}
