package dev.dcore.kernel.internal.replica.voters;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.Zone;
import dev.dcore.kernel.internal.replica.voters.VoterList.Voter;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Question;
import java.util.List;
import java.util.stream.Stream;

/// What a node can tell an operator about the voters.
///
/// @param missing the voters that are not running, as far as this node knows
/// @param crowdedZones the zones whose loss would end the majority. Empty unless the members that
///   could vote are in several zones
/// @param pendingVote why this node lacks the vote that belongs to its name, or empty
public record VotersReport(
    List<Voter> voters, List<Voter> missing, List<String> crowdedZones, String pendingVote) {
  public record Ask() implements Question<VotersReport> {}

  static VotersReport of(Host host, List<Voter> voters, String pendingVote) {
    List<Voter> missing = voters.stream().filter(it -> !NamedVoters.runs(host, it.id())).toList();
    List<String> zones = voters.stream().map(it -> zoneOf(host, it.id())).toList();
    List<String> crowded =
        zones.stream()
            .filter(zone -> !zone.equals(Zone.NONE))
            .distinct()
            .filter(zone -> 2 * zones.stream().filter(zone::equals).count() >= zones.size())
            .toList();
    Stream<String> available =
        host.members().stream()
            .filter(it -> it.state().participates() && NamedVoters.mayVote(it))
            .map(it -> Zone.of(it.metadata()));
    boolean spread =
        !crowded.isEmpty()
            && Stream.concat(zones.stream(), available)
                .anyMatch(zone -> !zone.equals(Zone.NONE) && !zone.equals(crowded.getFirst()));
    return new VotersReport(voters, missing, spread ? crowded : List.of(), pendingVote);
  }

  private static String zoneOf(Host host, NodeId id) {
    Member member = host.member(id);
    return member == null ? Zone.NONE : Zone.of(member.metadata());
  }

  /// Returns the voters that have yet to copy the replicated data from these keepers.
  public List<Voter> copying(List<Voter> keepers) {
    List<NodeId> done = keepers.stream().map(Voter::id).toList();
    return voters.stream().filter(it -> !done.contains(it.id())).toList();
  }

  /// Describes the ordinary events that would end the majority, with their remedies.
  public List<String> risks() {
    return crowdedZones.stream()
        .map(
            ("losing the zone %s would end the store's majority: spread the votes over three zones"
                    + " with `dcore voters --add NAME --remove NAME`")
                ::formatted)
        .toList();
  }
}
