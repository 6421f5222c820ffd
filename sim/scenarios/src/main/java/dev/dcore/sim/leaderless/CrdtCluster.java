package dev.dcore.sim.leaderless;

import dev.dcore.kernel.cluster.Temporary;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.tracing.TraceText;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.ports.Delivery;
import dev.dcore.kernel.internal.ports.NodeConfig;
import dev.dcore.kernel.internal.ports.RuntimeTrace;
import dev.dcore.kernel.internal.protocols.crdt.Leaderless;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessConfig;
import dev.dcore.kernel.internal.protocols.crdt.LeaderlessTrace;
import dev.dcore.kernel.internal.protocols.crdt.Questions;
import dev.dcore.kernel.internal.protocols.crdt.Status;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.crdt.Anomaly;
import dev.dcore.sim.crdt.ReplicaHistory;
import dev.dcore.sim.leaderless.Data.Row;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import dev.dcore.sim.scenario.Cluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The cluster of [CrdtScenario]. It passes the replicas' trace events to the checkers, and
/// restarts a node that stops itself, as a supervisor would. It reports a violation if a replica
/// stops on a healthy disk, drops messages or concurrent values (siblings), or discards updates
/// without having been exposed.
///
/// If the configuration expects voters, this class plays their store. The initial members vote, so
/// only they *count* in a majority, and the spare machines are temporary members from the start.
///
/// Terms:
///
/// - The *roster* is the replicated list of replicas. A *forgotten* member was removed from it.
/// - A *writer* is an entry of the version vector. Old writers are garbage-collected (*retired*) in
///   groups called *lineages*.
/// - A member is *exposed* if garbage collection does not wait for its updates, which it may then
///   have to discard; see [Exposure].
final class CrdtCluster implements Observer {
  /// The number of spare machines that can join later. It is small, because even an idle machine
  /// slows the run a little.
  private static final int SPARES = 2;

  private static final long RESTART_NANOS = Duration.ofSeconds(1).toNanos();

  /// The shortest grace period, so that some runs last long enough for a write-off.
  private static final Duration GRACE = Duration.ofSeconds(1);

  final Simulation simulation;
  final LeaderlessConfig config;
  final ReplicaHistory<Row, Long> history = ReplicaHistory.keepingConcurrentWrites();
  final CrdtSafetyChecker safety = new CrdtSafetyChecker(history);
  private final Exposure exposure = new Exposure(this::onExposed);
  final Discards discards = new Discards(safety.noGuaranteesSession(), exposure);
  final Resets resets = new Resets(exposure);
  final Expiries expiries;

  final Cluster machines;
  private final List<Replica> replicas = new ArrayList<>();

  /// The number of initial members.
  private final int founders;

  private final List<String> violations = new ArrayList<>();
  private final Map<String, Integer> eventCounts = new LinkedHashMap<>();
  private final List<Replica> lineageFounders = new ArrayList<>();

  /// The members that handed over their data and shut down. When such a member rejoins, that does
  /// not count as a change of the roster.
  private final Set<String> departed = new LinkedHashSet<>();

  /// The members that have ever handed over.
  private final Set<String> handedOver = new LinkedHashSet<>();

  private final Set<Replica> lostDisks = new LinkedHashSet<>();

  /// The members that the operator has asked to forget.
  private final Set<String> dismissed = new LinkedHashSet<>();

  /// The voters that have started, by name.
  private final Map<String, VoterList.Voter> voters = new TreeMap<>();

  private long votersVersion;
  private boolean lineageFounderLost;
  private boolean memberAdded;
  private int reportedAnomalies;

  CrdtCluster(Simulation simulation, int founders, LeaderlessConfig config) {
    this.simulation = simulation;
    this.config = config;
    this.founders = founders;
    this.expiries = new Expiries(simulation, safety.noGuaranteesSession());
    this.machines = new Cluster(simulation);
    for (SimProcess process : machines.add(founders + SPARES, founders)) {
      process.services(List.of(host -> new Leaderless(host, config)));
      Replica replica = new Replica(process, machines, history, expiries);
      replica.member = replicas.size() < founders;
      replicas.add(replica);
      if (!counts(replica)) {
        markAsTemporary(process);
        replica.member = true;
        memberAdded = true;
      }
    }
    List.of(
            "writers_retired",
            "replica_forgotten",
            "updates_discarded",
            "replica_departed",
            "replica_caught_up")
        .forEach(event -> eventCounts.put(event, 0));
  }

