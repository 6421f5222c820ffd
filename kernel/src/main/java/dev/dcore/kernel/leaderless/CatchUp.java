package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.leaderless.Message.Exchange;
import dev.dcore.kernel.leaderless.Message.Rows;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The return of a member that has departed.
///
/// 1. **Copy** from a majority, so that a member that cannot finish does not enlarge the quorums.
/// 2. **Enrol** again.
/// 3. **Copy** from a majority again. Each member saves the enrolment before it answers.
/// 4. **Lift** the [Fence].
///
/// The quorum of any write shares a member with the majority of step 3. Either that member had the
/// write and passed it on, or it told the writer to count this member.
final class CatchUp {
  private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

  private final Host host;
  private final Member self;
  private final Roster roster;
  private final Peers peers;
  private final Transfer transfer;
  private final Fence fence;
  private final Enrolment enrolment;
  private final Quorums quorums;
  private final HandOver handOver;
  private final Counters counters;
  private final int replicasMin;
  private final Timers<Boolean> polls;
  private final Set<NodeId> busy = new LinkedHashSet<>();

  /// The members that were copied since the roster last changed, and whether each is away too.
  private final Map<String, Boolean> copied = new LinkedHashMap<>();

  private long rosterChanges;

  CatchUp(
      Host host,
      Member self,
      Roster roster,
      Transfer transfer,
      Enrolment enrolment,
      Quorums quorums,
      HandOver handOver,
      Counters counters,
      int replicasMin) {
    this.host = host;
    this.self = self;
    this.roster = roster;
    this.peers = transfer.peers();
    this.transfer = transfer;
    this.fence = transfer.fence();
    this.enrolment = enrolment;
    this.quorums = quorums;
    this.handOver = handOver;
    this.counters = counters;
    this.replicasMin = replicasMin;
    this.polls = host.timers(_ -> poll());
  }

  /// Returns whether the copies include every write that a majority has acknowledged, and overlap
  /// with those of any member that returns at the same time. Half of the voters are enough for the
  /// former. So are none if quorums have never stopped counting the departed.
  ///
  /// @param voters the other members that count, except those that have said that they are away
  /// @param all every member, including this one and the departed
  static boolean suffices(int votersCopied, int voters, int allCopied, int all, int replicasMin) {
    return 2 * votersCopied > voters
        || (2 * allCopied > all && (2 * votersCopied == voters || all <= replicasMin));
  }

  /// Takes the next step, if this member is away.
  void poll() {
    if (!fence.isAway() || handOver.hasBegun()) {
      return;
    }
    fence.away(true);
    dropOutdatedCopies();
    if (hasEnoughCopies()) {
      if (roster.has(self.name(), self.id())) {
        copied.clear();
        fence.away(false);
        host.trace(new LeaderlessTrace.ReplicaCaughtUp());
        quorums.onPeersChanged();
        return;
      }
      enrolment.enrolSelf();
      dropOutdatedCopies();
    }
    polls.set(true, POLL_NANOS);
    // The first round of repair fetches the bulk, from one member instead of all.
    if (counters.rounds > 0) {
      for (Member member : peers.live()) {
        if (!copied.containsKey(member.name()) && busy.add(member.id())) {
          copy(member);
        }
      }
    }
  }

  private void dropOutdatedCopies() {
    if (rosterChanges != roster.changes()) {
      rosterChanges = roster.changes();
      copied.clear();
    }
  }

  private boolean hasEnoughCopies() {
    Set<String> all = new LinkedHashSet<>(quorums.counted());
    all.add(self.name());
    List<String> voters =
        all.stream()
            .filter(name -> !name.equals(self.name()) && !copied.getOrDefault(name, false))
            .toList();
    all.addAll(roster.departed());
    return suffices(
        copiedOf(voters), voters.size(), 1 + copiedOf(List.copyOf(all)), all.size(), replicasMin);
  }

  private int copiedOf(List<String> names) {
    return (int) names.stream().filter(copied::containsKey).count();
  }

  private void copy(Member member) {
    NodeId id = member.id();
    long changes = rosterChanges;
    Runnable failed = () -> busy.remove(id);
    Consumer<Boolean> done =
        away -> {
          busy.remove(id);
          if (changes == roster.changes()) {
            copied.put(member.name(), away);
            poll();
          }
        };
    peers.call(
        id,
        Exchange.GREETING,
        Rows.class,
        (_, reply) -> {
          List<Row> own = List.of(transfer.replica().get(Roster.key(self.name())));
          if (reply.isOfOldRelease()) {
            copyFromOldRelease(id, own, () -> done.accept(false), failed);
          } else {
            transfer.copy(id, own, done, failed);
          }
        },
        failed);
  }

  private void copyFromOldRelease(NodeId id, List<Row> own, Runnable done, Runnable failed) {
    peers.call(
        id,
        new Exchange(own, List.of()),
        Rows.class,
        (_, _) -> transfer.repair().pull(id, completed -> (completed ? done : failed).run()),
        failed);
  }
}
