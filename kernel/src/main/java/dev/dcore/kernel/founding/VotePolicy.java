package dev.dcore.kernel.founding;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.consensus.RaftStatus.Follower;
import dev.dcore.kernel.identity.Incarnation;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which replicas should vote in a store that was bootstrapped automatically. It promotes
/// stable learners until there are five voters, spreads the voters over the zones, and replaces
/// voters that have long been absent. Every replica evaluates the policy periodically, but only the
/// leader's evaluation produces changes.
///
/// Invariant: the store never has fewer voters than it began with.
///
/// Voters that were added after the bootstrap are demoted when they leave the cluster, but in
/// pairs, so that the number of voters stays odd. Demoting a single voter would gain nothing: five
/// voters and four voters both need a quorum of three, and the absent voter may return.
@Internal
public final class VotePolicy {
  /// The voters to add and to remove in one reconfiguration.
  public record Change(List<NodeId> add, List<NodeId> remove) {
    public Change {
      add = List.copyOf(add);
      remove = List.copyOf(remove);
    }
  }

  /// How often to call [#next].
  public static final long PERIOD_NANOS = Duration.ofSeconds(5).toNanos();

  /// The target number of voters. Five tolerate two failures, and more would slow down every write.
  private static final int VOTERS = 5;

  /// A voter is replaced once it has been absent for this long, which is longer than a reboot
  /// takes.
  private static final long ABSENCE_NANOS = Duration.ofMinutes(5).toNanos();

  /// A learner is promoted after it has stayed caught up for this long. The delay lets an operator
  /// demote a node and stop it before it is promoted again.
  private static final long STEADY_NANOS = Duration.ofSeconds(30).toNanos();

  /// A replica counts as absent if the leader has not heard from it for this long: ten default
  /// heartbeats.
  private static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  /// A learner counts as caught up if it lags by fewer entries than this.
  private static final long LAG_MAX = 1_000;

  /// For each absent voter, the time at which it became absent. For each caught-up learner, the
  /// time at which it caught up.
  private final Map<NodeId, Long> since = new LinkedHashMap<>();

  /// Each member's boot number (how often it had started) when it was last seen as a voter.
  private final Map<NodeId, Long> lastBootAsVoter = new LinkedHashMap<>();

  /// The store's initial voters; empty if the store must never shrink.
  private final List<NodeId> initialVoters;

  /// Creates a policy that removes a voter only to replace it.
  public VotePolicy() {
    this(List.of());
  }

  /// Creates a policy that may shrink the store back to its initial number of voters.
  ///
  /// @param initialVoters the voters with which the store began
  public VotePolicy(List<NodeId> initialVoters) {
    this.initialVoters = List.copyOf(initialVoters);
  }

  /// Returns the next change of voters, and records how long each peer has been absent or caught
  /// up.
  ///
  /// @param raft this replica's status
  /// @return null if no change is needed, or none is safe
  public @Nullable Change next(long nowNanos, RaftStatus raft, List<Member> members) {
    Map<NodeId, Member> alive = new LinkedHashMap<>();
    members.stream().filter(Member::alive).forEach(member -> alive.put(member.id(), member));
    recordVoterBoots(raft.configuration(), members);
    List<NodeId> absent = new ArrayList<>();
    List<NodeId> ready = new ArrayList<>();
    boolean canShrink = removableCount(raft.configuration().voters()) > 0;
    boolean overdue = false;
    Set<NodeId> seen = new LinkedHashSet<>();
    for (Follower follower : raft.followers()) {
      boolean present =
          alive.containsKey(follower.id()) && follower.heardAgoNanos() < SILENCE_NANOS;
      // Track absent voters, and learners that are caught up and support all features of a voter.
      boolean candidateForChange =
          follower.votes()
              ? !present
              : present && follower.able() && raft.commit() - follower.match() < LAG_MAX;
      if (candidateForChange) {
        seen.add(follower.id());
        long elapsedNanos = nowNanos - since.computeIfAbsent(follower.id(), _ -> nowNanos);
        boolean due =
            follower.votes()
                ? elapsedNanos >= ABSENCE_NANOS
                    || (canShrink && isAddedVoterThatLeft(follower.id(), members))
                : elapsedNanos >= STEADY_NANOS || isBack(alive.get(follower.id()));
        overdue |= follower.votes() && elapsedNanos >= ABSENCE_NANOS;
        if (due) {
          (follower.votes() ? absent : ready).add(follower.id());
        }
      }
    }
    since.keySet().retainAll(seen);
    return raft.configuration().joint() ? null : change(raft, absent, overdue, ready, alive);
  }