  private static void markAsTemporary(SimProcess process) {
    NodeConfig old = process.config();
    Swim.Settings it = old.settings();
    var tags = Temporary.mark(it.metadata(), GRACE);
    process.configure(
        new NodeConfig(
            old.cluster(),
            old.swim(),
            new Swim.Settings(it.name(), it.address(), tags, it.seeds(), false, it.protocol())));
  }

  boolean hasTemporaries() {
    return config.voters() > 0;
  }

  boolean counts(Replica replica) {
    return !hasTemporaries() || replica.process.index() < founders;
  }

  /// Returns whether every majority has a member that was never exposed and never lost its disk.
  /// Nothing that a majority acknowledged may then be discarded, whoever wrote it.
  boolean majoritiesAreIntact() {
    long harmed =
        replicas.stream()
            .filter(it -> counts(it) && (exposure.wasEverExposed(it) || lostDisks.contains(it)))
            .count();
    return (hasTemporaries() || rosterIsFixed())
        && harmed < Consistency.MAJORITY.required(founders);
  }

  List<Replica> all() {
    return replicas;
  }

  List<Replica> members() {
    return replicas.stream().filter(replica -> replica.member).toList();
  }

  int founders() {
    return founders;
  }

  /// Returns the number of lineages ever created. Fewer may exist, because a lineage can be lost
  /// before it is replicated.
  int lineagesMax() {
    return lineageFounders.size();
  }

  /// Returns whether a lineage may have been lost with the disk of the member that created it. The
  /// writers of a lost lineage can never be retired.
  boolean mayLackLineage(Status status) {
    return lineageFounderLost && status.lineages() < lineagesMax();
  }

  /// Returns whether every member has saved a roster that matches the actual membership.
  boolean rostersAgree() {
    List<String> names = members().stream().map(Replica::name).sorted().toList();
    return members().stream().allMatch(Replica::isSaved)
        && members().stream()
            .map(Replica::status)
            .allMatch(status -> status != null && roster(status).equals(names));
  }

  /// Returns whether all members have the same data and a correct roster.
  boolean replicasAgree() {
    return members().stream()
                .map(Replica::status)
                .map(status -> status == null ? 0 : status.digest())
                .distinct()
                .count()
            == 1
        && rostersAgree();
  }

  /// Ends the exemptions that are no longer justified. A fault can exempt a member from some
  /// checks, but only until the member has caught up.
  void endExemptions() {
    exposure.clearReenrolled();
    if (replicasAgree()) {
      exposure.onConverged(members());
      discards.onConverged();
      resets.onConverged(members());
    }
  }

  static List<String> roster(Status status) {
    return status.roster().stream().map(Status.Peer::name).toList();
  }

  /// Returns whether quorums are guaranteed to intersect even if the members' rosters differ. This
  /// holds if no member has been added, and the configured minimum number of replicas equals the
  /// cluster size.
  boolean rosterIsFixed() {
    return !memberAdded && config.replicasMin() == founders;
  }

  void onJoining(Replica replica) {
    replica.member = true;
    memberAdded = true;
    expiries.onNewDisk(replica);
    safety.endQuorumSessions();
  }

  /// Records that a replica has lost the data that it stored after a point in time.
  ///
  /// @param mark a logical timestamp from [CrdtSafetyChecker#mark], or 0 if all data is lost
  void onDiskLost(Replica replica, int mark) {
    lineageFounderLost |= lineageFounders.contains(replica);
    lostDisks.add(replica);
    exposure.onLost(replica);
    departed.remove(replica.name());
    discards.onDiskLost(replica);
    resets.onDiskLost(replica);
    safety.onDataLost(replica, mark);
  }

  /// Records that the replica was restored from a backup taken at the logical time `mark`.
  void onRestored(Replica replica, int mark) {
    exposure.onRestored(replica, mark);
  }

  void onForgetting(Replica replica) {
    dismissed.add(replica.name());
  }

  private void onExposed(Replica member) {
    discards.onExposed(member);
    resets.onExposed(member);
  }

  private Replica replicaNamed(String name) {
    return replicas.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  @Override
  public void started(SimProcess process) {
    expiries.onStarted(replicas.get(process.index()));
    replicas.get(process.index()).onStarted();
  }

  @Override
  public void stopped(SimProcess process) {
    Replica replica = replicas.get(process.index());
    safety.onStopped(replica);
    if (!replica.member) {
      onDiskLost(replica, 0);
    }
  }

  @Override
  public void delivered(SimProcess process, Delivery delivery) {
    if (delivery instanceof Delivery.Failed) {
      restartSoon(process);
    }
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof LeaderlessTrace trace) {
      onTrace(replicas.get(process.index()), trace);
    } else if (event instanceof RuntimeTrace.KeysStopped) {
      if (!process.disk().failing()) {
        violate(process.name() + " stops on a healthy disk: " + TraceText.of(event));
      }
      replicas.get(process.index()).onPaused();
    } else if (event instanceof RuntimeTrace.Booted booted && hasTemporaries()) {
      onBooted(replicas.get(process.index()), Objects.requireNonNull(NodeId.parse(booted.id())));
    }
  }

