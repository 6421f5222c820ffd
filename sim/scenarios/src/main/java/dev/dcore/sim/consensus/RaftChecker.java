package dev.dcore.sim.consensus;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.internal.raft.Role;
import dev.dcore.kernel.internal.replica.GroupTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.kernel.store.UnknownCommand;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks Raft's safety properties (Ongaro's thesis, figure 3.2) on a copy of each replica's log,
/// which it builds from trace events:
///
/// - Election safety: a term has at most one leader.
/// - Leader append-only: a leader never truncates its log.
/// - Log matching: entries with the same index and term are equal, and so are their predecessors.
/// - Leader completeness: a new leader has every entry that was committed in an earlier term.
/// - State machine safety: all replicas apply the same entry at an index, in order, and skip
///   entries only by installing a snapshot.
final class RaftChecker implements Observer {
  /// Maximum number of violations to report. Later violations are mostly consequences of earlier
  /// ones.
  private static final int VIOLATIONS_MAX = 20;

  /// The first observed version of a log entry. Every entry with the same index and term must match
  /// it.
  private record Fingerprint(long term, int checksum, long previousTerm) {}

  /// One replica, across its restarts.
  private static final class Replica {
    private final ReplicaLog log = new ReplicaLog();
    private Role role = Role.FOLLOWER;
    private long term;
    private long commitIndex;
    private long appliedIndex;
    private boolean open;
  }

  private final Simulation simulation;
  private final CommittedLog committed;
  private final Map<SimProcess, Replica> replicas = new LinkedHashMap<>();
  private final Map<Long, String> leaders = new LinkedHashMap<>();
  private final List<List<Fingerprint>> fingerprints = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private final Map<String, Integer> happened = new LinkedHashMap<>();

  RaftChecker(Simulation simulation, CommittedLog committed) {
    this.simulation = simulation;
    this.committed = committed;
    for (Milestone each : Milestone.values()) {
      happened.put(each.label, 0);
    }
  }

  /// Events that show whether the tests exercise enough of Raft. Each should occur at least once in
  /// a *campaign*, a series of runs with many seeds.
  ///
  /// - `TAIL_CUT`: a replica restarted, and found the end of its log damaged.
  /// - `TAIL_BY_*`: such a replica learned how far it must catch up. The suffix says who told it.
  /// - `BALLOT_REGAINED`: a replica recovered from losing its saved term and vote.
  private enum Milestone {
    ELECTION("elections"),
    TRUNCATION("truncations"),
    INSTALL("installs"),
    CHECKPOINT("checkpoints"),
    JOINT("joint_configurations"),
    TAIL_CUT("tails_cut"),
    TAIL_BY_LEADER("tails_settled_by_a_leader"),
    TAIL_BY_MAJORITY("tails_settled_by_a_majority"),
    TAIL_BY_ALL("tails_settled_by_all"),
    BALLOT_REGAINED("ballots_regained"),
    STOP("stopped_replicas");

    private final String label;

    Milestone(String label) {
      this.label = label;
    }
  }

  /// Returns how often each milestone was reached. If a count stays at zero for a whole campaign,
  /// that case is not being tested.
  Map<String, Integer> happened() {
    return happened;
  }

  List<String> violations() {
    return violations;
  }

  /// Returns the running leader with the highest term, or null.
  @Nullable SimProcess leader() {
    SimProcess latest = null;
    long term = 0;
    for (Map.Entry<SimProcess, Replica> each : replicas.entrySet()) {
      Replica replica = each.getValue();
      if (each.getKey().running() && replica.role == Role.LEADER && replica.term > term) {
        latest = each.getKey();
        term = replica.term;
      }
    }
    return latest;
  }

  /// The last index that a replica has applied.
  long appliedIndex(SimProcess process) {
    return replica(process).appliedIndex;
  }

  /// Whether a replica's log has the committed entry at this index.
  boolean has(SimProcess process, long index) {
    return committed.has(index) && replica(process).log.term(index) == committed.term(index);
  }

  boolean open(SimProcess process) {
    return replica(process).open;
  }

  void violate(String message) {
    if (violations.size() < VIOLATIONS_MAX) {
      double seconds = simulation.queue().nowNanos() / 1e9;
      String violation =
          String.format(Locale.ROOT, "%.6f s: %s", seconds, simulation.named(message));
      violations.add(violation);
      simulation.observer().violated(violation);
    }
  }

