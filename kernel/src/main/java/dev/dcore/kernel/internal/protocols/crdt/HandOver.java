package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.Message.TakeOver;
import dev.dcore.kernel.internal.protocols.crdt.Message.TookOver;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Shuts a replica down gracefully. The departing member transfers its data to the others, so that
/// quorums can stop counting it.
///
/// 1. **Fence.** The member stops answering quorum requests.
/// 2. **Copy.** It asks all running members to copy its data ([Transfer]).
/// 3. **Depart.** Once a majority of the others has accepted the data, the member records its
///    departure in the [Roster], the replicated list of replicas.
/// 4. It repeats step 2, so that a majority has that record too.
///
/// Only members that count ([VoterSets], [Census]) make up these majorities. Every write that the
/// member has acknowledged is then on a majority of the remaining ones. If there is no such
/// majority, the data is still transferred, but the member stays in quorums. A departure never
/// changes the voters, and a former voter waits until its successors have copied ([VoterChange]).
///
/// Members that stop at the same time depart one by one, in descending order of name. Those that
/// are still waiting accept the departing member's data, and then repeat step 2 to pass it on.
final class HandOver {
  private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

  /// How long the shutdown waits for members that make no progress and have probably crashed. The
  /// wait is longer if this member has the only copy of some updates.
  private static final long STALL_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();

  /// The state of the transfer from this member to one other member.
  private static final class Receiver {
    boolean requestInFlight;

    /// Whether the receiver has a copy of this member's data.
    boolean delivered;
  }

  /// The state of an incoming transfer from a member that is shutting down.
  private record IncomingCopy(long attempt, boolean complete) {}

  private final Host host;
  private final String self;
  private final Replica replica;
  private final Roster roster;
  private final Peers peers;
  private final Repair repair;
  private final Transfer transfer;
  private final Fence fence;
  private final Enrolment enrolment;
  private final Quorums quorums;
  private final VoterChange voterChange;
  private final Counters counters;
  private final Timers<Boolean> polls;
  private final Map<NodeId, IncomingCopy> incomingCopies = new LinkedHashMap<>();

  private final Map<NodeId, Receiver> receivers = new LinkedHashMap<>();
  private final List<Consumer<Boolean>> waiting = new ArrayList<>();
  private boolean begun;
  private long deadlineNanos;

  /// The result of the hand-over, or null until it has finished.
  private @Nullable Boolean delivered;

  // The members that have accepted the current attempt. Any change of the roster starts a new
  // attempt.
  private final Map<NodeId, Member> accepted = new LinkedHashMap<>();
  private long attempt;
  private long rosterChanges;
  private long lastProgressNanos;

  HandOver(
      Host host,
      String self,
      Roster roster,
      Transfer transfer,
      Enrolment enrolment,
      Quorums quorums,
      VoterChange voterChange,
      Counters counters,
      long run) {
    this.host = host;
    this.self = self;
    this.replica = transfer.replica();
    this.roster = roster;
    this.peers = transfer.peers();
    this.repair = transfer.repair();
    this.transfer = transfer;
    this.fence = transfer.fence();
    this.enrolment = enrolment;
    this.quorums = quorums;
    this.voterChange = voterChange;
    this.counters = counters;
    this.attempt = run;
    this.polls = host.timers(_ -> onTimer());
  }

  // -------------------------------------------------------------------------------------- leaving

  boolean hasBegun() {
    return begun;
  }

  /// Starts the hand-over once all pending updates have been applied.
  ///
  /// @param order the queue of pending updates
  /// @param done the callback for the result, which is false if some updates may not have reached
  ///   any other member
  void begin(long untilNanos, UpdateOrder order, Consumer<Boolean> done) {
    if (delivered != null) {
      done.accept(delivered);
      return;
    }
    waiting.add(done);
    if (!begun) {
      begun = true;
      deadlineNanos = untilNanos;
      polls.set(true, Math.clamp(untilNanos - host.nowNanos(), 0, STALL_TIMEOUT_NANOS));
      order.whenIdle(this::start);
    }
  }

  private void start() {
    if (delivered == null) {
      fence.setHandingOver(true);
      newAttempt();
      poll();
    }
  }

  private void newAttempt() {
    attempt++;
    accepted.clear();
    rosterChanges = roster.changes();
    lastProgressNanos = host.nowNanos();
  }

