package dev.dcore.kernel.voters;

import dev.dcore.kernel.consensus.Configuration;
import dev.dcore.kernel.consensus.Role;
import dev.dcore.kernel.identity.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Chooses the next change of voters. Like Consul's Autopilot, it promotes learners once they are
/// stable, and removes failed voters down to a minimum. In addition, a leaving voter hands its vote
/// to a learner, because nobody knows whether it will return. If it does, it claims the vote back
/// ([Seniority]).
///
/// Invariants: the store never has fewer voters than it began with, and a temporary member is never
/// promoted.
///
/// Voters that leave without a successor are demoted in pairs, so that the number of voters stays
/// odd. Demoting a single voter would gain nothing: five voters and four voters both need a quorum
/// of three, and the absent voter may return. The *founders*, which are the most senior voters, are
/// not demoted in this way, so that they can restart the store after the whole cluster has stopped.
public final class Autopilot {
  /// The voters to add and to remove in one reconfiguration.
  public record Change(List<NodeId> add, List<NodeId> remove) {
    private static Change swap(NodeId successor, NodeId voter) {
      return new Change(List.of(successor), List.of(voter));
    }

    private List<NodeId> appliedTo(Roster roster) {
      return Stream.concat(roster.voters().stream(), add.stream())
          .filter(id -> !remove.contains(id))
          .toList();
    }
  }

  /// How often to call [#next].
  public static final long PERIOD_NANOS = Duration.ofSeconds(5).toNanos();

  /// The least [Roster#silenceNanos]: ten default heartbeats.
  public static final long SILENCE_NANOS = Duration.ofSeconds(1).toNanos();

  /// The target number of voters. Five tolerate two failures, and more would slow down every write.
  private static final int VOTERS = 5;

  /// A voter is replaced once it has been absent for this long, which is longer than a reboot
  /// takes.
  private static final long ABSENCE_NANOS = Duration.ofMinutes(5).toNanos();

  /// A learner is promoted after it has stayed caught up for this long. The delay lets an operator
  /// demote a node and stop it before it is promoted again.
  private static final long STEADY_NANOS = Duration.ofSeconds(30).toNanos();

  /// Measures for how long members have been in some condition.
  private static final class Stopwatch {
    private final Map<NodeId, Long> since = new LinkedHashMap<>();

    /// Records who is in the condition now, and returns those that have been for `nanos`.
    List<NodeId> lasting(List<NodeId> members, long nowNanos, long nanos) {
      since.keySet().retainAll(members);
      members.forEach(id -> since.putIfAbsent(id, nowNanos));
      return members.stream()
          .filter(id -> nowNanos - since.getOrDefault(id, nowNanos) >= nanos)
          .toList();
    }
  }

  private final Stopwatch absence = new Stopwatch();
  private final Stopwatch readiness = new Stopwatch();
  private final Stopwatch replacement = new Stopwatch();
  private final int founderCount;
  private Seniority seniority;

  /// @param initialVoters the voters with which the store began; empty if it must never shrink
  public Autopilot(List<NodeId> initialVoters) {
    founderCount = initialVoters.isEmpty() ? Configuration.VOTERS_MAX : initialVoters.size();
    seniority = Seniority.of(initialVoters.stream().sorted().toList());
  }

  public Seniority seniority() {
    return seniority;
  }

  /// Adopts the seniority that was saved, or that the leader has sent.
  public void adopt(Seniority known) {
    seniority = known;
  }

  /// Returns the next change of voters, if one is needed and safe. Every replica calls this
  /// periodically, but only the leader gets changes.
  public Optional<Change> next(long nowNanos, Roster roster) {
    boolean leads = roster.raft().role() == Role.LEADER;
    List<NodeId> absent = filter(roster.voters(), id -> leads && !roster.isPresent(id));
    List<NodeId> longAbsent = absence.lasting(absent, nowNanos, ABSENCE_NANOS);
    List<NodeId> ready = roster.ready();
    List<NodeId> steady = readiness.lasting(ready, nowNanos, STEADY_NANOS);
    List<NodeId> replaced = List.of(seniority.replacedFounder());
    if (!replacement.lasting(replaced, nowNanos, ABSENCE_NANOS).isEmpty()) {
      seniority = seniority.withReplacedFounder(NodeId.NONE);
    }
    if (!leads || roster.raft().configuration().joint()) {
      return Optional.empty();
    }
    seniority = seniority.given(roster.voters(), founderCount);
    Predicate<NodeId> overdue =
        id -> longAbsent.contains(id) || roster.writtenOff().test(id) || roster.isTemporary(id);
    List<NodeId> candidates = filter(ready, id -> steady.contains(id) || seniority.hasClaim(id));
    return replace(filter(roster.voters(), overdue.or(roster::hasLeft)), candidates, roster)
        .or(() -> reinstate(filter(seniority.ranking(), ready::contains), roster))
        .or(() -> shrink(overdue, roster))
        .or(() -> grow(candidates, roster));
  }

  /// Returns the change that gives a leaving voter's vote to a successor, if one is ready. Called
  /// on the leader, whose configuration must not be joint.
  public Optional<Change> handOver(NodeId leaving, Roster roster) {
    seniority = seniority.given(roster.voters(), founderCount);
    return replace(List.of(leaving), roster.ready(), roster);
  }

  /// Returns the change that demotes a leaving voter for which [#handOver] found no successor.
  public Optional<Change> demote(NodeId leaving, Roster roster) {
    List<NodeId> removed = resigning(leaving, roster.raft().configuration(), roster::isPresent);
    return propose(new Change(List.of(), removed), List.of(), roster);
  }

