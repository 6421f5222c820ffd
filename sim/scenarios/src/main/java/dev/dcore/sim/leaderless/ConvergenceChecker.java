package dev.dcore.sim.leaderless;

import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.internal.protocols.crdt.Change;
import dev.dcore.kernel.internal.protocols.crdt.Entry;
import dev.dcore.kernel.internal.protocols.crdt.ObjectId;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.sim.leaderless.Data.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Runs the final checks of [CrdtScenario], after the faults have ended. All replicas must converge
/// on a state that is consistent with the history, garbage-collect their metadata, and recover from
/// a power loss. Each check advances virtual time, and returns whether the run is still free of
/// violations.
///
/// Terms:
///
/// - A *writer* is an entry of the version vector. A member gets a new writer each time it starts.
/// - A *dot* identifies one update by its writer and sequence number.
/// - Old writers are garbage-collected (*retired*) in groups called *lineages*.
/// - A counter stores one subtotal (*share*) per writer. *Folding* replaces the shares of a
///   lineage's retired writers with their sum, which is called a *fold*.
/// - The *roster* is the replicated list of replicas.
final class ConvergenceChecker {
  /// The time limit of each check. It is twice the time that members need to reconnect after they
  /// have declared each other dead.
  private static final long LIMIT_NANOS = Duration.ofSeconds(90).toNanos();

  private static final long POLL_NANOS = Duration.ofMillis(250).toNanos();

  /// Maximum number of differing keys in a report. One bug can make a hundred keys differ.
  private static final int DIFFERENCES_SHOWN = 5;

  private final CrdtCluster cluster;
  private final CrdtNemesis nemesis;
  private final CrdtWorkload workload;
  private Map<Row, List<Long>> finalState = new LinkedHashMap<>();

  ConvergenceChecker(CrdtCluster cluster, CrdtNemesis nemesis, CrdtWorkload workload) {
    this.cluster = cluster;
    this.nemesis = nemesis;
    this.workload = workload;
  }

  /// Checks that all calls finish and all replicas converge, even though the faults have left their
  /// wall clocks skewed.
  boolean converge() {
    List<Row> key = List.of(new Row(Data.MAP, "last"));
    return await("all calls are answered", this::isIdle)
        && await("the replicas converge", () -> isUnused() || hasConverged(_ -> true))
        && await("all values with a time to live expire", this::allTtlsExpired)
        && onEach(
            cluster.members(),
            "every member accepts an update",
            (member, done) -> workload.put(member, key, 0, Consistency.ONE, done))
        && await("the last updates spread", () -> isIdle() && hasConverged(_ -> true));
  }

  private boolean allTtlsExpired() {
    return cluster.members().stream().allMatch(cluster.expiries::allExpired);
  }

  private boolean isIdle() {
    return workload.isOver() && cluster.safety.allAnswered();
  }

  /// Whether all replicas are empty. The faults may have destroyed every replica that had an
  /// update.
  private boolean isUnused() {
    return cluster.members().stream()
        .map(Replica::status)
        .allMatch(status -> status != null && status.roster().isEmpty() && status.entries() == 0);
  }

  /// Sets the wall clocks ahead, and waits until the old writers are retired. Retirement must not
  /// change any value.
  boolean retireWriters() {
    List<Replica> members = cluster.members();
    long ageMillis = CrdtNemesis.JUMP_MAX.plus(cluster.config.writerAge()).toMillis();
    members.forEach(member -> member.process.clock().wallAhead(2 * ageMillis));
    return await(
        "old writers are retired",
        () ->
            hasConverged(
                status -> status.writers() <= members.size() || cluster.mayLackLineage(status)));
  }

  /// Provokes a race that random faults rarely produce: one member folds a counter while another
  /// member deletes or folds it. Adding to the counter triggers the fold.
  ///
  /// Some runs skip this step, because it weakens the later checks. A deletion hides earlier
  /// errors, and concurrent folds may remain unmerged.
  boolean raceWithFold() {
    var choices = cluster.simulation.choices("clients");
    boolean deletes = choices.choice("deletes-last").chance(0.4);
    if (!deletes && !choices.choice("folds-twice").chance(0.5)) {
      return true;
    }
    List<Replica> members = cluster.members();
    cluster.simulation.runFor(2L * members.size() * cluster.config.repairPeriod().toNanos());
    if (deletes) {
      workload.deleteCounter(members.getFirst(), Consistency.ONE);
    } else {
      workload.add(members.getFirst(), Data.QUOTA.object(), Consistency.ONE);
    }
    workload.add(members.getLast(), Data.QUOTA.object(), Consistency.ONE);
    return await(
        "the racing updates of a counter spread", () -> isIdle() && hasConverged(_ -> true));
  }

