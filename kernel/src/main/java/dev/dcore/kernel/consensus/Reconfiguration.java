package dev.dcore.kernel.consensus;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Change of the voters: by a joint configuration, and then by the new one alone (section 4.3). New
/// voters get the log first, so that the change makes nothing slower (4.2.1). And change of the
/// policy, in one step.
final class Reconfiguration {
  /// Election timeouts in which a new voter must make progress, or the change fails.
  private static final int PATIENCE = 40;

  /// Entries that a new voter may lack and still count as caught up.
  private static final long LAG_MAX = 1_000;

  private record Pending(Object ticket, Configuration target, int version, long beganNanos) {}

  private final Replica replica;
  private final Replication replication;
  private @Nullable Pending pending;
  private boolean appended;
  private long deadlineNanos;

  /// The best that the new voters have reached: bytes of a state, and entries that they lack.
  private long mostSent;

  private long leastLag;

  Reconfiguration(Replica replica, Replication replication) {
    this.replica = replica;
    this.replication = replication;
  }

  void onReconfigure(RaftInput.Reconfigure input) {
    Refusal refusal = refusal(input.voters());
    if (!refusal.isEmpty()) {
      replica.add(new RaftEffect.Reconfigured(input.ticket(), refusal));
      return;
    }
    QuorumPolicy policy = replica.log.configuration().policy();
    Configuration target = Configuration.of(input.voters()).with(policy);
    if (target.equals(replica.log.configuration())) {
      replica.add(new RaftEffect.Reconfigured(input.ticket(), ""));
      return;
    }
    // Else an operator who takes a vote away would stop all writes.
    String unmet = replication.unmetByAll(target);
    if (!unmet.isEmpty() && replication.unmetByAll(replica.log.configuration()).isEmpty()) {
      String reason = "with these voters writes would wait: " + unmet + "; change the policy first";
      replica.add(
          new RaftEffect.Reconfigured(
              input.ticket(), new Refusal(ErrorCode.FAILED_PRECONDITION, reason)));
      return;
    }
    // A state that is behind the log may not know the newest commands in use.
    int version = replication.withholdsFound() ? replica.abilities.version() : input.version();
    pending = new Pending(input.ticket(), target, version, replica.now());
    mostSent = 0;
    leastLag = Long.MAX_VALUE;
    appended = false;
    target.voters().forEach(replication::learn);
    check();
  }

  /// The voters stay: so the new policy counts from its own entry on, and a majority decides it.
  void onSetPolicy(RaftInput.SetPolicy input) {
    Configuration now = replica.log.configuration();
    Configuration next = now.with(input.policy());
    Refusal refusal = busy();
    String unmet = refusal.isEmpty() && !input.force() ? replication.unmet(next) : "";
    if (!refusal.isEmpty() || !unmet.isEmpty() || next.equals(now)) {
      Refusal reason =
          unmet.isEmpty()
              ? refusal
              : new Refusal(
                  ErrorCode.FAILED_PRECONDITION, "no write could be acknowledged: " + unmet);
      replica.add(new RaftEffect.Reconfigured(input.ticket(), reason));
      return;
    }
    pending = new Pending(input.ticket(), next, 0, replica.now());
    appended = true;
    append("policy", next, input.policy());
  }

  private Refusal refusal(List<NodeId> voters) {
    Refusal busy = busy();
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

  private Refusal busy() {
    if (!replica.leads()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "this node is not the leader");
    }
    // Before, the state may not know which commands are in use.
    if (replica.log.term(replication.decided()) != replica.term()) {
      return new Refusal(ErrorCode.UNAVAILABLE, "the leader is new; try again");
    }
    if (pending != null
        || replica.log.configuration().joint()
        || replica.log.configurationIndex() > replication.decided()) {
      return new Refusal(
          ErrorCode.CONFLICT,
          "another change of voters is in progress; try again when it has ended");
    }
    return Refusal.NONE;
  }

  /// Goes on when all that are new have caught up, and know the commands that are in use.
  void check() {
    Pending change = pending;
    if (change == null || appended) {
      return;
    }
    noteProgress(change);
    if (replica.now() >= deadlineNanos) {
      fail(
          ErrorCode.TIMEOUT,
          "a new voter did not catch up: repeat this when it has all data, or see its status");
      return;
    }
    Configuration now = replica.log.configuration();
    int needed = Math.max(change.version(), replication.abilitiesOfAll().version());
    for (NodeId voter : change.target().voters()) {
      if (now.votes(voter)) {
        continue;
      }
      long match = replication.matchOf(voter);
      if (match == 0
          || match + LAG_MAX < replication.decided()
          || replication.versionOf(voter) < needed) {
        return;
      }
      List<String> lacking = replication.lacking(voter);
      if (!lacking.isEmpty()) {
        fail(
            ErrorCode.UNSUPPORTED,
            "a new voter lacks "
                + String.join(" and ", lacking)
                + ", which the store uses: start it with the same program");
        return;
      }
    }
    appended = true;
    append("joint", new Configuration(now.voters(), change.target().voters()));
  }

  /// Progress renews the patience. A state takes about as long to install as to receive, without a
  /// sign meanwhile, so the time that the change has taken is added.
  private void noteProgress(Pending change) {
    long sent = 0;
    long lag = 0;
    for (NodeId voter : change.target().voters()) {
      if (!replica.log.configuration().votes(voter)) {
        sent += replication.stateBytesSentTo(voter);
        lag += Math.max(0, replication.decided() - replication.matchOf(voter) - LAG_MAX);
      }
    }
    if (sent > mostSent || lag < leastLag) {
      mostSent = Math.max(mostSent, sent);
      leastLag = Math.min(leastLag, lag);
      long taken = replica.now() - change.beganNanos();
      deadlineNanos = replica.now() + PATIENCE * replica.config.electionNanos() + taken;
    }
  }

  /// A decided entry may end a step of the change, also one that another leader began.
  void onCommit() {
    if (replica.log.configurationIndex() > replication.decided()) {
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
      replica.add(new RaftEffect.Reconfigured(change.ticket(), ""));
    }
    if (!replica.votes()) {
      replication.beat();
      replica.follow(replica.term(), NodeId.NONE);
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
      replica.add(new RaftEffect.Reconfigured(change.ticket(), new Refusal(code, reason)));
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
