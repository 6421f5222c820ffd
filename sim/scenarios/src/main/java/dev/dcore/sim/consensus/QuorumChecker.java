package dev.dcore.sim.consensus;

import static dev.dcore.sim.consensus.RaftScenario.name;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.raft.Boundary;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.raft.Entry;
import dev.dcore.kernel.internal.raft.RaftTrace;
import dev.dcore.kernel.monitoring.TraceEvent;
import dev.dcore.sim.runtime.Fault;
import dev.dcore.sim.runtime.Observer;
import dev.dcore.sim.runtime.SimProcess;
import dev.dcore.sim.runtime.Simulation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks the conditions that make a Raft commit permanent, at the moment when they must hold. A
/// violation leads to the loss of a committed entry only if further rare faults follow. Checking
/// the conditions directly therefore finds a bug in far fewer runs than waiting for such a loss.
///
/// - An acknowledged entry survives a crash, unless the log was damaged and the replica detects the
///   damage.
/// - A replica truncates only conflicting entries, and installs a snapshot only if its log lacks
///   the snapshot's last entry.
/// - The voters change only through joint consensus.
/// - A replica votes only for a candidate whose log is at least as up to date as the entries that
///   the replica has acknowledged. Entries lost to disk damage still count, until the replica has
///   learned from its peers how far it must catch up. We then call the loss *settled*.
/// - A leader has the votes of a quorum of its configuration.
/// - Once an entry is committed, a node without it cannot win an election. This must hold even if
///   all nodes crash and keep only their durable entries.
final class QuorumChecker implements Observer {
  private static final class Replica {
    private final DurableLog log = new DurableLog();
    private long term;

    /// The replica's term at its last truncation or snapshot installation.
    private long truncatedTerm;

    /// The last term in which the replica changed its log or acknowledged entries.
    private long changedTerm;

    /// The first index that the last truncation removed. It is reset to 0 when the next entry is
    /// appended.
    private long truncatedFrom;

    private long truncatedEntryTerm;

    /// Whether the replica's files have been damaged since it last started.
    private boolean damaged;

    /// Whether the replica has detected that its log may have lost entries. When a commit is
    /// checked, such a replica is assumed not to vote for any candidate that lacks the committed
    /// entry.
    private boolean incomplete;

    /// The last entry that the replica had acknowledged before it lost entries. Null if nothing was
    /// lost, or the loss is settled.
    private DurableLog.@Nullable End lostEnd;

    /// A pending violation about lost entries. It is dropped if the replica's next event shows that
    /// the replica has detected the loss, and is reported otherwise.
    private @Nullable String unreportedLoss;

    private void changedIn(long changed) {
      changedTerm = Math.max(changedTerm, changed);
    }
  }

  private final Simulation simulation;
  private final Consumer<String> reportViolation;
  private final Map<Integer, Replica> replicas = new LinkedHashMap<>();
  private final TreeMap<Long, Configuration> committedVoters = new TreeMap<>();

  /// The highest commit index that has been checked.
  private long commitIndex;

  QuorumChecker(Simulation simulation, Consumer<String> reportViolation) {
    this.simulation = simulation;
    this.reportViolation = reportViolation;
  }

  /// Records that a replica has acknowledged its log up to `match` to the leader of that term.
  void acknowledged(int node, long term, long match) {
    Replica replica = replica(node);
    replica.changedIn(term);
    // Ignore an acknowledgement from before the last truncation: its entries may have been
    // replaced.
    if (term >= replica.truncatedTerm) {
      replica.log.markDurable(match);
    }
  }

  /// Checks the vote of `node` for a candidate whose log ends at `end`.
  void voted(int node, int candidate, long term, DurableLog.End end) {
    Replica voter = replica(node);
    DurableLog.End lost = voter.lostEnd;
    DurableLog.End acknowledgedEnd =
        lost == null || voter.log.durableEnd().isAsUpToDateAs(lost) ? voter.log.durableEnd() : lost;
    // Skip the check if the voter's log has changed in this term or later. A vote is observed only
    // after a sync and a queueing delay, during which the elected leader may already have sent
    // entries or a snapshot.
    if (voter.changedTerm < term && !end.isAsUpToDateAs(acknowledgedEnd)) {
      reportViolation.accept(
          name(node)
              + " votes in term "
              + term
              + " for "
              + name(candidate)
              + ", whose log ends at "
              + end
              + ", but has itself acknowledged "
              + acknowledgedEnd);
    }
  }