  /// Returns whether a leaving node might be demoted without a successor.
  public boolean mayResign(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    return !irremovable(voters.voters()).contains(leaving)
        && voters.votes(leaving)
        && voters.all().size() > founderCount
        && voters.decides(present);
  }

  /// Returns the voters to demote before a node leaves: the node itself, and if necessary absent
  /// voters. The remaining voters must be odd in number, and a majority of them must be present.
  /// Returns an empty list if the node keeps its vote.
  public List<NodeId> resigning(NodeId leaving, Configuration voters, Predicate<NodeId> present) {
    if (!mayResign(leaving, voters, present)) {
      return List.of();
    }
    List<NodeId> remaining = new ArrayList<>(voters.all());
    List<NodeId> removable = new ArrayList<>(List.of(leaving));
    removable.addAll(filter(remaining, id -> !id.equals(leaving) && !present.test(id)));
    removable.removeAll(irremovable(voters.voters()));
    for (int count = 1; count <= removable.size() && remaining.size() > founderCount; count++) {
      remaining.remove(removable.get(count - 1));
      if (remaining.size() % 2 == 1 && Configuration.of(remaining).decides(present)) {
        return List.copyOf(removable.subList(0, count));
      }
    }
    return List.of();
  }

  /// Returns the voters that keep their votes if they leave without a successor. These are the
  /// founders, unless one of them has just been replaced: the others' successors may vote already.
  private List<NodeId> irremovable(List<NodeId> voters) {
    Seniority current = seniority.given(voters, founderCount);
    return current.hasClaim(current.replacedFounder()) ? List.of() : current.founders(founderCount);
  }

  /// Replaces the first of these voters for which there is a suitable candidate.
  private Optional<Change> replace(List<NodeId> voters, List<NodeId> candidates, Roster roster) {
    for (NodeId voter : voters) {
      List<NodeId> others = filter(roster.voters(), id -> !id.equals(voter));
      for (NodeId successor : bestFirst(candidates, others, roster)) {
        Optional<Change> change = propose(Change.swap(successor, voter), List.of(), roster);
        if (change.isPresent()) {
          if (seniority.founders(founderCount).contains(voter)) {
            seniority = seniority.withReplacedFounder(voter);
          }
          return change;
        }
      }
    }
    return Optional.empty();
  }

  /// Gives a member that has returned its vote back.
  private Optional<Change> reinstate(List<NodeId> claimants, Roster roster) {
    int size = roster.voters().size();
    boolean hasVacancy = size % 2 == 0 && size < VOTERS;
    List<Change> options = new ArrayList<>();
    for (NodeId claimant : claimants) {
      if (!hasVacancy) {
        seniority.standInsFor(claimant).forEach(id -> options.add(Change.swap(claimant, id)));
      }
      if (hasVacancy || seniority.chosen().contains(claimant)) {
        options.add(new Change(List.of(claimant), List.of()));
      }
    }
    return options.stream()
        .filter(each -> roster.allows(each.appliedTo(roster)))
        .filter(each -> roster.canWrite(each.appliedTo(roster)) || each.remove().isEmpty())
        .findFirst()
        .flatMap(change -> propose(change, change.remove(), roster));
  }

  private Optional<Change> shrink(Predicate<NodeId> overdue, Roster roster) {
    List<NodeId> voters = roster.voters();
    List<NodeId> kept = irremovable(voters);
    List<NodeId> unwanted =
        filter(voters, overdue.or(id -> roster.hasLeft(id) && !kept.contains(id)));
    int count = Math.min(unwanted.size(), voters.size() - founderCount);
    // Keep the number of voters odd, unless a voter is not expected back.
    if (unwanted.stream().noneMatch(overdue) && (voters.size() - count) % 2 == 0) {
      count--;
    }
    return propose(
        new Change(List.of(), unwanted.subList(0, Math.max(0, count))), List.of(), roster);
  }

  /// Promotes learners to reach the next odd number of voters, because an even number tolerates no
  /// more failures than the odd number below it.
  private Optional<Change> grow(List<NodeId> candidates, Roster roster) {
    List<NodeId> voters = new ArrayList<>(roster.voters());
    int count = 1 + voters.size() % 2;
    if (candidates.size() < count || voters.size() + count > VOTERS) {
      return Optional.empty();
    }
    for (int i = 0; i < count; i++) {
      voters.add(
          bestFirst(filter(candidates, id -> !voters.contains(id)), voters, roster).getFirst());
    }
    return propose(new Change(filter(voters, candidates::contains), List.of()), List.of(), roster);
  }

  /// Sorts the candidates for joining these voters: by whether they meet the quorum policy
  /// together, then by seniority, and then by how few voters the candidate's zone has.
  private List<NodeId> bestFirst(List<NodeId> candidates, List<NodeId> voters, Roster roster) {
    Comparator<NodeId> byPolicy =
        Comparator.comparing(
            id -> !roster.canWrite(Stream.concat(voters.stream(), Stream.of(id)).toList()));
    return candidates.stream()
        .sorted(
            byPolicy
                .thenComparingInt(seniority::rankOf)
                .thenComparingLong(id -> roster.countInZoneOf(id, voters))
                .thenComparing(Comparator.naturalOrder()))
        .toList();
  }

  /// Records the change and returns it, unless it is empty or unsafe.
  private Optional<Change> propose(Change change, List<NodeId> displaced, Roster roster) {
    List<NodeId> next = change.appliedTo(roster);
    if (next.equals(roster.voters()) || !roster.allows(next)) {
      return Optional.empty();
    }
    seniority = seniority.proposing(next, displaced, roster::isGone);
    return Optional.of(change);
  }

  private static List<NodeId> filter(List<NodeId> ids, Predicate<NodeId> condition) {
    return ids.stream().filter(condition).toList();
  }
}
