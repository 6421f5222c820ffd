package dev.dcore.kernel.voters;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The order in which members got their votes. A member that lost its vote by leaving or failing
/// keeps its rank, and with it a *claim* to the vote of a more junior member. Once the initial
/// voters have been replaced, their successors are therefore treated as they were.
///
/// Invariant: if the voters are not those that this record expects, someone else has changed them:
/// an operator, a restore, or a leader of an older release. They then count as chosen, and all
/// claims end. So a lost or stale record leaves the voters as they are.
///
/// @param ranking the voters and the members with a claim, the most senior first
/// @param chosen the members that never lose their votes to a claim
/// @param voters the voters that the leader last saw, sorted
/// @param proposed the voters that it has proposed since, sorted; otherwise equal to `voters`
/// @param replacedFounder the founder that has recently been replaced, or [NodeId#NONE]
public record Seniority(
    List<NodeId> ranking,
    List<NodeId> chosen,
    List<NodeId> voters,
    List<NodeId> proposed,
    NodeId replacedFounder) {
  public static final RecordCodec<Seniority> CODEC =
      RecordCodec.plain("seniority", Seniority.class);

  /// The most claims that are kept: twice the most voters that a store can have.
  static final int CLAIMS_MAX = 30;

  public Seniority {
    ranking = List.copyOf(ranking);
    chosen = List.copyOf(chosen);
    voters = voters.stream().sorted().toList();
    proposed = proposed.stream().sorted().toList();
  }

  /// Returns the seniority of voters that were all chosen, and rank in this order.
  public static Seniority of(List<NodeId> voters) {
    return new Seniority(voters, voters, voters, voters, NodeId.NONE);
  }

  /// Brings this record up to date with the actual voters.
  ///
  /// @param founderCount the number of voters with which the store began
  Seniority given(List<NodeId> actual, int founderCount) {
    List<NodeId> ranked = Stream.concat(ranking.stream(), actual.stream()).distinct().toList();
    if (actual.equals(voters) || actual.equals(proposed)) {
      NodeId replaced = actual.size() > founderCount ? replacedFounder : NodeId.NONE;
      return new Seniority(ranked, chosen, actual, proposed, replaced);
    }
    // A voter that the operator has added ranks above those that the cluster has added.
    List<NodeId> order = new ArrayList<>(founders(founderCount));
    actual.stream().filter(id -> !voters.contains(id)).forEach(order::add);
    order.addAll(ranked);
    return of(order.stream().filter(actual::contains).distinct().toList());
  }

  /// Records a change that the leader is about to propose.
  ///
  /// @param displaced the voters that lose their rank too
  /// @param gone tests whether a member is unlikely to return. Such claims are evicted first
  Seniority proposing(List<NodeId> next, List<NodeId> displaced, Predicate<NodeId> gone) {
    List<NodeId> kept = new ArrayList<>(ranking);
    kept.removeAll(displaced);
    List<NodeId> claims = kept.stream().filter(id -> hasClaim(id) && !next.contains(id)).toList();
    Stream.concat(claims.stream().filter(gone), claims.reversed().stream())
        .distinct()
        .limit(Math.max(0, claims.size() - CLAIMS_MAX))
        .forEach(kept::remove);
    return new Seniority(kept, chosen, voters, next, replacedFounder);
  }

  /// Ranks a founder's possible heirs directly below the founders, so that one of them becomes a
  /// founder in its place.
  Seniority favouring(Predicate<NodeId> heir, int founderCount) {
    int last = rankOf(founders(founderCount).getLast());
    List<NodeId> order =
        Stream.concat(ranking.stream(), proposed.stream().filter(heir))
            .distinct()
            .sorted(Comparator.comparing(id -> rankOf(id) > last && !heir.test(id)))
            .toList();
    return new Seniority(order, chosen, voters, proposed, replacedFounder);
  }

  Seniority withReplacedFounder(NodeId founder) {
    return new Seniority(ranking, chosen, voters, proposed, founder);
  }

  /// Returns the *founders*: the most senior voters.
  List<NodeId> founders(int count) {
    return ranking.stream().filter(voters::contains).limit(count).toList();
  }

  public boolean hasClaim(NodeId id) {
    return ranking.contains(id) && !voters.contains(id);
  }

  /// Returns a member's rank. The most senior has 0, and one without a rank comes last.
  int rankOf(NodeId id) {
    return ranking.contains(id) ? ranking.indexOf(id) : ranking.size();
  }

  /// Returns the voters whose votes this member may claim, the most junior first.
  List<NodeId> standInsFor(NodeId claimant) {
    return ranking.reversed().stream()
        .takeWhile(id -> !id.equals(claimant))
        .filter(id -> voters.contains(id) && !chosen.contains(id))
        .toList();
  }
}
