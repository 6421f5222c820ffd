package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.Flag;
import dev.dcore.kernel.internal.membership.NaturalOrder;
import dev.dcore.kernel.service.Host;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Says which waiting nodes should be the first voters of an empty store: those that the user has
/// named, or else the best ones of an expected number. Any choice is safe for Paxos.
///
/// @param names the names of the voters, sorted; empty if the user gave only their number
record FirstVoters(Host host, List<String> names) {
  FirstVoters {
    names = names.stream().sorted(NaturalOrder.BY_NAME).toList();
  }

  /// The names, as other nodes compare them with their own.
  String text() {
    return String.join(",", names);
  }

  /// Returns those of the waiting nodes that may be chosen. Two members with one name both wait.
  List<NodeId> eligible(Collection<NodeId> waiting) {
    if (names.isEmpty()) {
      return List.copyOf(waiting);
    }
    List<String> found = members(waiting).map(Member::name).toList();
    return members(waiting)
        .filter(it -> names.contains(it.name()))
        .filter(it -> found.indexOf(it.name()) == found.lastIndexOf(it.name()))
        .map(Member::id)
        .toList();
  }

  /// Chooses lasting members first, then seeds, then by name. The result is sorted by id.
  List<NodeId> choose(Collection<NodeId> eligible, int count, Set<NodeId> seeds) {
    return members(eligible)
        .sorted(
            Comparator.comparing((Member it) -> !Flag.LASTING.marks(it))
                .thenComparing(it -> !seeds.contains(it.id()))
                .thenComparing(Member::name, NaturalOrder.BY_NAME))
        .limit(count)
        .map(Member::id)
        .sorted()
        .toList();
  }

  /// Returns a refusal if another waiting node was told of other voters. A node that was given only
  /// a number yields to one that was given names.
  Refusal conflict(Census census) {
    for (Map.Entry<NodeId, String> each : census.namedVoters().entrySet()) {
      if (!each.getValue().equals(text())) {
        return new Refusal(
            ErrorCode.CONFLICT,
            "%s names the voters %s, but this node %s: give every member the same --voters"
                .formatted(
                    Names.of(host, List.of(each.getKey())),
                    each.getValue(),
                    names.isEmpty() ? "names none" : "names " + text()));
      }
    }
    return Refusal.NONE;
  }

  /// Returns a refusal that lists the named voters that are not waiting yet.
  Refusal missing(Census census) {
    List<String> absent =
        names.stream()
            .filter(name -> host.members().stream().noneMatch(it -> waits(it, name, census)))
            .toList();
    return absent.isEmpty()
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.UNAVAILABLE,
            "it waits for the voters "
                + Names.abbreviate(absent)
                + ": start members with exactly these names, and with the same --voters");
  }

  /// A member that was not asked in this round gets the benefit of the doubt.
  private static boolean waits(Member member, String name, Census census) {
    return member.alive()
        && member.name().equals(name)
        && (!census.hasAnswered(member.id()) || census.acceptors().containsKey(member.id()));
  }

  private Stream<Member> members(Collection<NodeId> ids) {
    return ids.stream().map(host::member).filter(Objects::nonNull);
  }
}