  /// Checks that an offered snapshot has the configuration that was committed at its index.
  void offered(int node, long index, Configuration voters) {
    Map.Entry<Long, Configuration> expected = committedVoters.floorEntry(index);
    if (expected != null && !expected.getValue().equals(voters)) {
      reportViolation.accept(
          name(node)
              + " offers a snapshot at entry "
              + index
              + " with "
              + voters
              + ", but the committed configuration was "
              + expected.getValue());
    }
  }

  /// Checks that a new leader has a quorum of votes.
  ///
  /// @param voted tests whether the node with a given index has voted for this leader
  void elected(SimProcess process, long term, IntPredicate voted) {
    if (!isMajority(process.index(), voted)) {
      Configuration voters = replica(process.index()).log.configuration();
      reportViolation.accept(
          process.name() + " leads term " + term + " without the votes of a majority of " + voters);
    }
  }

  /// Returns whether `nodes` form a quorum in the latest configuration in the log of `node`.
  boolean isMajority(int node, IntPredicate nodes) {
    return isQuorum(replica(node).log.configuration(), id -> nodes.test(index(id)));
  }

  /// Called when a fault is injected. Remembers which replica's files it damaged, if any.
  @Override
  public void struck(Fault fault) {
    for (SimProcess process : simulation.processes()) {
      if (fault.kind().equals(DataLossNemesis.KIND) && fault.victim().equals(process.name())) {
        replica(process.index()).damaged = true;
      }
    }
  }

  @Override
  public void stopped(SimProcess process) {
    reportLoss(replica(process.index()));
  }

  @Override
  public void traced(SimProcess process, TraceEvent event) {
    if (event instanceof RaftTrace raft) {
      Replica replica = replica(process.index());
      // TailCut means that the replica has detected the damage to its log.
      if (raft instanceof RaftTrace.TailCut) {
        replica.unreportedLoss = null;
        replica.incomplete = true;
      }
      reportLoss(replica);
      onRaft(process, replica, raft);
    }
  }

  private void reportLoss(Replica replica) {
    if (replica.unreportedLoss != null) {
      reportViolation.accept(replica.unreportedLoss);
      replica.unreportedLoss = null;
    }
  }

  private void onRaft(SimProcess process, Replica replica, RaftTrace event) {
    switch (event) {
      case RaftTrace.Started started -> {
        replica.incomplete = false;
        committedVoters.putIfAbsent(0L, started.boundary().configuration());
        DurableLog.End previous = replica.log.durableEnd();
        long lost = replica.log.begin(started.boundary(), started.entries());
        if (lost > 0) {
          DurableLog.End earlierLostEnd = replica.lostEnd;
          replica.lostEnd =
              earlierLostEnd == null || previous.isAsUpToDateAs(earlierLostEnd)
                  ? previous
                  : earlierLostEnd;
          replica.unreportedLoss =
              process.name() + " has acknowledged entry " + lost + ", and lost it";
          if (!replica.damaged) {
            reportLoss(replica);
          }
        }
        replica.damaged = false;
      }
      case RaftTrace.RoleChanged changed -> replica.term = changed.term();
      case RaftTrace.Appended(Entry entry) -> onAppended(process, replica, entry);
      case RaftTrace.Truncated(long from) -> {
        replica.truncatedTerm = replica.term;
        replica.changedIn(replica.term);
        replica.truncatedFrom = from;
        replica.truncatedEntryTerm = replica.log.term(from);
        replica.log.truncateFrom(from);
      }
      case RaftTrace.Installed(long index, long entryTerm, long term) -> {
        replica.changedIn(term);
        onInstalled(process, replica, index, entryTerm);
      }
      case RaftTrace.Durable(long through) -> replica.log.markDurable(through);
      case RaftTrace.Committed(long through, long _) -> onCommitted(process, replica, through);
      case RaftTrace.TailSettled _ -> replica.lostEnd = null;
      // The replica claims to have recovered all the entries that it lost.
      case RaftTrace.TailWhole _ -> {
        replica.incomplete = false;
        DurableLog.End lost = replica.lostEnd;
        replica.lostEnd = null;
        if (lost != null && !replica.log.end().isAsUpToDateAs(lost)) {
          reportViolation.accept(
              process.name() + " considers its log complete, but had acknowledged " + lost);
        }
      }
      case RaftTrace.TailCut _,
          RaftTrace.BallotRegained _,
          RaftTrace.Reconfiguring _,
          RaftTrace.Dropped _ -> {}
    }
  }