  @Override
  public void started(SimProcess process) {
    Replica replica = replica(process);
    replica.role = Role.FOLLOWER;
    replica.open = false;
  }

  @Override
  public void stopped(SimProcess process) {
    Replica replica = replica(process);
    replica.role = Role.FOLLOWER;
    replica.open = false;
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    switch (event) {
      case RaftTrace raft -> onRaft(process, replica(process), raft);
      case GroupTrace group -> onGroup(process, replica(process), group);
      default -> {}
    }
  }

  private void onRaft(SimProcess process, Replica replica, RaftTrace event) {
    switch (event) {
      case RaftTrace.Started started -> onStarted(process, replica, started);
      case RaftTrace.RoleChanged changed -> onRole(process, replica, changed);
      case RaftTrace.Appended(Entry entry) -> onAppended(process, replica, entry);
      case RaftTrace.Truncated(long from) -> onTruncated(process, replica, from);
      case RaftTrace.Committed(long through, long term) ->
          onCommitted(process, replica, through, term);
      case RaftTrace.Installed(long index, long term, long _) -> {
        count(Milestone.INSTALL);
        onBoundary(process, index, term);
        replica.log.reset(index, term);
        replica.commitIndex = Math.max(replica.commitIndex, index);
        replica.appliedIndex = index;
      }
      case RaftTrace.Durable _, RaftTrace.TailWhole _ -> {}
      case RaftTrace.BallotRegained _ -> count(Milestone.BALLOT_REGAINED);
      case RaftTrace.Dropped(NodeId from, var reason, long _) -> {
        // While the voters change, a node may legitimately drop messages from unknown peers. A drop
        // indicates a protocol violation only if it is traced as a warning.
        if (event.level() == TraceEvent.Level.WARNING) {
          violate(process.name() + " drops a message from " + from + ": " + reason.sentence());
        }
      }
      case RaftTrace.TailCut _ -> count(Milestone.TAIL_CUT);
      case RaftTrace.TailSettled settled ->
          count(
              switch (settled.by()) {
                case "leader" -> Milestone.TAIL_BY_LEADER;
                case "majority" -> Milestone.TAIL_BY_MAJORITY;
                default -> Milestone.TAIL_BY_ALL;
              });
      case RaftTrace.Reconfiguring reconfiguring -> {
        if (reconfiguring.incoming() > 0) {
          count(Milestone.JOINT);
        }
      }
    }
  }

  private void onGroup(SimProcess process, Replica replica, GroupTrace event) {
    switch (event) {
      case GroupTrace.Opened opened -> {
        replica.open = true;
        replica.appliedIndex = opened.state();
        replica.commitIndex = opened.state();
        if (opened.state() > committed.last()) {
          violate(
              process.name()
                  + " starts with its state at entry "
                  + opened.state()
                  + ", but only "
                  + committed.last()
                  + " entries were committed");
        }
      }
      case GroupTrace.Carried(Entry entry) -> onApplied(process, replica, entry);
      case GroupTrace.Checkpointed _ -> count(Milestone.CHECKPOINT);
      case GroupTrace.Stopped _ -> {
        count(Milestone.STOP);
        replica.role = Role.FOLLOWER;
        replica.open = false;
      }
      case GroupTrace.Noted _ -> {}
    }
  }

  private void onStarted(SimProcess process, Replica replica, RaftTrace.Started started) {
    long index = started.boundary().index();
    onBoundary(process, index, started.boundary().term());
    if (started.ballot().term() < replica.term && replica.log.lastIndex() > 0) {
      // A node may forget a term that it never sent to a peer. HardStateChecker checks the terms
      // that were sent.
      replica.term = started.ballot().term();
    }
    replica.log.reset(index, started.boundary().term());
    for (Entry entry : started.entries()) {
      checkLogMatching(process, replica, entry);
      replica.log.append(entry);
    }
  }

  private void onBoundary(SimProcess process, long index, long term) {
    if (index > committed.last()) {
      violate(process.name() + "'s log begins after entry " + index + ", which was not committed");
    } else if (committed.term(index) != term) {
      violate(
          process.name()
              + "'s log begins after entry "
              + index
              + " of term "
              + term
              + ", but term "
              + committed.term(index)
              + " was committed");
    }
  }

