package dev.dcore.kernel.voters;

import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.cluster.topology.Zone;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Question;
import dev.dcore.kernel.voters.Replica.State;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// A reason why an ordinary event would end the store's majority, which the rules cannot remove.
///
/// @param message what would happen, and what to do
public record Risk(Kind kind, String message) {
  public enum Kind {
    /// The loss of one zone.
    ZONE,
    /// The replacement of a voter.
    REPLACEMENT,
    /// The replacement of all voters at once. Most clusters without marks never do that.
    REPLACEMENT_OF_ALL
  }

  /// Asks a node for the risks that it sees. Only the leader knows what the learners support.
  public record Ask() implements Question<List<Risk>> {}

  /// How to mark a member, for use in messages.
  public static final String OPTION = "--lasting, lasting() or dcore.lasting";

  /// The most members that a message names.
  private static final int NAMES_MAX = 5;

  public static List<Risk> of(Roster roster, Function<NodeId, String> names) {
    List<Risk> risks = new ArrayList<>();
    if (roster.replicas().map(Replica::zone).filter(it -> !it.equals(Zone.NONE)).distinct().count()
        > 1) {
      roster.crowdedZones().forEach(zone -> risks.add(ofZone(zone)));
    }
    Function<Predicate<Replica>, String> list =
        which -> list(roster.replicas().filter(which).map(it -> names.apply(it.id())).toList());
    Predicate<Replica> unable = it -> it.state() == State.UNABLE && it.mark().mayVote();
    if (roster.replicas().anyMatch(unable)) {
      risks.add(
          new Risk(
              Kind.REPLACEMENT,
              ("%s cannot replace a voter, for lack of a state machine or a release that the voters"
                      + " have: run the same program everywhere before you stop a voter")
                  .formatted(list.apply(unable))));
    }
    Predicate<Replica> temporary = it -> it.runs() && it.mark() == Mark.TEMPORARY;
    if (roster.replicas().anyMatch(temporary)) {
      risks.add(
          new Risk(
              Kind.REPLACEMENT,
              ("the store depends on the votes of temporary members (%s): start as many members"
                      + " with %s")
                  .formatted(list.apply(temporary), OPTION)));
    }
    Predicate<Replica> unmarked =
        it -> it.mark() == Mark.NONE && !(it.votes() && (roster.isFounder(it) || !it.runs()));
    boolean hasUnmarked = roster.replicas().anyMatch(unmarked);
    Predicate<Replica> bystander = hasUnmarked ? unmarked : it -> !it.votes() && !it.isLasting();
    boolean isShort = !roster.voters().stream().allMatch(Replica::runs);
    // Members beside lasting voters are meant as clients, unless a voter is missing.
    boolean mayBeSuccessors = hasUnmarked && !roster.isMarked() && roster.isMajority(Replica::runs);
    boolean imminent =
        roster.replicas().anyMatch(bystander)
            && (isShort || mayBeSuccessors)
            && dependsOnOneVoter(roster);
    if (imminent || mayBeSuccessors) {
      risks.add(ofReplacement(imminent, list.apply(bystander)));
    }
    return risks;
  }

  private static Risk ofZone(String zone) {
    return new Risk(
        Kind.ZONE,
        ("losing the zone %s would end the store's majority: run members with %s in three zones,"
                + " or move votes with `dcore voters --add NAME --remove NAME`")
            .formatted(zone, OPTION));
  }

  private static Risk ofReplacement(boolean imminent, String others) {
    return new Risk(
        imminent ? Kind.REPLACEMENT : Kind.REPLACEMENT_OF_ALL,
        ("stopping %s would end the store's majority, because %s would not take over: start the"
                + " members whose disks last with %s")
            .formatted(imminent ? "one more voter" : "the founding voters", others, OPTION));
  }

  /// Whether the majority would end if some running founder resigned, whatever the rules did.
  private static boolean dependsOnOneVoter(Roster roster) {
    Roster caughtUp = roster.assuming(it -> it.state() == State.LAGGING, State.READY);
    return roster.isMajority(Replica::runs)
        && roster.voters().stream()
            .filter(Replica::runs)
            .map(voter -> caughtUp.assuming(voter::equals, State.RESIGNING))
            .anyMatch(after -> after.isUrgent() && Rule.next(after).isEmpty());
  }

  /// Returns the names in order, or the first few and how many more there are.
  public static String list(List<String> names) {
    int more = names.size() - NAMES_MAX;
    return String.join(", ", names.stream().sorted().limit(NAMES_MAX).toList())
        + (more > 0 ? " and " + more + " more" : "");
  }
}
