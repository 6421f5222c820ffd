package dev.dcore.kernel.voters;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.transport.MalformedFrame;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The order in which members got their votes. A member that lost its vote by leaving or failing
/// keeps its rank, so it takes the vote back when it returns.
///
/// Invariant: if the voters are not those that this record expects, someone else has changed them:
/// an operator, a restore, or a leader of an older release. All former voters then lose their
/// ranks. So a lost or stale record leaves the voters as they are.
///
/// @param ranking the voters and the former voters, the most senior first
/// @param voters the voters that the leader last saw, sorted
/// @param proposed the voters that it has proposed since, sorted; otherwise equal to `voters`
/// @param replaced the founders that a rolling replacement in progress has replaced
/// @param votersMax the number of voters to grow to
public record Seniority(
    List<NodeId> ranking,
    List<NodeId> voters,
    List<NodeId> proposed,
    List<NodeId> replaced,
    int votersMax) {
  /// The usual number of voters. Five tolerate two failures, and more would slow down every write.
  private static final int VOTERS = 5;

  /// The most former voters that are kept: twice the most voters that a store can have.
  private static final int FORMER_MAX = 30;

  /// The record as it is saved and sent. Release 0.6 has only the first five fields: it lists the
  /// voters that an operator chose, where later ones keep their number.
  private record Stored(
      List<NodeId> ranking,
      List<NodeId> chosen,
      List<NodeId> voters,
      List<NodeId> proposed,
      NodeId unused,
      List<NodeId> replaced,
      int votersMax) {}

  private static final RecordCodec<Stored> CODEC = RecordCodec.plain("seniority", Stored.class);

  public Seniority {
    ranking = List.copyOf(ranking);
    voters = voters.stream().sorted().toList();
    proposed = proposed.stream().sorted().toList();
    replaced = List.copyOf(replaced);
    votersMax = Math.max(VOTERS, votersMax);
  }

  /// Returns the seniority of voters that rank in this order.
  public static Seniority of(List<NodeId> voters) {
    return new Seniority(voters, voters, voters, List.of(), voters.size());
  }

  public byte[] encode() {
    return CODEC.encode(
        new Stored(ranking, List.of(), voters, proposed, NodeId.NONE, replaced, votersMax));
  }

  public static Seniority decode(byte[] bytes) throws MalformedFrame {
    Stored it = CODEC.decode(bytes);
    int votersMax = Math.max(it.votersMax, it.chosen.size());
    return new Seniority(it.ranking, it.voters, it.proposed, it.replaced, votersMax);
  }

  /// Brings this record up to date with the actual voters, which must be sorted.
  Seniority given(List<NodeId> actual, int founderCount) {
    List<NodeId> ranked = Stream.concat(ranking.stream(), actual.stream()).distinct().toList();
    if (actual.equals(voters) || actual.equals(proposed)) {
      List<NodeId> gone = replaced.stream().filter(id -> !actual.contains(id)).toList();
      return new Seniority(
          ranked, actual, proposed, gone.size() < founderCount ? gone : List.of(), votersMax);
    }
    // A voter that the operator has added ranks above those that the cluster has added.
    List<NodeId> order = new ArrayList<>(founders(founderCount));
    actual.stream().filter(id -> !voters.contains(id)).forEach(order::add);
    order.addAll(ranked);
    return of(order.stream().filter(actual::contains).distinct().toList());
  }

  /// Records the voters that the leader is about to propose.
  ///
  /// @param gone tests whether a former voter is unlikely to return. Such ranks are evicted first
  Seniority proposing(List<NodeId> next, Predicate<NodeId> gone) {
    List<NodeId> kept = new ArrayList<>(ranking);
    List<NodeId> former =
        kept.stream().filter(id -> isFormerVoter(id) && !next.contains(id)).toList();
    Stream.concat(former.stream().filter(gone), former.reversed().stream())
        .distinct()
        .limit(Math.max(0, former.size() - FORMER_MAX))
        .forEach(kept::remove);
    return new Seniority(kept, voters, next, replaced, votersMax);
  }

  /// Ranks a member directly below another, unless it has a rank.
  Seniority ranking(NodeId member, NodeId above) {
    List<NodeId> order = new ArrayList<>(ranking);
    if (!order.contains(member)) {
      order.add(order.indexOf(above) + 1, member);
    }
    return new Seniority(order, voters, proposed, replaced, votersMax);
  }

  Seniority without(NodeId member) {
    List<NodeId> order = ranking.stream().filter(id -> !id.equals(member)).toList();
    return new Seniority(order, voters, proposed, replaced, votersMax);
  }

  Seniority replacing(NodeId founder) {
    List<NodeId> all = Stream.concat(replaced.stream(), Stream.of(founder)).toList();
    return new Seniority(ranking, voters, proposed, all, votersMax);
  }

  /// Ends a rolling replacement that has stalled.
  public Seniority settled() {
    return new Seniority(ranking, voters, proposed, List.of(), votersMax);
  }

  /// Returns the most senior voters, without regard to their marks.
  public List<NodeId> founders(int count) {
    return ranking.stream().filter(voters::contains).limit(count).toList();
  }

  public boolean isFormerVoter(NodeId id) {
    return ranking.contains(id) && !voters.contains(id);
  }

  /// Returns a member's rank. The most senior has 0, and one without a rank comes last.
  int rankOf(NodeId id) {
    return ranking.contains(id) ? ranking.indexOf(id) : ranking.size();
  }
}
