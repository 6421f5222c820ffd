package dev.dcore.kernel.node;

import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.consensus.RaftStatus;
import dev.dcore.kernel.founding.VotePolicy;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.runtime.GroupAnswer;
import dev.dcore.kernel.runtime.GroupRequest;
import dev.dcore.kernel.runtime.RuntimeTrace;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries out the [VotePolicy] of a store whose first voters were found and not typed: a leader
/// gives and takes votes, and a node that leaves gives its own back first.
final class AutomaticVoters {
  /// A node that leaves waits so long for its vote to be removed: an election, and the changes of
  /// others that leave with it.
  private static final long RESIGN_NANOS = Duration.ofSeconds(3).toNanos();

  private static final long RETRY_NANOS = Duration.ofMillis(40).toNanos();

  /// After a voter's restart the policy is asked at this pace, for [#EAGER_NANOS]: in a rolling
  /// restart it needs its vote back before the next one stops.
  private static final long EAGER_PERIOD_NANOS = Duration.ofMillis(500).toNanos();

  private static final long EAGER_NANOS = Duration.ofSeconds(30).toNanos();

  private enum Timer {
    CHOOSE,
    RESIGN,
    GIVE_UP
  }

  private final Host host;
  private final BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica;
  private final GroupChanges changes;
  private final Timers<Timer> timers;
  private @Nullable VotePolicy policy;
  private NodeId self = NodeId.NONE;
  private long eagerUntilNanos = Long.MIN_VALUE;
  private boolean resigning;

  AutomaticVoters(
      Host host, BiConsumer<GroupRequest, Consumer<GroupAnswer>> replica, GroupChanges changes) {
    this.host = host;
    this.replica = replica;
    this.changes = changes;
    this.timers = host.timers(this::onTimer);
  }

  void start(NodeId own, List<NodeId> first) {
    self = own;
    policy = new VotePolicy(first);
    timers.set(Timer.CHOOSE, 0);
  }

  void onMember(MemberEvent event) {
    if (policy != null && policy.isBack(event.member())) {
      if (host.nowNanos() >= eagerUntilNanos) {
        timers.set(Timer.CHOOSE, EAGER_PERIOD_NANOS);
      }
      eagerUntilNanos = host.nowNanos() + EAGER_NANOS;
    }
  }

  /// The node leaves, as soon as this is no longer [#resigning].
  void resign() {
    if (policy != null && !resigning) {
      resigning = true;
      timers.set(Timer.GIVE_UP, RESIGN_NANOS);
      onTimer(Timer.RESIGN);
    }
  }

  boolean resigning() {
    return resigning;
  }

  private void onTimer(Timer timer) {
    VotePolicy votes = policy;
    if (votes == null || timer == Timer.GIVE_UP) {
      resigning = false;
      return;
    }
    replica.accept(
        new GroupRequest.AskStatus(),
        answer -> {
          if (!(answer instanceof GroupAnswer.Status status)) {
            resigning = false; // It has no replica.
          } else if (timer == Timer.CHOOSE) {
            choose(votes, status.raft());
          } else if (resigning) {
            resign(votes, status.raft());
          }
        });
  }

  private void choose(VotePolicy votes, RaftStatus raft) {
    boolean eager = host.nowNanos() < eagerUntilNanos;
    timers.set(Timer.CHOOSE, eager ? EAGER_PERIOD_NANOS : VotePolicy.PERIOD_NANOS);
    VotePolicy.Change change = votes.next(host.nowNanos(), raft, host.members());
    if (change != null) {
      host.trace(
          new RuntimeTrace.VotersChosen(change.add().toString(), change.remove().toString()));
      replica.accept(new GroupRequest.ChangeVoters(change.add(), change.remove()), _ -> {});
    }
  }

  private void resign(VotePolicy votes, RaftStatus raft) {
    List<NodeId> removed = votes.resigning(self, raft.configuration(), host.members());
    resigning = !removed.isEmpty();
    if (resigning) {
      changes.submit(
          new GroupRequest.ChangeVoters(List.of(), removed),
          _ -> timers.set(Timer.RESIGN, RETRY_NANOS));
    }
  }
}
