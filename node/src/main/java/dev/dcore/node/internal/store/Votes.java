package dev.dcore.node.internal.store;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.node.internal.store.GroupApi.Follower;
import dev.dcore.node.internal.store.GroupApi.GroupStatus;
import java.util.Collection;

/// The store's fault tolerance, as `status`, `doctor` and the dashboard report it.
///
/// @param heard the number of responsive voters, including the leader
public record Votes(long voters, long heard) {
  /// Even an idle leader hears from each follower several times a second.
  private static final long SILENCE_MILLIS_MAX = 3_000;

  /// Counts the voters that a leader has heard from recently.
  ///
  /// @param stopped the names of the replicas that are known to have stopped since
  public static Votes of(GroupStatus leader, Collection<String> stopped) {
    long followers =
        leader.followers().stream()
            .filter(each -> each.votes() && !isSilent(each) && !stopped.contains(each.name()))
            // A follower whose agent has restarted with a new id is listed by its old id.
            .filter(each -> NodeId.parse(each.name()) == null)
            .count();
    long own = leader.voters().contains(leader.name()) ? 1 : 0;
    return new Votes(leader.voters().size(), own + followers);
  }

  /// Whether the leader has not heard from a follower for so long that its lag is unknown.
  public static boolean isSilent(Follower follower) {
    return follower.heardMillis() > SILENCE_MILLIS_MAX;
  }

  /// Returns how many more voters can fail while the store still accepts writes.
  public long spare() {
    return Math.max(0, heard - (voters / 2 + 1));
  }

  public String text() {
    String voterCount = voters == 1 ? "1 agent votes" : voters + " agents vote";
    return (heard < voters ? heard + " of " + voters + " voters answer" : voterCount)
        + ", so the store survives "
        + (spare() == 0 ? "no loss" : "the loss of " + spare());
  }

  /// Says what to do about a voter that is not running.
  public static String missingVoterRemedy(GroupStatus group, String id) {
    if (2 * group.missingVoterIds().size() >= group.voterIds().size()) {
      return "start it with its data, because no vote can move without a majority; if that"
          + " majority is lost for good, run `dcore voters --take-over`";
    }
    String name = group.voters().get(group.voterIds().indexOf(id));
    if (group.followers().stream()
        .anyMatch(each -> !each.votes() && each.lag() != null && each.name().equals(name))) {
      return "the new " + name + " takes its vote once it has caught up, unless it is temporary";
    }
    return "start it%s, or move its vote with `dcore voters --remove %s --add OTHER`"
        .formatted(name.equals(id) ? "" : " (on an empty directory if its disk is lost)", name);
  }
}
