package dev.dcore.kernel.internal.replica.upstream;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.List;

/// Finds out whether a member's calls wait because only its upstream is cut off from the leader.
/// The upstream itself notices that after an election timeout, which may be longer than a lease.
///
/// When calls get no reply from the leader, the member first asks its upstream to confirm that it
/// reaches the leader, and then two other replicas in turn. None of these times depends on the
/// election timeout.
///
/// Invariant: the member moves only to a replica that has reached a leader while the upstream has
/// not. So an election or a slow leader moves nobody.
final class StallCheck {
  /// How long calls may wait before the upstream is asked.
  private static final long STALL_NANOS = Duration.ofMillis(500).toNanos();

  /// How long a replica has before the next is asked. It covers the round trips between continents,
  /// and the time in which a crashed leader becomes suspect.
  private static final long TURN_NANOS = Duration.ofMillis(1_250).toNanos();

  /// How long the upstream may take to report a new leader that another replica has reached.
  private static final long GRACE_NANOS = Duration.ofMillis(400).toNanos();

  private static final long NEVER = Long.MAX_VALUE;

  private enum Timer {
    ASK,
    MOVE
  }

  private final Host host;
  private final ReplicaSearch search;
  private final long timeoutNanos;
  private final Timers<Timer> timers;

  private NodeId upstream = NodeId.NONE;

  /// Since when calls have waited without a reply from the leader. It identifies the stall.
  private long sinceNanos = NEVER;

  /// The number of replicas that were asked during this stall, starting with the upstream.
  private int turns;

  /// The replica that has confirmed during this stall.
  private NodeId confirmed = NodeId.NONE;

  private boolean timerSet;

  StallCheck(Host host, ReplicaSearch search, long timeoutNanos) {
    this.host = host;
    this.search = search;
    this.timeoutNanos = timeoutNanos;
    this.timers = host.timers(this::onTimer);
  }

  void onUpstream(NodeId replica) {
    upstream = replica;
  }

  /// Called when a call begins to wait for the leader.
  void onWaiting() {
    sinceNanos = Math.min(sinceNanos, host.nowNanos());
    if (!timerSet) {
      setTimer(STALL_NANOS);
    }
  }

  /// Ends the stall, because the leader has replied, or the upstream or its leader has changed.
  void reset(boolean callsWait) {
    sinceNanos = NEVER;
    turns = 0;
    confirmed = NodeId.NONE;
    if (callsWait) {
      onWaiting();
    }
  }

  private void setTimer(long delayNanos) {
    timerSet = true;
    timers.set(Timer.ASK, delayNanos);
  }

  private void onTimer(Timer timer) {
    if (timer == Timer.MOVE) {
      search.moveTo(confirmed);
      confirmed = NodeId.NONE;
      return;
    }
    timerSet = false;
    if (sinceNanos == NEVER) {
      return;
    }
    long waitedNanos = host.nowNanos() - sinceNanos;
    if (waitedNanos < STALL_NANOS) {
      setTimer(STALL_NANOS - waitedNanos);
    } else if (waitedNanos < 2 * timeoutNanos) { // By then the search asks every replica.
      setTimer(TURN_NANOS);
      askNext();
    }
  }

  private void askNext() {
    if (turns == 0) {
      turns++;
      ask(upstream);
    } else if (!search.awaitsElection()) {
      List<NodeId> others = search.alternatives();
      if (!others.isEmpty()) {
        ask(others.get((turns++ - 1) % others.size()));
      }
    }
  }

  private void ask(NodeId replica) {
    long stall = sinceNanos;
    host.call(
        replica,
        Downstreams.SUBJECT,
        LinkMessages.REQUESTS.encode(new LinkMessages.Confirm(0)),
        timeoutNanos,
        outcome -> {
          if (stall == sinceNanos && outcome instanceof Outcome.Ok) {
            onConfirmed(replica);
          }
        });
  }

  private void onConfirmed(NodeId replica) {
    if (replica.equals(upstream)) {
      reset(false); // The leader is slow. The next call that waits is checked again.
    } else if (confirmed.equals(NodeId.NONE)) {
      confirmed = replica;
      timers.set(Timer.MOVE, GRACE_NANOS);
    }
  }
}
