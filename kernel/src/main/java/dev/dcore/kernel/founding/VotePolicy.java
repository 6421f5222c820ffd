package dev.dcore.kernel.founding;

import dev.dcore.kernel.annotations.Internal;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.QuorumPolicy;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.voters.Autopilot;
import dev.dcore.kernel.voters.MemberKind;
import dev.dcore.kernel.voters.Observation;
import dev.dcore.kernel.voters.Replica;
import dev.dcore.kernel.voters.Replica.State;
import dev.dcore.kernel.voters.Roster;
import dev.dcore.kernel.voters.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides which replicas should vote in a store that was bootstrapped automatically.
///
/// @deprecated A node that is started with `expect` manages the voters itself. This class offers
///   the same rules to programs of earlier releases.
@Internal
@Deprecated(since = "0.6")
public final class VotePolicy {
  /// The voters to add and to remove in one reconfiguration.
  public record Change(List<NodeId> add, List<NodeId> remove) {
    public Change {
      add = List.copyOf(add);
      remove = List.copyOf(remove);
    }
  }

  /// How often to call [#next].
  public static final long PERIOD_NANOS = Autopilot.PERIOD_NANOS;

  private final Autopilot autopilot;

  /// Creates a policy that removes a voter only to replace it.
  public VotePolicy() {
    this(List.of());
  }

  /// Creates a policy that may shrink the store back to its initial number of voters.
  public VotePolicy(List<NodeId> initialVoters) {
    autopilot = new Autopilot(initialVoters, List.of());
  }

  /// Returns the next change of voters, or null if none is needed or safe.
  public @Nullable Change next(long nowNanos, RaftStatus raft, List<Member> members) {
    Map<NodeId, Member> byId = new TreeMap<>();
    members.forEach(member -> byId.put(member.id(), member));
    Predicate<NodeId> nobody = _ -> false;
    return autopilot
        .next(
            new Observation(
                nowNanos,
                raft,
                byId::get,
                _ -> MemberKind.UNKNOWN,
                nobody,
                nobody,
                nobody,
                Autopilot.SILENCE_NANOS))
        .map(change -> new Change(change.add(), change.remove()))
        .orElse(null);
  }

  /// Returns whether a leaving node might be demoted without a successor.
  public boolean mayResign(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    int founderCount = autopilot.founderCount();
    return voters.votes(leaving)
        && voters.all().size() > founderCount
        && voters.decides(present)
        && !roster(leaving, voters, present).seniority().founders(founderCount).contains(leaving);
  }

  /// Returns the voters to demote before a node leaves, or an empty list if it keeps its vote.
  public List<NodeId> resigning(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    return Rule.next(roster(leaving, voters, present)).map(it -> it.remove()).orElse(List.of());
  }

  private Roster roster(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    List<Replica> replicas = new ArrayList<>();
    for (NodeId id : voters.all()) {
      State others = present.test(id) ? State.PRESENT : State.ABSENT;
      State state = id.equals(leaving) ? State.RESIGNING : others;
      replicas.add(new Replica(id, state, Mark.NONE, MemberKind.UNKNOWN, Metadata.EMPTY, 0, 0));
    }
    return new Roster(replicas, autopilot.seniority(), autopilot.founderCount(), QuorumPolicy.NONE);
  }

  /// Returns whether the member has returned after it lost its vote, and is promoted without delay.
  public boolean isBack(@Nullable Member member) {
    return member != null && member.alive() && autopilot.seniority().isFormerVoter(member.id());
  }
}
