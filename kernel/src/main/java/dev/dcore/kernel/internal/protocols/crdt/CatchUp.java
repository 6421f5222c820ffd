package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
  private final Host host;
  private final Member self;
  private final Roster roster;
  private final Peers peers;
  private final Replica replica;
  private final VoterSets voters;
  private final Fence fence;
  private final Enrolment enrolment;
  private final Quorums quorums;
  private final HandOver handOver;
  private final Copies copies;
  private final Timers<Boolean> polls;

  CatchUp(
      Host host,
      Member self,
      VoterSets voters,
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
    this.replica = transfer.replica();
    this.voters = voters;
    this.fence = transfer.fence();
    this.enrolment = enrolment;
    this.quorums = quorums;
    this.handOver = handOver;
    this.copies = new Copies(transfer, counters, roster::changes, this::poll);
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
    if (hasEnoughCopies()) {
      if (roster.has(self.name(), self.id())) {
        copies.clear();
        fence.setAway(false);
        host.trace(new LeaderlessTrace.ReplicaCaughtUp());
        quorums.onPeersChanged();
        return;
      }
      enrolment.enrolSelf();
    }
    polls.set(true, Copies.RETRY_NANOS);
    List<Row> entry = List.of(replica.get(Roster.key(self.name())));
    peers.live().forEach(member -> copies.request(member, entry));
  }

  private boolean hasEnoughCopies() {
    if (voters.complete() != null) {
      // A voter counts while it is stopped, so it has itself all that it ever acknowledged.
      List<NodeId> sources = new ArrayList<>(List.of(self.id()));
      copies.sources().forEach(source -> sources.add(source.id()));
      return voters.shortage(Consistency.MAJORITY, sources) == null;
    }
    Map<String, Boolean> copied = new LinkedHashMap<>();
    copies.sources().forEach(source -> copied.put(source.name(), source.away()));
    Census census = quorums.census();
    Set<String> others = new LinkedHashSet<>(census.names());
    others.removeIf(name -> name.equals(self.name()) || !census.counts(name));
    List<String> present =
        others.stream().filter(name -> !copied.getOrDefault(name, false)).toList();
    roster.departed().stream()
        .filter(name -> !name.equals(self.name()) && census.counts(name))
        .filter(name -> !roster.isWrittenOff(name) || peers.isLive(roster.idOf(name).orElseThrow()))
        .forEach(others::add);
    int own = census.counts(self.name()) ? 1 : 0;
    return suffices(
        (int) present.stream().filter(copied::containsKey).count(),
        present.size(),
        own + (int) others.stream().filter(copied::containsKey).count(),
        own + others.size(),
        census.countingMin());
  }
}
