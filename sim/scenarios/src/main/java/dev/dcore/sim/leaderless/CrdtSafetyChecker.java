package dev.dcore.sim.leaderless;

import static dev.dcore.sim.crdt.SessionGuarantee.MONOTONIC_WRITES;
import static dev.dcore.sim.crdt.SessionGuarantee.READ_YOUR_WRITES;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.sim.crdt.ReplicaHistory;
import dev.dcore.sim.crdt.Session;
import dev.dcore.sim.crdt.Update;
import dev.dcore.sim.leaderless.Data.Row;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Tells the history checker of [CrdtScenario] which updates must survive, and which reads must see
/// them.
///
/// *Durability.* An update that `n` replicas acknowledged must survive. This *obligation* is
/// released only after `n` replicas have lost their data, including the replica that made the
/// update. For a majority, only the replicas that count are among these `n`.
///
/// *Visibility.* Calls whose quorums intersect are recorded in one *session*, as if one client had
/// made them. They must therefore satisfy session guarantees such as read-your-writes. There are
/// two such sessions: one for majority reads and writes, and one for writing to all replicas and
/// reading from one.
///
/// Both sessions end when a replica loses its data or the *roster* (the replicated list of
/// replicas) changes. A graceful shutdown ends at most the write-all session. New sessions begin
/// once all members have the same roster.
final class CrdtSafetyChecker {
  private static final class Obligation {
    final Replica origin;
    final int copiesMin;
    final Predicate<Replica> holders;
    final List<Update<Long>> updates;

    /// The replicas that have lost their data since the call.
    final Set<Replica> lost = new LinkedHashSet<>();

    int copies;

    /// The value of [#answerCount] when the call was acknowledged, or `MAX_VALUE` until then.
    int acknowledgedAt = Integer.MAX_VALUE;

    Obligation(
        Replica origin,
        int copiesMin,
        int copies,
        Predicate<Replica> holders,
        List<Update<Long>> updates) {
      this.origin = origin;
      this.holders = holders;
      this.copiesMin = copiesMin;
      this.copies = copies;
      this.updates = updates;
    }

    boolean isReleased() {
      return lost.contains(origin) && lost.stream().filter(holders).count() >= copies;
    }
  }

  private final ReplicaHistory<Row, Long> history;
  private final Session<Row, Long> noGuaranteesSession;

  /// The calls in flight.
  private final List<Obligation> inFlight = new ArrayList<>();

  /// The acknowledged updates that must still survive.
  private final List<Obligation> mustSurvive = new ArrayList<>();

  private Session<Row, Long> majorities;
  private Session<Row, Long> writeAll;

  /// Whether the majority session is active.
  private boolean majoritiesOverlap;

  /// Whether both sessions are active, so that quorums of all consistency levels intersect.
  private boolean quorumsOverlap;

  private int answerCount;
  private int acknowledged;
  private int acknowledgedInQuorum;

  CrdtSafetyChecker(ReplicaHistory<Row, Long> history) {
    this.history = history;
    this.noGuaranteesSession = history.session("a client", List.of());
    this.majorities = noGuaranteesSession;
    this.writeAll = noGuaranteesSession;
  }

  /// The session without guarantees.
  Session<Row, Long> noGuaranteesSession() {
    return noGuaranteesSession;
  }

  /// Returns the session that all majority reads and writes share.
  Session<Row, Long> majorities() {
    return majorities;
  }

  /// Returns the session of the calls that write to all replicas and read from one.
  Session<Row, Long> writeAll() {
    return writeAll;
  }

  /// Records a call, and returns the callback for its answer. The size of the call's quorum depends
  /// on how many members its replica knows of, so the caller passes two sizes.
  ///
  /// @param copiesMin the smallest possible quorum size, which applies if rosters are incomplete
  /// @param copies the quorum size if every roster lists all members
  /// @param holders which replicas can make up the quorum
  Consumer<Answer<?>> begin(
      Replica origin,
      int copiesMin,
      int copies,
      Predicate<Replica> holders,
      List<Update<Long>> updates) {
    Obligation obligation =
        new Obligation(origin, copiesMin, quorumsOverlap ? copies : copiesMin, holders, updates);
    inFlight.add(obligation);
    return answer -> {
      answerCount++;
      if (!inFlight.remove(obligation)) {
        throw new IllegalStateException(origin.name() + " answers an update twice");
      } else if (answer.ok() && !obligation.isReleased()) {
        updates.forEach(Update::acknowledged);
        obligation.acknowledgedAt = answerCount;
        mustSurvive.add(obligation);
        acknowledged += updates.size();
        acknowledgedInQuorum += obligation.copies > 1 && majoritiesOverlap ? updates.size() : 0;
      } else if (answer.ok() || answer.refusal().code() == ErrorCode.INDETERMINATE) {
        updates.forEach(Update::indeterminate);
      } else {
        updates.forEach(Update::rejected);
      }
    };
  }

  /// Returns a *mark*: a logical timestamp for [#onDataLost]. Mark 0 precedes everything.
  int mark() {
    return answerCount;
  }

  void onStopped(Replica replica) {
    for (Obligation obligation : List.copyOf(inFlight)) {
      if (obligation.origin == replica) {
        inFlight.remove(obligation);
        obligation.updates.forEach(Update::indeterminate);
      }
    }
  }

  /// Records that the replica has lost everything that it learned since the mark.
  void onDataLost(Replica replica, int mark) {
    replica.onDataLost();
    endQuorumSessions();
    inFlight.forEach(obligation -> obligation.lost.add(replica));
    for (Obligation obligation : mustSurvive) {
      if (obligation.acknowledgedAt > mark) {
        obligation.lost.add(replica);
      }
      if (obligation.isReleased()) {
        obligation.updates.forEach(Update::indeterminate);
      }
    }
    mustSurvive.removeIf(Obligation::isReleased);
  }

  void endQuorumSessions() {
    majorities.end();
    majoritiesOverlap = false;
    endWriteAllSession();
  }

  /// Ends the write-all session. Even a graceful shutdown requires this, because later writes to
  /// "all" replicas skip the departed member.
  void endWriteAllSession() {
    writeAll.end();
    inFlight.forEach(obligation -> obligation.copies = obligation.copiesMin);
    quorumsOverlap = false;
  }

  void beginQuorumSessions() {
    if (!majoritiesOverlap) {
      majorities = history.session("a majority");
      majoritiesOverlap = true;
    }
    if (!quorumsOverlap) {
      writeAll = history.session("a writer to all", List.of(READ_YOUR_WRITES, MONOTONIC_WRITES));
      quorumsOverlap = true;
    }
  }

  boolean quorumsOverlap() {
    return quorumsOverlap;
  }

  boolean allAnswered() {
    return inFlight.isEmpty();
  }

  int acknowledged() {
    return acknowledged;
  }

  int acknowledgedInQuorum() {
    return acknowledgedInQuorum;
  }
}