  private void onRole(SimProcess process, Replica replica, RaftTrace.RoleChanged changed) {
    replica.role = changed.role();
    replica.term = changed.term();
    if (changed.role() != Role.LEADER) {
      return;
    }
    count(Milestone.ELECTION);
    String incarnation = process.name() + " in incarnation " + process.starts();
    String other = leaders.putIfAbsent(changed.term(), incarnation);
    if (other != null) {
      violate("term " + changed.term() + " has two leaders: " + other + ", and " + incarnation);
    }
    for (long index = replica.log.baseIndex() + 1; index <= committed.last(); index++) {
      if (committed.commitTerm(index) < changed.term()
          && replica.log.term(index) != committed.term(index)) {
        violate(
            process.name()
                + " leads term "
                + changed.term()
                + " without entry "
                + index
                + " of term "
                + committed.term(index)
                + ", which was committed before");
        return;
      }
    }
  }

  private void onAppended(SimProcess process, Replica replica, Entry entry) {
    if (entry.index() != replica.log.lastIndex() + 1) {
      violate(
          process.name() + " appends entry " + entry.index() + " after " + replica.log.lastIndex());
      return;
    }
    checkLogMatching(process, replica, entry);
    replica.log.append(entry);
  }

  /// Checks log matching for one entry and its predecessor's term. By induction, the whole prefix
  /// matches.
  private void checkLogMatching(SimProcess process, Replica replica, Entry entry) {
    while (fingerprints.size() <= entry.index()) {
      fingerprints.add(new ArrayList<>(1));
    }
    long previousTerm = replica.log.term(entry.index() - 1);
    List<Fingerprint> atIndex = fingerprints.get((int) entry.index());
    for (Fingerprint each : atIndex) {
      if (each.term == entry.term()) {
        if (each.checksum != entry.checksum() || each.previousTerm != previousTerm) {
          violate(
              process.name()
                  + " has an entry "
                  + entry.index()
                  + " of term "
                  + entry.term()
                  + " that differs from the other replicas' copies");
        }
        return;
      }
    }
    atIndex.add(new Fingerprint(entry.term(), entry.checksum(), previousTerm));
  }

  private void onTruncated(SimProcess process, Replica replica, long from) {
    count(Milestone.TRUNCATION);
    if (replica.role == Role.LEADER) {
      violate(process.name() + " is the leader, but truncates its log from entry " + from);
    }
    if (from <= replica.appliedIndex) {
      violate(process.name() + " truncates entry " + from + ", which it has applied");
    }
    replica.log.truncateFrom(from);
  }

  private void onCommitted(SimProcess process, Replica replica, long through, long term) {
    for (long index = replica.commitIndex + 1; index <= through; index++) {
      if (!replica.log.has(index)) {
        violate(
            process.name() + " says that entry " + index + " is committed, but does not have it");
        return;
      }
      commit(process, replica.log.get(index), term);
    }
    replica.commitIndex = Math.max(replica.commitIndex, through);
  }

  private void commit(SimProcess process, Entry entry, long term) {
    long index = entry.index();
    if (!committed.has(index)) {
      if (index != committed.last() + 1) {
        violate(process.name() + " commits entry " + index + " before earlier entries");
        return;
      }
      try {
        committed.add(entry, term);
      } catch (UnknownCommand e) {
        violate("entry " + index + " cannot be applied: " + e.getMessage());
      }
    } else if (committed.term(index) != entry.term()
        || committed.get(index).checksum() != entry.checksum()) {
      violate(
          process.name()
              + " says that entry "
              + index
              + " of term "
              + entry.term()
              + " is committed, but the committed entry has term "
              + committed.term(index));
    } else {
      committed.commitTerm(index, term);
    }
  }

  private void onApplied(SimProcess process, Replica replica, Entry entry) {
    long index = entry.index();
    if (index != replica.appliedIndex + 1) {
      violate(process.name() + " applies entry " + index + " after " + replica.appliedIndex);
    }
    replica.appliedIndex = index;
    if (!committed.has(index)) {
      violate(process.name() + " applies entry " + index + ", which was not committed");
    } else if (committed.term(index) != entry.term()
        || committed.get(index).checksum() != entry.checksum()) {
      violate(
          process.name()
              + " applies an entry "
              + index
              + " (term "
              + entry.term()
              + ") that differs from the committed one (term "
              + committed.term(index)
              + ")");
    }
  }

  private Replica replica(SimProcess process) {
    return replicas.computeIfAbsent(process, _ -> new Replica());
  }

  private void count(Milestone milestone) {
    happened.merge(milestone.label, 1, Integer::sum);
  }
}