  /// Checks that each member's final state is consistent with the history of operations, and that
  /// its change listener has seen that state.
  boolean checkHistory() {
    Map<Replica, Map<Row, List<Long>>> states = new LinkedHashMap<>();
    if (!onEach(
        cluster.members(),
        "every member can be read",
        (member, done) ->
            member.scan(
                state -> {
                  states.put(member, state);
                  done.run();
                }))) {
      return false;
    }
    cluster.discards.rejectUnexcused(cluster.majoritiesAreIntact());
    cluster.resets.settle(states.values().iterator().next().getOrDefault(Data.QUOTA, List.of()));
    states.forEach(
        (member, state) -> {
          cluster.history.settled(member.name(), state);
          compareWithListener(member, state);
          finalState = state;
        });
    return cluster.violations().isEmpty();
  }

  private void compareWithListener(Replica member, Map<Row, List<Long>> state) {
    Set<Row> keys = new LinkedHashSet<>(state.keySet());
    keys.addAll(member.mirror().keySet());
    List<String> differences = new ArrayList<>();
    for (Row key : keys) {
      List<Long> stored = state.getOrDefault(key, List.of());
      List<Long> observed = member.mirror().getOrDefault(key, List.of());
      if (!stored.equals(observed)) {
        differences.add("in " + key + " it has " + stored + " but its listener has " + observed);
      }
    }
    if (!differences.isEmpty()) {
      int more = differences.size() - DIFFERENCES_SHOWN;
      cluster.violate(
          member.name()
              + " differs from its listener: "
              + differences.stream().limit(DIFFERENCES_SHOWN).collect(Collectors.joining("; "))
              + (more > 0 ? "; and in " + more + " more keys" : ""));
    }
  }

  /// Empties the map, and checks that no metadata remains of deleted keys, retired writers or
  /// removed members.
  boolean checkMetadataBounded() {
    List<Replica> members = cluster.members();
    Replica last = members.getLast();
    List<Row> keys =
        finalState.keySet().stream().filter(key -> key.object().equals(Data.MAP)).toList();
    List<Dot> earlierDots = counters(last).stream().flatMap(each -> each.dots().stream()).toList();
    Data.COUNTERS.forEach(counter -> workload.add(last, counter, Consistency.ONE));
    return onEach(
            List.of(last),
            "all replicas acknowledge a deletion",
            (_, done) -> workload.delete(last, keys, Consistency.ALL, done))
        && await("only the counters are left", () -> hasConverged(this::isMinimal))
        && await(
            "the counters have folded the shares of retired writers",
            () -> checkOrTriggerFolding(last, earlierDots))
        && await(
            "there are no more lineages than the " + cluster.lineagesMax() + " that were founded",
            () -> hasConverged(status -> status.lineages() <= cluster.lineagesMax()));
  }

  private boolean isMinimal(Status status) {
    int writersMax = status.roster().size() + 1;
    boolean retired = status.writers() <= writersMax && status.residualRows() == 0;
    // If a lineage was lost with a disk, its writers can never be retired.
    return status.entries() == Data.COUNTERS.size() && (retired || cluster.mayLackLineage(status));
  }

  private static List<Entry> counters(Replica member) {
    return Data.COUNTERS.stream()
        .map(counter -> member.entry(new Row(counter, "")))
        .filter(Objects::nonNull)
        .toList();
  }

  /// Returns whether the counters are folded. If they are not, it adds 0 to each counter to trigger
  /// a fold. This may take several calls, because a member folds only after it has fetched the
  /// updates of all others.
  private boolean checkOrTriggerFolding(Replica member, List<Dot> earlierDots) {
    if (!hasConverged(_ -> true)) {
      return false;
    } else if (hasConverged(status -> areFolded(status, counters(member), earlierDots))) {
      return true;
    }
    List<Change> addZero = List.of(new Change.Add(0));
    for (ObjectId counter : Data.COUNTERS) {
      member.ask(new Questions.Update(counter, addZero, Consistency.ONE, 0), _ -> {});
    }
    return false;
  }

