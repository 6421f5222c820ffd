package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Membership changes on the leader, by joint consensus (section 4.3 of Ongaro's dissertation):
///
/// 1. New voters catch up as learners, so that the change does not stall commits (4.2.1).
/// 2. The leader appends the joint configuration.
/// 3. Once a quorum has that entry, it appends the new configuration.
/// 4. Once a quorum has that too, it reports success, and steps down if it was removed (4.2.2).
///
/// A change of the [QuorumPolicy], the extra conditions for a commit, takes a single entry. Each
/// step waits only for a plain Raft quorum, so that an unsatisfiable policy can still be replaced.
///
/// Invariant: at most one change is in progress, and none starts before a quorum has an entry of
/// the leader's own term.
final class Reconfiguration {
  /// The change fails if the new voters make no progress for this many election timeouts.
  private static final int CATCH_UP_TIMEOUTS = 40;

  /// Maximum number of entries by which a new voter may lag and still count as caught up.
  private static final long LAG_MAX = 1_000;

  /// A requested change that has not completed yet.
  ///
  /// @param ticket an opaque request id, which is returned with the result
  /// @param version the version of the state machine's commands that a new voter must support
  private record Pending(Object ticket, Configuration target, int version, long beganNanos) {}

  private final RaftState replica;
  private final Replication replication;

  /// The request in progress, or null. It is also null while a new leader completes a change that
  /// its predecessor began.
  private @Nullable Pending pending;

  /// Whether the request's first entry is in the log. From then on it may complete even if this
  /// node loses leadership.
  private boolean appended;

  /// When the catch-up fails unless it makes progress.
  private long deadlineNanos;

  /// The new voters' best progress so far: the most snapshot bytes sent to them, and their smallest
  /// lag in entries.
  private long mostSent;

  private long leastLag;

  Reconfiguration(RaftState replica, Replication replication) {
    this.replica = replica;
    this.replication = replication;
  }

  boolean inProgress() {
    return pending != null;
  }

  void onReconfigure(RaftInput.Reconfigure input) {
    Refusal refusal = validate(input.voters());
    if (!refusal.isEmpty()) {
      replica.emit(new RaftEffect.Reconfigured(input.ticket(), refusal));
      return;
    }
    QuorumPolicy policy = replica.log.configuration().policy();
    Configuration target = Configuration.of(input.voters()).with(policy);
    if (target.equals(replica.log.configuration())) {
      replica.emit(new RaftEffect.Reconfigured(input.ticket(), Refusal.NONE));
      return;
    }
    // Refuse the change if the current voters can meet the quorum policy but the new voters cannot,
    // because it would block all writes.
    Refusal unmet = replication.checkPolicyOfAll(target);
    if (!unmet.isEmpty() && replication.checkPolicyOfAll(replica.log.configuration()).isEmpty()) {
      String reason =
          "these voters would block writes: " + unmet.sentence() + "; change the policy first";
      replica.emit(
          new RaftEffect.Reconfigured(
              input.ticket(), new Refusal(ErrorCode.FAILED_PRECONDITION, reason)));
      return;
    }
    // New voters must support every command in the log. The request's version comes from the state
    // machine, which has seen only committed commands. If the quorum policy is keeping commands
    // from earlier terms from committing, that version may be too low, so require this leader's own
    // version instead.
    int version =
        replication.policyBlocksInherited() ? replica.abilities.version() : input.version();
    pending = new Pending(input.ticket(), target, version, replica.now());
    mostSent = 0;
    leastLag = Long.MAX_VALUE;
    appended = false;
    target.voters().forEach(replication::track);
    maybeEnterJoint();
  }

  /// Changes the quorum policy. The voters stay the same, so no joint configuration is needed.
  void onSetPolicy(RaftInput.SetPolicy input) {
    Configuration current = replica.log.configuration();
    Configuration next = current.with(input.policy());
    Refusal refusal = checkIdle();
    Refusal unmet =
        refusal.isEmpty() && !input.force() ? replication.checkPolicy(next) : Refusal.NONE;
    if (!refusal.isEmpty() || !unmet.isEmpty() || next.equals(current)) {
      Refusal reason =
          unmet.isEmpty()
              ? refusal
              : new Refusal(
                  ErrorCode.FAILED_PRECONDITION,
                  "this policy would block writes: " + unmet.sentence());
      replica.emit(new RaftEffect.Reconfigured(input.ticket(), reason));
      return;
    }
    pending = new Pending(input.ticket(), next, 0, replica.now());
    appended = true;
    append("policy", next, input.policy());
  }

  private Refusal validate(List<NodeId> voters) {
    Refusal busy = checkIdle();
    if (!busy.isEmpty()) {
      return busy;
    }
    if (voters.isEmpty()) {
      return new Refusal(ErrorCode.INVALID_ARGUMENT, "a group needs at least one voter");
    }
    try {
      Configuration.of(voters);
      return Refusal.NONE;
    } catch (IllegalArgumentException e) {
      return new Refusal(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
  }

  /// Returns why no change can start now, or [Refusal#NONE].
  private Refusal checkIdle() {
    if (!replica.leads()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "this node is not the leader");
    }
    // Wait until a majority has an entry of this term. Before that, the state machine may not know
    // which command version is in use.
    if (replica.log.term(replication.majorityIndex()) != replica.term()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "the leader is new; try again");
    }
    if (inProgress()
        || replica.log.configuration().joint()
        || replica.log.configurationIndex() > replication.majorityIndex()) {
      return new Refusal(
          ErrorCode.CONFLICT,
          "another change of voters is in progress; try again when it has ended");
    }
    return Refusal.NONE;
  }

  /// Called when a peer has acknowledged entries.
  void onAppended(NodeId peer) {
    if (pending != null && pending.target().votes(peer)) {
      maybeEnterJoint();
    }
  }

  /// Appends the joint configuration once every new voter has caught up and supports the commands
  /// in use.
  void maybeEnterJoint() {
    Pending change = pending;
    if (change == null || appended) {
      return;
    }
    noteProgress(change);
    if (replica.now() >= deadlineNanos) {
      fail(
          ErrorCode.TIMEOUT,
          "a new voter did not catch up: check its status, and retry once it has all the data");
      return;
    }
    Configuration current = replica.log.configuration();
    Invariant.check(!current.joint(), "only one change of voters may be in progress");
    int requiredVersion = Math.max(change.version(), replication.abilitiesOfAll().version());
    for (NodeId voter : change.target().voters()) {
      if (current.votes(voter)) {
        continue;
      }
      long match = replication.matchOf(voter);
      if (match == 0
          || match + LAG_MAX < replication.majorityIndex()
          || replication.versionOf(voter) < requiredVersion) {
        return;
      }
      List<String> lacking = replication.lacking(voter);
      if (!lacking.isEmpty()) {
        fail(
            ErrorCode.UNSUPPORTED,
            "a new voter lacks "
                + String.join(" and ", lacking)
                + ", which the store uses: run the same program on it as on the other voters");
        return;
      }
    }
    appended = true;
    append("joint", new Configuration(current.voters(), change.target().voters()));
  }

  /// Extends the catch-up deadline if the new voters have made progress. The extension includes the
  /// time spent so far, because a voter shows no progress while it installs a snapshot, and
  /// installing takes about as long as receiving.
  private void noteProgress(Pending change) {
    long sent = 0;
    long lag = 0;
    for (NodeId voter : change.target().voters()) {
      if (!replica.log.configuration().votes(voter)) {
        sent += replication.snapshotBytesSentTo(voter);
        lag += Math.max(0, replication.majorityIndex() - replication.matchOf(voter) - LAG_MAX);
      }
    }
    if (sent > mostSent || lag < leastLag) {
      mostSent = Math.max(mostSent, sent);
      leastLag = Math.min(leastLag, lag);
      long elapsed = replica.now() - change.beganNanos();
      deadlineNanos = replica.now() + CATCH_UP_TIMEOUTS * replica.config.electionNanos() + elapsed;
    }
  }

  /// Takes the next step once a quorum has the latest configuration, even if an earlier leader
  /// appended it.
  void onCommit() {
    replica.checkLeads();
    if (replica.log.configurationIndex() > replication.majorityIndex()) {
      return;
    }
    Configuration latest = replica.log.configuration();
    if (latest.joint()) {
      append("final", Configuration.of(latest.incoming()));
      return;
    }
    Pending change = pending;
    if (change != null && appended) {
      pending = null;
      replica.emit(new RaftEffect.Reconfigured(change.ticket(), Refusal.NONE));
    }
    if (!replica.votes()) {
      replication.broadcastHeartbeat();
      replica.becomeFollower(replica.term(), NodeId.NONE);
    }
  }

  void onLeadershipLost() {
    if (appended) {
      fail(ErrorCode.INDETERMINATE, "the leader has changed; the change may still complete");
    } else {
      fail(ErrorCode.UNAVAILABLE, "the leader has changed");
    }
  }

  private void fail(ErrorCode code, String reason) {
    Pending change = pending;
    if (change != null) {
      pending = null;
      replica.emit(new RaftEffect.Reconfigured(change.ticket(), new Refusal(code, reason)));
    }
  }

  private void append(String step, Configuration next) {
    append(step, next, replica.log.configuration().policy());
  }

  private void append(String step, Configuration next, QuorumPolicy policy) {
    replica.trace(new RaftTrace.Reconfiguring(step, next.voters().size(), next.incoming().size()));
    replication.propose(Entry.Kind.CONFIGURATION, next.with(policy).encode());
  }
}
