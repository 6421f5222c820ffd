package dev.dcore.kernel.leaderless;

import static dev.dcore.kernel.crdt.Consistency.MAJORITY;

import dev.dcore.kernel.cluster.marks.Mark;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.leaderless.Message.CountedMember;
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
final class Census {
  /// Why some replicas are not a quorum: it needs `required` of `configured`, and has `found`.
  ///
  /// @param countingOnly whether these numbers leave out replicas that do not count
  record Shortage(int required, int configured, int found, boolean countingOnly) {}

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

  /// Returns why these replicas are not a quorum, or null if they are.
  ///
  /// `ALL` and numbers refer to all replicas. A level that overlaps every majority of all replicas
  /// also needs enough counting ones to overlap their majorities.
  ///
  /// @param rosterSize the size of the largest roster that a respondent has reported
  /// @param majorityOfAll whether `MAJORITY` needs a majority of all replicas too
  @Nullable Shortage shortage(
      Consistency level, Collection<String> present, int rosterSize, boolean majorityOfAll) {
    int all = Math.max(replicas(), rosterSize);
    int required = level.required(all);
    boolean isMajority = level.equals(MAJORITY);
    if ((!isMajority || allCount || majorityOfAll) && present.size() < required) {
      return new Shortage(required, all, present.size(), false);
    }
    if (allCount || required + MAJORITY.required(all) <= all) {
      return null;
    }
    int configured = Math.max(countingMin(), counting + Math.max(0, rosterSize - names.size()));
    int majority = MAJORITY.required(configured);
    int needed = isMajority ? majority : configured - majority + 1;
    int found = countAmong(present);
    return found < needed ? new Shortage(needed, configured, found, true) : null;
  }

  /// Returns a census that also has the replicas of a later one, whose marks take precedence.
  @SuppressWarnings("ReferenceEquality") // A fast path that skips containsAll.
  Census join(Census later) {
    if (later == this
        || (config.equals(later.config)
            && names.containsAll(later.names)
            && marks.entrySet().containsAll(later.marks.entrySet()))) {
      return this;
    }
    Set<String> allNames = new LinkedHashSet<>(names);
    allNames.addAll(later.names);
    Map<String, Mark> allMarks = new LinkedHashMap<>(marks);
    allMarks.putAll(later.marks);
    return new Census(later.config, allNames, allMarks);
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