  /// Polls the hand-over. If it has not started because updates are still pending, fails the
  /// updates that are waiting for a quorum, so that they do not use up the time for the shutdown.
  private void onTimer() {
    if (fence.isHandingOver() || host.nowNanos() >= deadlineNanos) {
      poll();
    } else {
      polls.set(true, POLL_NANOS);
      quorums.failFetches();
    }
  }

  private void poll() {
    if (host.nowNanos() >= deadlineNanos || (advance() && !voterChange.needsThisMember())) {
      finish();
      return;
    }
    polls.set(true, POLL_NANOS);
    for (Member member : peers.live()) {
      if (!receiver(member).requestInFlight && !accepted.containsKey(member.id())) {
        ask(member, receiver(member));
      }
    }
  }

  /// Records this member's departure if enough members have accepted its data.
  ///
  /// @return whether there is nothing more to wait for
  private boolean advance() {
    if (roster.changes() != rosterChanges) {
      newAttempt();
    }
    List<Receiver> live = peers.live().stream().map(this::receiver).toList();
    boolean recentProgress = host.nowNanos() - lastProgressNanos < STALL_TIMEOUT_NANOS;
    boolean mayDepart = quorums.canReplaceSelf(peers.live()) && enrolment.mayDepart();
    if (mayDepart && quorums.canReplaceSelf(accepted.values())) {
      if (enrolment.hasDeparted()) {
        return true;
      }
      if (enrolment.depart()) {
        newAttempt();
        return false;
      }
    }
    return (!mayDepart && live.stream().allMatch(each -> each.delivered))
        || (!recentProgress && !hasUnsent());
  }

  private Receiver receiver(Member member) {
    return receivers.computeIfAbsent(member.id(), _ -> new Receiver());
  }

  private void ask(Member member, Receiver receiver) {
    receiver.requestInFlight = true;
    long requestedAttempt = attempt;
    peers.call(
        member.id(),
        new TakeOver(requestedAttempt),
        TookOver.class,
        (_, reply) -> onTookOver(member, requestedAttempt, reply),
        () -> receiver.requestInFlight = false);
  }

  private void onTookOver(Member member, long requestedAttempt, TookOver reply) {
    receiver(member).requestInFlight = false;
    receiver(member).delivered |= reply.copied();
    if (!reply.copied()) {
      lastProgressNanos = host.nowNanos();
    } else if (!quorums.countsAll(reply.counted())) {
      repair.schedulePull(member.id());
    } else if (reply.accepted() && requestedAttempt == attempt) {
      accepted.put(member.id(), member);
    }
  }

  /// Returns whether some updates may exist only on this member. Version vectors alone cannot tell,
  /// because deletions do not advance them. So this also checks for updates made since another
  /// member last had the same digest as this one.
  private boolean hasUnsent() {
    return (replica.unsent().size() > 0 || counters.updates > counters.updatesAtLastSync)
        && quorums.knowsOthers()
        && receivers.values().stream().noneMatch(each -> each.delivered);
  }

  private void finish() {
    boolean complete = !hasUnsent();
    delivered = complete;
    polls.cancel(true);
    fence.setHandingOver(false);
    if (!complete) {
      host.trace(new LeaderlessTrace.StoppedWithUnsentUpdates());
    }
    waiting.forEach(each -> each.accept(complete));
    waiting.clear();
  }

  // ------------------------------------------------------------------------------------ receiving

  TookOver onTakeOver(NodeId from, VersionVector peerVector, TakeOver request) {
    IncomingCopy incoming = incomingCopies.get(from);
    boolean copied = new IncomingCopy(request.attempt(), true).equals(incoming);
    if (incoming == null || (incoming.complete() && !copied)) {
      incomingCopies.put(from, new IncomingCopy(request.attempt(), false));
      transfer.copy(
          from,
          List.of(),
          _ -> incomingCopies.put(from, new IncomingCopy(request.attempt(), true)),
          () -> incomingCopies.remove(from));
    }
    // If both members are shutting down, the one with the higher name departs first.
    boolean senderGoesFirst = !fence.isHandingOver() || peers.name(from).compareTo(self) > 0;
    boolean accepts = copied && senderGoesFirst && !fence.isAway();
    if (accepts && fence.isHandingOver()) {
      newAttempt();
    }
    return new TookOver(copied, accepts, quorums.countedFor(peerVector));
  }

  void onPeersChanged() {
    incomingCopies.keySet().removeIf(id -> !peers.isLive(id));
  }
}