  private void onAppended(SimProcess process, Replica replica, Entry entry) {
    if (entry.index() == replica.truncatedFrom && entry.term() == replica.truncatedEntryTerm) {
      reportViolation.accept(
          process.name()
              + " truncates its log from entry "
              + entry.index()
              + " of term "
              + entry.term()
              + ", which conflicts with nothing");
    }
    replica.truncatedFrom = 0;
    replica.changedIn(Math.max(replica.term, entry.term()));
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      onVoters(process, replica.log.configuration(), Configuration.decode(entry.data()));
    }
    replica.log.append(entry);
  }

  /// Checks that the replica needed the snapshot. Installing a snapshot discards the whole log, so
  /// a replica that has the snapshot's last entry must keep its log instead (Ongaro's thesis,
  /// figure 5.3). This is reported even if no acknowledged entry happened to be discarded.
  private void onInstalled(SimProcess process, Replica replica, long index, long term) {
    if (replica.log.has(index, term)) {
      reportViolation.accept(
          process.name()
              + " installs a snapshot at entry "
              + index
              + " in place of a log that has that entry, and is acknowledged up to entry "
              + replica.log.durableIndex());
    }
    replica.truncatedTerm = replica.term;
    Map.Entry<Long, Configuration> voters = committedVoters.floorEntry(index);
    replica.log.reset(
        new Boundary(index, term, voters == null ? Configuration.NONE : voters.getValue()));
  }

  /// Checks that a configuration either enters or leaves joint consensus (section 4.3).
  private void onVoters(SimProcess process, Configuration previous, Configuration next) {
    boolean entersJoint = previous.incoming().isEmpty() && next.voters().equals(previous.voters());
    boolean leavesJoint = next.incoming().isEmpty() && next.voters().equals(previous.incoming());
    if (!entersJoint && !leavesJoint) {
      reportViolation.accept(process.name() + " appends " + next + " directly after " + previous);
    }
  }

  private void onCommitted(SimProcess process, Replica replica, long through) {
    if (through <= commitIndex || !replica.log.holds(through)) {
      return;
    }
    for (long index = commitIndex + 1; index <= through; index++) {
      Entry entry = replica.log.holds(index) ? replica.log.get(index) : null;
      if (entry != null && entry.kind() == Entry.Kind.CONFIGURATION) {
        committedVoters.put(index, Configuration.decode(entry.data()));
      }
    }
    commitIndex = through;
    long term = replica.log.get(through).term();
    for (SimProcess other : simulation.processes()) {
      DurableLog log = replica(other.index()).log;
      if (!log.has(through, term) && electable(log)) {
        reportViolation.accept(
            process.name()
                + " says that entry "
                + through
                + " of term "
                + term
                + " is committed, but "
                + other.name()
                + " can be elected without it");
      }
    }
  }

  private boolean electable(DurableLog candidate) {
    DurableLog.End end = candidate.end();
    Predicate<NodeId> votes =
        id -> {
          Replica voter = replica(index(id));
          return !voter.incomplete && end.isAsUpToDateAs(voter.log.durableEnd());
        };
    return isQuorum(candidate.configuration(), votes);
  }

  private static boolean isQuorum(Configuration voters, Predicate<NodeId> votes) {
    return majority(voters.voters(), votes)
        && (voters.incoming().isEmpty() || majority(voters.incoming(), votes));
  }

  private static int index(NodeId id) {
    return (int) id.low() - 1;
  }

  /// Returns whether more than half of the voters match. It deliberately avoids the quorum logic of
  /// [Configuration], because that code is under test.
  static boolean majority(List<NodeId> voters, Predicate<NodeId> votes) {
    return 2 * voters.stream().filter(votes).count() > voters.size();
  }

  private Replica replica(int node) {
    return replicas.computeIfAbsent(node, _ -> new Replica());
  }
}
