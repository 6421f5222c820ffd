package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.internal.base.Abilities;
import dev.dcore.kernel.internal.raft.Raft;
import dev.dcore.kernel.internal.store.ReplicatedState;

/// Decides when the pending proposals of [GroupCallers] go to Raft, and adds the leader's
/// maintenance commands. Those commands advance the logical clock, expire leases, remove old client
/// sessions and old versions of keys, and raise the *command version*. The command version
/// determines which commands the log may contain.
///
/// Invariant: Raft gets at most one batch per *turn* (iteration) of the event loop. A new leader
/// proposes no batch until a majority of voters have reported which features they support.
final class GroupProposer {
  private final RaftDriver driver;
  private final ReplicatedState state;
  private final GroupCallers callers;

  /// The minimum command version at which the state machine can execute clients' commands.
  private final int versionRequired;

  /// Whether a new proposal arrived while the last batch was being processed, for example because a
  /// local client retried.
  private boolean needsTurn;

  GroupProposer(
      RaftDriver driver, ReplicatedState state, GroupCallers callers, int versionRequired) {
    this.driver = driver;
    this.state = state;
    this.callers = callers;
    this.versionRequired = versionRequired;
  }

  /// Whether the loop must run another turn at once.
  boolean needsTurn() {
    return needsTurn;
  }

  /// Proposes everything that is pending as one batch.
  void onTurnEnded(long nowNanos, ReplicaPhase phase) {
    needsTurn = false;
    Raft raft = driver.raft();
    callers.serveRenewals(raft.majorityIndex());
    if (!callers.hasProposals() || raft.asksForFeatures()) {
      return;
    }
    Abilities all = raft.abilitiesOfAll();
    boolean versionRises = !phase.isStopped() && versionRises(raft);
    driver.step(
        nowNanos,
        callers.takeProposals(
            nowNanos, raft.leads(), raft.waitingBytes(), all, raft.obstacle(), versionRises));
    driver.drain(nowNanos);
    needsTurn = callers.hasNewProposals();
  }

  /// Returns whether the command version is too low for the callers' commands but is about to be
  /// raised. This happens in a new group, for example.
  private boolean versionRises(Raft raft) {
    int allowed = state.version();
    return allowed < versionRequired && (versionOfVoters(raft) > allowed || raft.awaitsVersions());
  }

  /// A new store does not wait for a voter that has never run. It would lack its origin of fencing
  /// tokens meanwhile. If that voter lacks the version, its replica stops and says so.
  ///
  /// Any other key-value store does not wait for the required version either, because a member that
  /// lacks it cannot join.
  private int versionOfVoters(Raft raft) {
    if (state.isNewStore()) {
      return raft.versionOfKnownVoters();
    }
    return state.hasKeyValues()
        ? Math.min(raft.versionOfKnownVoters(), versionRequired)
        : raft.abilitiesOfAll().version();
  }

  /// On a leader, queues the maintenance commands that are due.
  void onWoken(long nowNanos, long wallMillis) {
    Raft raft = driver.raft();
    if (raft.leads()) {
      // While the group is below the required version, the version is raised as soon as all voters
      // support it. After that, it is raised only if the learners support it too.
      boolean required = state.version() < versionRequired;
      callers.proposeDue(
          nowNanos,
          wallMillis,
          required ? versionOfVoters(raft) : raft.versionOfAllReplicas(),
          !raft.obstacle().isEmpty());
      limitHistory(nowNanos, raft);
    }
  }

  /// On a leader, adds the maintenance commands that the applied entries have made necessary.
  void onBatchApplied(long nowNanos) {
    callers.advanceClock(nowNanos);
    Raft raft = driver.raft();
    if (raft.leads()) {
      callers.trimSessions();
      limitHistory(nowNanos, raft);
    }
  }

  private void limitHistory(long nowNanos, Raft raft) {
    callers.limitHistory(nowNanos, raft.abilitiesOfAll(), raft.versionOfAllReplicas());
  }
}