  /// Returns whether a leaving node might be demoted, and so should ask the leader before it stops.
  public boolean mayResign(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    return !initialVoters.contains(leaving)
        && voters.votes(leaving)
        && removableCount(voters.all()) > 0
        && voters.decides(present);
  }

  /// Returns the voters to demote before a node leaves: the node itself, and if necessary absent
  /// voters. The remaining voters must be odd in number, and a majority of them must be present.
  /// Returns an empty list if the node keeps its vote.
  ///
  /// @param voters the leader's configuration, which must not be joint
  public List<NodeId> resigning(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    if (!mayResign(leaving, voters, present)) {
      return List.of();
    }
    List<NodeId> remaining = new ArrayList<>(voters.all());
    List<NodeId> removed = new ArrayList<>(List.of(leaving));
    remaining.stream()
        .filter(id -> !id.equals(leaving) && !present.test(id) && !initialVoters.contains(id))
        .forEach(removed::add);
    for (int count = 1; count <= Math.min(removed.size(), removableCount(voters.all())); count++) {
      remaining.remove(removed.get(count - 1));
      if (remaining.size() % 2 == 1
          && 2 * remaining.stream().filter(present).count() > remaining.size()) {
        return List.copyOf(removed.subList(0, count));
      }
    }
    return List.of();
  }

  /// Returns how many voters can be removed without falling below the initial number.
  private int removableCount(List<NodeId> voters) {
    return initialVoters.isEmpty() ? 0 : Math.max(0, voters.size() - initialVoters.size());
  }

  private void recordVoterBoots(Configuration voters, List<Member> members) {
    Set<NodeId> known = new LinkedHashSet<>();
    for (Member member : members) {
      known.add(member.id());
      if (voters.votes(member.id())) {
        lastBootAsVoter.put(member.id(), Incarnation.boot(member.incarnation()));
      }
    }
    lastBootAsVoter.keySet().retainAll(known);
  }

  /// Returns whether the member has restarted since it was last a voter. Such a member is promoted
  /// without delay.
  public boolean isBack(@Nullable Member member) {
    return member != null
        && Incarnation.boot(member.incarnation())
            > lastBootAsVoter.getOrDefault(member.id(), Long.MAX_VALUE);
  }

  /// Whether the voter was added after the bootstrap, and has left the cluster.
  private boolean isAddedVoterThatLeft(NodeId voter, List<Member> members) {
    return !initialVoters.contains(voter)
        && members.stream()
            .anyMatch(each -> each.id().equals(voter) && each.state() == MemberState.LEFT);
  }

  /// Chooses which absent voters to remove and which ready learners to promote. Returns null if
  /// nothing should change.
  ///
  /// @param overdue whether a voter has been absent for at least [#ABSENCE_NANOS]
  private @Nullable Change change(
      RaftStatus raft,
      List<NodeId> absent,
      boolean overdue,
      List<NodeId> ready,
      Map<NodeId, Member> alive) {
    List<NodeId> voters = new ArrayList<>(raft.configuration().voters());
    int removals = Math.min(absent.size(), removableCount(voters));
    // Keep the number of voters odd, unless a voter has been absent for too long.
    if (!overdue && (voters.size() - removals) % 2 == 0) {
      removals--;
    }
    if (ready.isEmpty() && removals > 0) {
      return new Change(List.of(), absent.subList(0, removals));
    }
    // Aim for an odd number of voters, because an even number tolerates no more failures than the
    // odd number below it.
    int promotions = !absent.isEmpty() || voters.size() % 2 == 0 ? 1 : 2;
    if (ready.size() < promotions || (absent.isEmpty() && voters.size() + promotions > VOTERS)) {
      return null;
    }
    List<NodeId> removed = absent.isEmpty() ? List.of() : absent.subList(0, 1);
    voters.removeAll(removed);
    List<NodeId> added = new ArrayList<>();
    for (int i = 0; i < promotions; i++) {
      Comparator<NodeId> byZone =
          Comparator.comparingLong(id -> countVotersInSameZone(id, voters, alive));
      NodeId best =
          ready.stream().min(byZone.thenComparing(Comparator.naturalOrder())).orElseThrow();
      ready.remove(best);
      voters.add(best);
      added.add(best);
    }
    return new Change(added, removed);
  }

  private static long countVotersInSameZone(
      NodeId id, List<NodeId> voters, Map<NodeId, Member> alive) {
    String zone = zone(id, alive);
    return voters.stream().filter(voter -> zone(voter, alive).equals(zone)).count();
  }

  private static String zone(NodeId id, Map<NodeId, Member> alive) {
    Member member = alive.get(id);
    return member == null ? Zone.NONE : Zone.of(member);
  }
}
