package dev.dcore.kernel.internal.protocols.crdt;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.internal.membership.Mark;
import dev.dcore.kernel.internal.protocols.crdt.Message.CountedMember;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The configured replicas, which of them *count*, and the quorums that follow. Immutable.
///
/// A majority consists only of replicas that count, as decided by their [Mark]s. The marks of
/// former replicas take part in that decision. Otherwise the temporary members would begin to count
/// once the lasting ones had stopped.
///
/// In a cluster with a store, the [VoterSets] replace this rule for majorities.
final class Census {
  /// Why some replicas are not a quorum: it needs `required` of `configured`, and has `found`.
  ///
  /// @param of what these numbers count
  record Shortage(int required, int configured, int found, String of) {
    static final String REPLICAS = "replicas";
    static final String COUNTING = "replicas that count";
    static final String VOTERS = "voters";
    static final String FORMER = "former voters";
  }

  private final LeaderlessConfig config;
  private final Set<String> names;
  private final Map<String, Mark> marks;
  private final Mark weakest;
  private final int counting;
  private final boolean allCount;

  /// @param names the configured replicas, whether they are running or not
  /// @param marks the marks of these and of former replicas
  Census(LeaderlessConfig config, Set<String> names, Map<String, Mark> marks) {
    this.config = config;
    this.names = Collections.unmodifiableSet(names);
    this.marks = marks;
    this.weakest = config.weakestCounted(marks.values());
    this.counting = countAmong(names);
    this.allCount = marks.values().stream().allMatch(mark -> mark.isAtLeast(weakest));
  }

  Set<String> names() {
    return names;
  }

  Mark markOf(String name) {
    return marks.getOrDefault(name, Mark.NONE);
  }

  boolean counts(String name) {
    return markOf(name).isAtLeast(weakest);
  }

  boolean allCount() {
    return allCount;
  }

  boolean hasMemberThatMayVote() {
    return marks.values().stream().anyMatch(Mark::mayVote);
  }

  int countAmong(Collection<String> some) {
    return (int) some.stream().filter(this::counts).count();
  }

  /// Returns the number of replicas that [Consistency#ALL] needs.
  int replicas() {
    return Math.max(config.replicasMin(), names.size());
  }

  /// Returns the lower bound on the number of counting replicas. The configured minimum may include
  /// members that do not count. Once such members are known, it therefore only requires that a
  /// majority of it be known. The bound is then the number of voters, or without voters that of the
  /// present and former members that count.
  int countingMin() {
    int configured = config.replicasMin();
    if (allCount || marks.size() < MAJORITY.required(configured)) {
      return configured;
    }
    int bound = config.voters() > 0 ? config.voters() : countAmong(marks.keySet());
    return Math.clamp(bound, 1, configured);
  }

  /// Returns the size of a majority once this replica has departed.
  int majorityWithout(String name) {
    int others = counting - (names.contains(name) && counts(name) ? 1 : 0);
    return MAJORITY.required(Math.max(countingMin(), others));
  }

  /// Returns whether the level overlaps every majority of all replicas. It must then also overlap
  /// the majorities of those that count.
  boolean overlapsMajorities(Consistency level) {
    return level.required(replicas()) + MAJORITY.required(replicas()) > replicas();
  }

  /// Returns why so many replicas are too few if all of them count, or null if they are enough.
  @Nullable Shortage shortageOfAll(Consistency level, int present) {
    int required = level.required(replicas());
    return present < required
        ? new Shortage(required, replicas(), present, Shortage.REPLICAS)
        : null;
  }

  /// Returns why these replicas are not a quorum, or null if they are.
  ///
  /// @param majorityOfAll whether `MAJORITY` needs a majority of all replicas too
  @Nullable Shortage shortage(
      Consistency level, Collection<String> present, boolean majorityOfAll) {
    boolean isMajority = level.equals(MAJORITY);
    Shortage ofAll =
        !isMajority || allCount || majorityOfAll ? shortageOfAll(level, present.size()) : null;
    if (ofAll != null || allCount || !overlapsMajorities(level)) {
      return ofAll;
    }
    int configured = Math.max(countingMin(), counting);
    int needed = isMajority ? MAJORITY.required(configured) : Math.ceilDiv(configured, 2);
    int found = countAmong(present);
    return found < needed ? new Shortage(needed, configured, found, Shortage.COUNTING) : null;
  }

  /// Returns a census that also has the replicas of a later one, whose marks take precedence.
  @SuppressWarnings("ReferenceEquality") // A fast path that skips containsAll.
  Census join(Census later) {
    if (later == this
        || (names.containsAll(later.names)
            && marks.entrySet().containsAll(later.marks.entrySet()))) {
      return this;
    }
    Set<String> allNames = new LinkedHashSet<>(names);
    allNames.addAll(later.names);
    Map<String, Mark> allMarks = new LinkedHashMap<>(marks);
    allMarks.putAll(later.marks);
    return new Census(config, allNames, allMarks);
  }

  /// Returns a census that also has these replicas. Marks that are already known take precedence.
  Census with(List<CountedMember> more) {
    if (more.stream().allMatch(each -> names.contains(each.name()))) {
      return this;
    }
    Set<String> allNames = new LinkedHashSet<>(names);
    Map<String, Mark> allMarks = new LinkedHashMap<>(marks);
    for (CountedMember each : more) {
      allNames.add(each.name());
      allMarks.putIfAbsent(each.name(), Roster.mark(each.mark()));
    }
    return new Census(config, allNames, allMarks);
  }
}
