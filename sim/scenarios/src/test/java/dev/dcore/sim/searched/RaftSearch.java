package dev.dcore.sim.searched;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.raft.Ballot;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftEffect;
import dev.dcore.kernel.internal.raft.RaftInput;
import dev.dcore.sim.searched.RaftNode.Cue;
import dev.dcore.sim.service.SimulatedCluster;
import dev.dcore.sim.service.Trial;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/// An initial state of three Raft nodes, and the properties that must hold in every run from that
/// state.
///
/// @param opening the fixed moves that produce the initial state
/// @param scripts each node's cues for its first incarnation
/// @param reader the node at which a client reads after each commit, or 0 for no reads
/// @param slowDisks whether saves are separate steps, which is required if nodes crash
record RaftSearch(
    List<Move> opening,
    List<List<Cue>> scripts,
    int reader,
    boolean slowDisks,
    boolean preVote,
    Damage damage)
    implements Consumer<Trial> {
  /// A cue for one node, and the delivery of the resulting messages.
  ///
  /// @param reached the nodes that receive messages; messages to other nodes are dropped
  /// @param messages how many messages are delivered before the rest are dropped
  record Move(int node, Cue cue, List<Integer> reached, int messages) {
    static Move of(int node, Cue cue, Integer... reached) {
      return new Move(node, cue, List.of(reached), Integer.MAX_VALUE);
    }

    Move first(int count) {
      return new Move(node, cue, reached, count);
    }
  }

  /// The data that a node finds missing from its disk after a restart. The node then queries its
  /// peers' logs.
  enum Damage {
    NONE,
    LAST_ENTRY,
    BALLOT
  }

  private record Sent(NodeId from, RaftEffect.Send send) {}

  static RaftSearch of(List<Move> opening, List<Cue> n1, List<Cue> n2, List<Cue> n3) {
    return new RaftSearch(opening, List.of(n1, n2, n3), 0, false, false, Damage.NONE);
  }

  RaftSearch readingAt(int node) {
    return new RaftSearch(opening, scripts, node, slowDisks, preVote, damage);
  }

  RaftSearch withSlowDisks() {
    return new RaftSearch(opening, scripts, reader, true, preVote, damage);
  }

  RaftSearch withPreVote() {
    return new RaftSearch(opening, scripts, reader, slowDisks, true, damage);
  }

  RaftSearch losing(Damage lost) {
    return new RaftSearch(opening, scripts, reader, true, preVote, lost);
  }

  /// Plays the opening and returns the resulting nodes.
  List<RaftNode> open(List<NodeId> ids) {
    List<RaftNode> nodes =
        ids.stream()
            .map(
                id ->
                    new RaftNode(
                        new NodeIdentity(id, 1), ids, preVote, Ballot.NONE, List.of(), false))
            .toList();
    for (Move move : opening) {
      Deque<Sent> network = new ArrayDeque<>();
      RaftNode first = nodes.get(move.node() - 1);
      first.perform(move.cue());
      send(first, network);
      for (int left = move.messages(); left > 0 && !network.isEmpty(); ) {
        Sent next = network.removeFirst();
        int to = ids.indexOf(next.send().to());
        if (move.reached().contains(to + 1)) {
          left--;
          nodes.get(to).step(new RaftInput.Received(next.from(), next.send().message()));
          send(nodes.get(to), network);
        }
      }
    }
    return nodes;
  }

  private static void send(RaftNode node, Deque<Sent> network) {
    node.saveAtOnce();
    node.takeSendable().forEach(send -> network.add(new Sent(node.id, send)));
  }

  @Override
  public void accept(Trial trial) {
    SimulatedCluster cluster = trial.start(host -> new RaftService(host, this));
    cluster.always(
        "a term has one leader",
        () -> pairs(cluster, (a, b) -> a == b || a.led.stream().noneMatch(b.led::contains)));
    cluster.always(
        "all nodes commit the same entries",
        () -> pairs(cluster, (a, b) -> b.commit < a.commit || hasCommitted(b.log, a)));
    cluster.always(
        "no node can be elected without a committed entry",
        () -> pairs(cluster, (a, b) -> hasCommitted(b.log, a) || !canWin(b, nodes(cluster))));
    cluster.always(
        "a leader has all that was committed up to its term",
        () ->
            pairs(
                cluster,
                (a, b) ->
                    !b.raft.leads() || b.raft.term() < a.raft.term() || hasCommitted(b.log, a)));
    cluster.always(
        "a read sees all that was committed before it",
        () -> nodes(cluster).stream().noneMatch(node -> node.hasReadStale));
    cluster.sometimes(
        "a new entry is committed",
        () ->
            cluster.services(RaftService.class).stream()
                .anyMatch(it -> it.node.commit > it.opened));
    if (reader > 0) {
      cluster.sometimes(
          "a read is answered", () -> nodes(cluster).stream().anyMatch(node -> node.hasRead));
    }
  }

  private static List<RaftNode> nodes(SimulatedCluster cluster) {
    return cluster.services(RaftService.class).stream().map(each -> each.node).toList();
  }

  private static boolean pairs(SimulatedCluster cluster, BiPredicate<RaftNode, RaftNode> holds) {
    List<RaftNode> nodes = nodes(cluster);
    return nodes.stream().allMatch(a -> nodes.stream().allMatch(b -> holds.test(a, b)));
  }

  private static boolean hasCommitted(List<Entry> log, RaftNode by) {
    for (int i = 0; i < by.commit; i++) {
      if (i >= log.size() || log.get(i).term() != by.log.get(i).term()) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether the candidate could win an election. This detects a lost entry one election
  /// before it is overwritten. Only a voter's saved log counts, because the voter may crash first.
  /// Nodes that know their disk is damaged follow stricter rules, and are excluded.
  private static boolean canWin(RaftNode candidate, List<RaftNode> nodes) {
    List<NodeId> votes =
        nodes.stream()
            .filter(voter -> voter.raft.whole())
            .filter(voter -> voter == candidate || isUpToDate(candidate.log, voter.savedLog))
            .map(voter -> voter.id)
            .toList();
    return candidate.raft.whole() && candidate.raft.configuration().decides(votes::contains);
  }

  private static boolean isUpToDate(List<Entry> log, List<Entry> other) {
    long ahead = RaftNode.lastTerm(log) - RaftNode.lastTerm(other);
    return ahead > 0 || (ahead == 0 && log.size() >= other.size());
  }
}
