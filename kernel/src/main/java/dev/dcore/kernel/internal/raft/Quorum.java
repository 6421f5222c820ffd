package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.Metadata;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.topology.Zone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/// Reports whether the live voters can commit a write, and whether they still could after given
/// failures. It is a pure calculation on one member's view, for operators; the protocol does not
/// use it.
///
/// @param voters each voter of the configuration
public record Quorum(Configuration configuration, List<Voter> voters) {
  /// @param name the member's name, or the id if no member is known
  public record Voter(NodeId id, String name, Metadata tags, boolean alive) {}

  public Quorum {
    voters = voters.stream().sorted(Comparator.comparing(Voter::name)).toList();
  }

  public QuorumPolicy policy() {
    return configuration.policy();
  }

  /// Returns whether the live voters can commit a write.
  public boolean writes() {
    return configuration.decides(this::isAlive) && policy().check(tagsOfLiveVoters()).isEmpty();
  }

  /// Returns a phrase that explains why no write can be committed, or an empty string if writes are
  /// possible.
  public String obstacle() {
    return configuration.decides(this::isAlive) ? policy().unmet(tagsOfLiveVoters()) : majority();
  }

  /// Returns a phrase such as "2 of 3 voters are alive, and a majority is 2". During a change of
  /// voters, it describes both the old and the new voters, because a majority of each is needed.
  public String majority() {
    String currentMajority = majority(configuration.voters());
    return configuration.joint()
        ? currentMajority
            + " of the old voters; "
            + majority(configuration.incoming())
            + " of the new ones"
        : currentMajority;
  }

  private String majority(List<NodeId> ids) {
    long alive = ids.stream().filter(this::isAlive).count();
    return alive
        + " of "
        + ids.size()
        + (ids.size() == 1 ? " voter" : " voters")
        + (alive == 1 ? " is" : " are")
        + " alive, and a majority is "
        + (ids.size() / 2 + 1);
  }

  private boolean isAlive(NodeId id) {
    return voters.stream().anyMatch(each -> each.alive() && each.id().equals(id));
  }

  private List<Metadata> tagsOfLiveVoters() {
    return voters.stream()
        .filter(each -> each.alive() && configuration.latest().contains(each.id()))
        .map(Voter::tags)
        .toList();
  }

  /// Returns this quorum with some voters marked as failed.
  ///
  /// @param failed names, ids or tags of voters, like `n2` or `zone=b`
  /// @throws IllegalArgumentException if one of them matches no voter
  public Quorum without(List<String> failed) {
    TreeSet<NodeId> failedIds = new TreeSet<>();
    for (String each : failed) {
      List<Voter> matched = matching(each, String::equals);
      matched = matched.isEmpty() ? matching(each, String::equalsIgnoreCase) : matched;
      if (matched.isEmpty()) {
        throw new IllegalArgumentException(
            "no voter matches \"" + each + "\"; choose from: " + String.join(", ", selectors()));
      }
      matched.forEach(voter -> failedIds.add(voter.id()));
    }
    return without(voter -> failedIds.contains(voter.id()));
  }

  private Quorum without(Predicate<Voter> failed) {
    return new Quorum(
        configuration,
        voters.stream()
            .map(
                each ->
                    new Voter(
                        each.id(), each.name(), each.tags(), each.alive() && !failed.test(each)))
            .toList());
  }

  private List<Voter> matching(String selector, BiPredicate<String, String> equality) {
    return voters.stream()
        .filter(
            each ->
                selectorsOf(each).stream()
                    .anyMatch(candidate -> equality.test(candidate, selector)))
        .toList();
  }

  private static List<String> selectorsOf(Voter voter) {
    List<String> selectors = new ArrayList<>(List.of(voter.name(), voter.id().toString()));
    voter.tags().tags().forEach(tag -> selectors.add(tag.toString()));
    return selectors;
  }

  /// Lists the voters' names and then their tags, as suggestions for an error message.
  private List<String> selectors() {
    List<String> selectors = new ArrayList<>();
    TreeSet<String> tags = new TreeSet<>();
    for (Voter each : voters) {
      selectors.add(each.name());
      each.tags().tags().forEach(tag -> tags.add(tag.toString()));
    }
    selectors.addAll(tags);
    return selectors;
  }

  /// Checks, for each live voter and for each zone, whether writes could continue if it alone
  /// failed.
  ///
  /// @return the results, keyed by voter name or zone tag in the form that [#without] accepts
  public Map<String, Boolean> losses() {
    Map<String, Boolean> losses = new LinkedHashMap<>();
    TreeSet<String> zones = new TreeSet<>();
    for (Voter each : voters) {
      if (each.alive()) {
        losses.put(each.name(), without(each::equals).writes());
        each.tags().tags().stream()
            .filter(tag -> tag.key().equals(Zone.TAG))
            .forEach(tag -> zones.add(tag.toString()));
      }
    }
    zones.forEach(zone -> losses.put(zone, without(List.of(zone)).writes()));
    return losses;
  }
}