  /// Returns whether no counter has more shares or folds than it should after folding.
  ///
  /// @param earlierDots the counters' dots before the final additions
  private boolean areFolded(Status status, List<Entry> counters, List<Dot> earlierDots) {
    for (Entry counter : counters) {
      List<List<Dot>> folds = Data.folds(counter);
      int shares = counter.siblings().size() - folds.stream().mapToInt(List::size).sum();
      if ((shares > status.roster().size() + 1 && !cluster.mayLackLineage(status))
          || !folds.stream()
              .allMatch(group -> group.size() == 1 || mayBeConcurrent(group, earlierDots))) {
        return false;
      }
    }
    return counters.size() == Data.COUNTERS.size();
  }

  /// Returns whether several folds of one lineage could have been concurrent, and so may coexist. A
  /// fold replaces every fold that its writer has seen, so concurrent folds must have different
  /// writers. They must also be among `earlierDots`: a fold that was made after the replicas
  /// converged would have replaced all the others.
  private boolean mayBeConcurrent(List<Dot> folds, List<Dot> earlierDots) {
    return earlierDots.containsAll(folds)
        && folds.size() <= cluster.all().size()
        && folds.stream().map(Dot::writer).distinct().count() == folds.size();
  }

  /// Checks that every member recovers from a power loss and can be read again.
  boolean survivePowerLoss() {
    cluster.members().forEach(member -> member.process.losePower());
    cluster.members().forEach(cluster::start);
    return onEach(
        cluster.members(), "every member recovers", (member, done) -> member.scan(_ -> done.run()));
  }

  private boolean hasConverged(Predicate<Status> wanted) {
    List<Status> statuses =
        cluster.members().stream().map(Replica::status).filter(Objects::nonNull).toList();
    return cluster.replicasAgree() && statuses.stream().allMatch(wanted);
  }

  /// Retries a call on each member until it completes. Retries are needed because a member may
  /// still restart.
  private boolean onEach(List<Replica> members, String goal, BiConsumer<Replica, Runnable> call) {
    Set<Replica> waiting = new LinkedHashSet<>(members);
    return await(
        goal,
        () -> {
          for (Replica member : List.copyOf(waiting)) {
            // Call only members that are running, and neither paused nor busy.
            if (member.process.prompt()) {
              call.accept(member, () -> waiting.remove(member));
            }
          }
          return waiting.isEmpty();
        });
  }

  private boolean await(String goal, BooleanSupplier reached) {
    long limit = cluster.simulation.queue().nowNanos() + LIMIT_NANOS;
    while (cluster.violations().isEmpty() && !reached.getAsBoolean()) {
      if (cluster.simulation.queue().nowNanos() > limit) {
        cluster.violate("after the faults, timed out waiting until " + goal + ": " + statuses());
      }
      nemesis.recover();
      cluster.simulation.runFor(POLL_NANOS);
    }
    // A fault can exempt a member from some checks. End the exemptions of members that have caught
    // up.
    cluster.endExemptions();
    return cluster.violations().isEmpty();
  }

  /// Describes all members, grouped by status.
  private String statuses() {
    Map<String, List<String>> names = new LinkedHashMap<>();
    for (Replica member : cluster.members()) {
      names.computeIfAbsent(describe(member), _ -> new ArrayList<>()).add(member.name());
    }
    return names.entrySet().stream()
        .map(group -> String.join(", ", group.getValue()) + " with " + group.getKey())
        .collect(Collectors.joining("; "));
  }

  private static String describe(Replica member) {
    Status status = member.status();
    if (status == null) {
      return "no status";
    }
    return String.format(
        Locale.ROOT,
        "digest %04x, %d entries, %d siblings, %d residual rows, %d writers, %d lineages and roster %s",
        status.digest() & 0xffff,
        status.entries(),
        status.siblings(),
        status.residualRows(),
        status.writers(),
        status.lineages(),
        CrdtCluster.roster(status));
  }
}
