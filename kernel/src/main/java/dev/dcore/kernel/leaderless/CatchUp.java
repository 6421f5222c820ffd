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

/// Brings a *departed* member back into read and write quorums. A member departs by shutting down
/// with a [HandOver], after which quorums no longer count it. When it restarts, it is *away* until
/// it has completed these steps:
///
/// 1. **Copy** the data from a majority. This comes first so that a member that is unable to catch
///    up never enlarges the quorums.
/// 2. **Enrol** again in the [Roster], the list of replicas.
/// 3. **Copy** from a majority again. Each source saves the enrolment before it answers.
/// 4. **Lift** the [Fence] that keeps the member out of quorums.
///
/// No write is missed, because every write quorum includes one of the sources of step 3. If the
/// write reached that source before the copy, the copy contains it. If it arrived later, the source
/// already had the enrolment, and its reply made the writer include the returning member when
/// sizing the quorum.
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
  private final Timers<Boolean> polls;

  /// The members from which a copy is in progress.
  private final Set<NodeId> copiesInProgress = new LinkedHashSet<>();

  /// The members that this node has copied from since the roster last changed, by name. The value
  /// is true if that member was itself still catching up (away).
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
      Counters counters) {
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
    this.polls = host.timers(_ -> poll());
  }

  /// Returns whether this member has copied from enough others. The copies must include every write
  /// that a majority has acknowledged. Also, two members that return at the same time must have a
  /// source in common. Only members that count ([Census]) are considered. Any of the following sets
  /// of sources meets both requirements:
  ///
  /// - A majority of the voters.
  /// - A majority of all members that includes exactly half of the voters. Half is enough to
  ///   overlap every write quorum.
  /// - A majority of all members, if there are at most `replicasMin` members. Departures have then
  ///   never reduced the quorum size.
  ///
  /// @param voters the number of other members that count towards quorums and do not report being
  ///   away
  /// @param all the total number of members, including this one and departed ones
  static boolean suffices(int votersCopied, int voters, int allCopied, int all, int replicasMin) {
    return 2 * votersCopied > voters
        || (2 * allCopied > all && (2 * votersCopied == voters || all <= replicasMin));
  }

  /// Takes the next step, if this member is away.
  void poll() {
    if (!fence.isAway() || handOver.hasBegun()) {
      return;
    }
    fence.setAway(true);
    dropOutdatedCopies();
    if (hasEnoughCopies()) {
      if (roster.has(self.name(), self.id())) {
        copied.clear();
        fence.setAway(false);
        host.trace(new LeaderlessTrace.ReplicaCaughtUp());
        quorums.onPeersChanged();
        return;
      }
      enrolment.enrolSelf();
      dropOutdatedCopies();
    }
    polls.set(true, POLL_NANOS);
    // Wait for the first round of anti-entropy, which fetches most data from a single member.
    if (counters.rounds > 0) {
      for (Member member : peers.live()) {
        if (!copied.containsKey(member.name()) && copiesInProgress.add(member.id())) {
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
    Census census = quorums.census();
    Set<String> others = new LinkedHashSet<>(census.names());
    others.removeIf(name -> name.equals(self.name()) || !census.counts(name));
    List<String> voters =
        others.stream().filter(name -> !copied.getOrDefault(name, false)).toList();
    roster.departed().stream()
        .filter(name -> !name.equals(self.name()) && census.counts(name))
        .filter(name -> !roster.isWrittenOff(name) || peers.isLive(roster.idOf(name).orElseThrow()))
        .forEach(others::add);
    int own = census.counts(self.name()) ? 1 : 0;
    return suffices(
        countCopied(voters),
        voters.size(),
        own + countCopied(List.copyOf(others)),
        own + others.size(),
        census.countingMin());
  }

  private int countCopied(List<String> names) {
    return (int) names.stream().filter(copied::containsKey).count();
  }

  private void copy(Member member) {
    NodeId id = member.id();
    long changes = rosterChanges;
    Runnable onFailure = () -> copiesInProgress.remove(id);
    Consumer<Boolean> done =
        away -> {
          copiesInProgress.remove(id);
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
          List<Row> enrolmentRows = List.of(transfer.replica().get(Roster.key(self.name())));
          if (reply.isFromOldRelease()) {
            copyFromOldRelease(id, enrolmentRows, () -> done.accept(false), onFailure);
          } else {
            transfer.copy(id, enrolmentRows, done, onFailure);
          }
        },
        onFailure);
  }

  /// Copies from a member that runs release 0.3, which does not support `Transfer`. Sends it the
  /// enrolment, and then pulls its data by anti-entropy.
  private void copyFromOldRelease(
      NodeId id, List<Row> enrolmentRows, Runnable done, Runnable onFailure) {
    peers.call(
        id,
        new Exchange(enrolmentRows, List.of()),
        Rows.class,
        (_, _) -> transfer.repair().pull(id, completed -> (completed ? done : onFailure).run()),
        onFailure);
  }
}