  /// Tells the members who votes, once all voters have an id. A new disk inherits its name's vote.
  private void onBooted(Replica replica, NodeId id) {
    VoterList.Voter voter = new VoterList.Voter(id, replica.name());
    if (counts(replica) && !voter.equals(voters.put(replica.name(), voter))) {
      votersVersion++;
    }
    if (voters.size() == founders) {
      var list =
          new Questions.UseVoters(new VoterList(1, votersVersion, List.copyOf(voters.values())));
      for (Replica each : replicas) {
        if (each.process.running()) {
          each.after(0, () -> each.process.ask(list, _ -> {}));
        }
      }
    }
  }

  private void onTrace(Replica replica, LeaderlessTrace trace) {
    switch (trace) {
      case LeaderlessTrace.LineageFounded _ -> lineageFounders.add(replica);
      case LeaderlessTrace.ReplicaEnrolled(String member) -> {
        exposure.onEnrolled(replica, replicaNamed(member), safety.mark());
        if (!departed.contains(member)) {
          onRosterChanged();
        }
      }
      case LeaderlessTrace.ReplicaDeparted(String member) -> {
        count("replica_departed");
        departed.add(member);
        handedOver.add(member);
        if (!rosterIsFixed()) {
          safety.endWriteAllSession();
        }
      }
      case LeaderlessTrace.ReplicaWrittenOff _ -> safety.endWriteAllSession();
      case LeaderlessTrace.ReplicaCaughtUp _ -> count("replica_caught_up");
      case LeaderlessTrace.ReplicaForgotten(String member) -> {
        count("replica_forgotten");
        onForgotten(replicaNamed(member));
      }
      case LeaderlessTrace.WritersRetired _ -> {
        count("writers_retired");
        discards.onRetired(replica);
        resets.onRetired();
      }
      case LeaderlessTrace.UnsentUpdatesDiscarded _ -> {
        count("updates_discarded");
        if (!exposure.wasEverExposed(replica)) {
          violate(replica.name() + " discards updates, but it was neither forgotten nor restored");
        }
        discards.onReported(replica);
      }
      case LeaderlessTrace.ForgottenWhileAway _ -> {
        exposure.onRemovalReported(replica);
        discards.onRemovalReported(replica);
      }
      case LeaderlessTrace.ReplicaStopped _,
          LeaderlessTrace.SiblingsDropped _,
          LeaderlessTrace.ReplicaMessageDropped _ ->
          violate(replica.name() + " reports " + TraceText.of(trace));
      case LeaderlessTrace.ReplicaRepaired _, LeaderlessTrace.StoppedWithUnsentUpdates _ -> {}
    }
  }

  /// Without a command, a member may be forgotten only after a hand-over, or if its directory has
  /// moved to another member.
  private void onForgotten(Replica member) {
    if (member.member
        && !dismissed.contains(member.name())
        && !handedOver.contains(member.name())) {
      violate(member.name() + " is forgotten without a command or a hand-over");
    }
    exposure.onForgotten(member);
    departed.remove(member.name());
    onRosterChanged();
  }

  private void onRosterChanged() {
    if (hasTemporaries()) {
      safety.endWriteAllSession();
    } else if (!rosterIsFixed()) {
      safety.endQuorumSessions();
    }
  }

  private void restartSoon(SimProcess process) {
    machines.unlessRestarted(process, RESTART_NANOS, () -> start(replicas.get(process.index())));
  }

  /// Starts a member's process, unless it is running.
  void start(Replica replica) {
    if (replica.member && !replica.process.running()) {
      replica.process.start();
    }
  }

  private void count(String event) {
    eventCounts.merge(event, 1, Integer::sum);
  }

  /// Returns how often each kind of event has occurred.
  Map<String, Integer> eventCounts() {
    return eventCounts;
  }

  void violate(String message) {
    violations.add(message);
    simulation.observer().violated(message);
  }

  /// Records any new anomalies in the history as violations, and returns all violations so far.
  List<String> violations() {
    List<Anomaly> found = history.anomalies();
    while (reportedAnomalies < found.size()) {
      violate(found.get(reportedAnomalies++).toString());
    }
    return violations;
  }
}
