package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.replica.bootstrap.KnownHolders.Holder;
import dev.dcore.kernel.service.Host;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the members that a waiting node queries, so that a mass start opens few connections.
///
/// A node that has found a candidate with a lower id will not propose. It queries only that node,
/// its *guide*, and learns the decision from there. A node without a guide *sweeps* the members, a
/// few at a time and those with a replica first. So the lowest candidate finds the others, and
/// opens the connections for phase 1 while members are still joining.
///
/// Invariant: this choice affects only who proposes and when. Phase 1 always asks every member.
final class Polling {
  /// With up to this many other members, a node queries them all.
  private static final int FEW_MEMBERS = 6;

  private static final int GROWTH = 4;

  /// About as many connections as one core can open in a round.
  private static final int WIDTH_MAX = 16;

  /// Once in this many rounds, a node also queries a random member, in case its guide cannot reach
  /// the store.
  private static final int ROUNDS_PER_RANDOM = 16;

  private final Host host;
  private final Choice sampling;
  private @Nullable NodeId guide;

  /// The nodes that hold a store, according to the last responses.
  private List<NodeId> holders = List.of();

  /// The lowest candidates that have answered, as many as a proposal needs.
  private List<NodeId> candidates = List.of();

  /// Members whose last answer prevents a proposal. Forgetting them would start one that must fail.
  private List<NodeId> objectors = List.of();

  /// The members that have answered during the current sweep.
  private final Set<NodeId> swept = new TreeSet<>();

  /// How many other members a node without a guide queries in a round.
  private int width = 1;

  private int rounds;

  Polling(Host host) {
    this.host = host;
    this.sampling = host.choices().choice("left-out");
  }

  /// Returns the nodes to query, ending with this one.
  ///
  /// @param accepted the voters of the value that this node has accepted
  /// @param all whether this node needs every member's state, as it does for a restore
  List<NodeId> next(List<NodeId> accepted, boolean all) {
    List<Member> members = host.members();
    List<NodeId> asked = new ArrayList<>();
    members.stream().skip(1).filter(Member::alive).forEach(each -> asked.add(each.id()));
    if (!all && asked.size() > FEW_MEMBERS) {
      Set<NodeId> chosen = choose(asked);
      chosen.addAll(accepted);
      asked.retainAll(chosen);
    }
    asked.add(members.getFirst().id());
    return asked;
  }

  private Set<NodeId> choose(List<NodeId> others) {
    Set<NodeId> chosen = new TreeSet<>(holders);
    if (guide != null) {
      chosen.add(guide);
    } else {
      chosen.add(others.getFirst()); // Usually the seed, to which a stream is open.
      chosen.addAll(candidates);
      chosen.addAll(objectors);
      swept.removeIf(id -> !isAlive(id));
      if (swept.containsAll(others)) {
        swept.clear();
      }
      // Members without a replica keep their order: the newest may still await the seed's welcome.
      Stream.concat(
              others.stream().filter(id -> !lacksReplica(id)).sorted(),
              others.stream().filter(this::lacksReplica))
          .filter(id -> !swept.contains(id))
          .limit(width)
          .forEach(chosen::add);
    }
    if (++rounds % ROUNDS_PER_RANDOM == 0) {
      chosen.add(others.get(sampling.below(others.size())));
    }
    return chosen;
  }

  private boolean lacksReplica(NodeId id) {
    Member member = host.member(id);
    return member != null && Flag.WITHOUT_REPLICA.marks(member.metadata());
  }

  private boolean isAlive(NodeId id) {
    Member member = host.member(id);
    return member != null && member.alive();
  }

  /// @param found the respondents whose answers prevent a proposal
  void onObjections(Census census, List<NodeId> found) {
    objectors = updated(objectors, census, found, FEW_MEMBERS);
  }

  /// Rounds overlap, so a census may lack some of the known members. Those stay.
  private List<NodeId> updated(List<NodeId> known, Census census, List<NodeId> found, int max) {
    Stream<NodeId> earlier = known.stream().filter(id -> !census.hasAnswered(id) && isAlive(id));
    return Stream.concat(earlier, found.stream()).distinct().sorted().limit(max).toList();
  }

  /// @param expected the number of nodes that this node waits for, or 0 if it never proposes
  void onQueried(Census census, NodeId self, int expected) {
    if (rounds == 0) {
      return; // The cluster has been small so far.
    }
    holders = census.holders().stream().map(Holder::id).toList();
    List<NodeId> found =
        census.acceptors().entrySet().stream()
            .filter(each -> expected == 0 || each.getValue().expected() == expected)
            .map(Map.Entry::getKey)
            .toList();
    guide =
        found.stream()
            .filter(id -> expected == 0 || id.compareTo(self) < 0)
            .min(Comparator.naturalOrder())
            .orElse(null);
    candidates = updated(candidates, census, found, expected);
    if (guide != null) {
      width = 1;
      swept.clear();
    } else if (swept.addAll(census.answered().stream().filter(id -> !id.equals(self)).toList())) {
      // If all are silent, they are probably busy with handshakes, and more would make that worse.
      width = Math.min(GROWTH * width, WIDTH_MAX);
    }
  }
}
