package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.Copies.Source;
import dev.dcore.kernel.internal.replica.voters.VoterList;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Moves the majority to the store's current voters, in the manner of RAMBO (Lynch and Shvartsman,
/// 2002).
///
/// 1. **Add.** A member that hears of new voters adds a set to its [VoterSets].
/// 2. **Copy.** Each voter of the newest set copies the data from a majority of each earlier set.
///    The sources save the new set before they answer. The voter is then *ready*.
/// 3. **Complete.** Once a majority of the new set is ready, it replaces the earlier ones.
///
/// No write is missed, because its quorum includes a source of each ready voter. If the write
/// reached that source before the copy, the copy contains it. Otherwise the source's reply told the
/// writer of the new set, and the write needed a majority of that set too.
///
/// A member without protocol version 3 counts by the [Census] alone. The first set is therefore
/// added only when no such member is listed, and one that joins later gets no quorum.
final class VoterChange {
  private final Host host;
  private final Member self;
  private final VoterSets sets;
  private final Roster roster;
  private final Peers peers;
  private final Fence fence;
  private final Quorums quorums;
  private final Copies copies;
  private final Timers<Boolean> polls;

  VoterChange(
      Host host,
      Member self,
      VoterSets sets,
      Roster roster,
      Transfer transfer,
      Quorums quorums,
      Counters counters) {
    this.host = host;
    this.self = self;
    this.sets = sets;
    this.roster = roster;
    this.peers = transfer.peers();
    this.fence = transfer.fence();
    this.quorums = quorums;
    this.copies = new Copies(transfer, counters, this::changes, this::advance);
    this.polls = host.timers(_ -> advance());
  }

  /// Changes of the roster matter only while the census counts. The sign keeps the cases apart.
  private long changes() {
    return sets.complete() == null ? sets.changes() + roster.changes() : -sets.changes();
  }

  boolean followsStore() {
    return !sets.all().isEmpty() || !peers.anyIgnoresVoters();
  }

  /// Adds the store's voters as a new set, if they are news and a majority of them is running.
  void followStore() {
    VoterList list = sets.ofStore();
    if (list.voters().isEmpty()) {
      return;
    }
    VoterSet newest = sets.all().isEmpty() ? null : sets.all().getLast();
    if (newest != null && newest.number() == Formats.NUMBER_MAX) {
      return; // Only a faulty peer can have sent that number.
    }
    VoterSet next = VoterSet.of(newest == null ? 1 : newest.number() + 1, list);
    boolean isNews =
        (newest != null && newest.store() == list.store())
            ? (list.version() > newest.version() && !next.ids().equals(newest.ids()))
            : (next.ids().contains(self.id()) && (newest != null || !peers.anyIgnoresVoters()));
    if (isNews && next.hasMajority(quorums.runningIds())) {
      sets.merge(List.of(next));
    }
  }

  /// Takes the next step soon. The caller may be in the middle of a message.
  void onSetsChanged() {
    polls.set(true, 0);
  }

  /// Returns whether new voters are copying, and may need this member as a source.
  boolean needsThisMember() {
    List<NodeId> running = quorums.runningIds();
    return sets.all().size() > 1
        && earlierSets().stream().anyMatch(set -> set.ids().contains(self.id()))
        && sets.all().stream().allMatch(set -> set.hasMajority(running));
  }

  /// Rechecks the waiting quorums, and takes the next step if this member is a new voter.
  void advance() {
    quorums.onPeersChanged();
    VoterSet newest = sets.all().isEmpty() ? null : sets.all().getLast();
    if (newest == null
        || newest.isComplete()
        || !newest.ids().contains(self.id())
        || newest.ready().contains(self.id())) {
      copies.clear();
    } else if (hasEnoughCopies(newest)) {
      sets.merge(List.of(newest.withReady(List.of(self.id()))));
      peers.broadcast(Message.Exchange.GREETING);
    } else {
      polls.set(true, Copies.RETRY_NANOS);
      peers.live().stream().filter(this::isSource).forEach(it -> copies.request(it, List.of()));
    }
  }

  private List<VoterSet> earlierSets() {
    return sets.all().subList(0, sets.all().size() - 1);
  }

  private boolean isSource(Member member) {
    return (sets.complete() == null && quorums.census().counts(member.name()))
        || earlierSets().stream().anyMatch(set -> set.ids().contains(member.id()));
  }

  private boolean hasEnoughCopies(VoterSet newest) {
    List<Source> sources = new ArrayList<>(copies.sources());
    sources.add(new Source(self.id(), self.name(), fence.isAway()));
    List<String> names = sources.stream().filter(it -> !it.away()).map(Source::name).toList();
    Census census = quorums.census();
    // A takeover can leave fewer replicas than the configured minimum. They have all that survived.
    boolean hasAll =
        newest.voters().size() < census.countingMin()
            && census.names().stream().filter(census::counts).allMatch(names::contains);
    if (sets.complete() == null
        && !hasAll
        && census.shortage(Consistency.MAJORITY, names, false) != null) {
      return false;
    }
    List<NodeId> ids = sources.stream().map(Source::id).toList();
    return earlierSets().stream()
        .allMatch(set -> set.hasMajority(ids) || awaited(set, newest).allMatch(ids::contains));
  }

  /// Returns the voters of an earlier set that may still have their data. If they are no majority,
  /// they have all that has survived.
  private Stream<NodeId> awaited(VoterSet earlier, VoterSet newest) {
    return earlier.voters().stream()
        .filter(it -> peers.isLive(it.id()) || !isLost(it, earlier.store(), newest))
        .map(VoterSet.Voter::id);
  }

  /// A voter is lost if an operator has said so, or if another disk has taken its vote. A restore
  /// into new directories says so by dropping the voter from the roster.
  private boolean isLost(VoterSet.Voter voter, long store, VoterSet newest) {
    String name = voter.name();
    return host.isWrittenOff(voter.id())
        || roster.forgotten().contains(name)
        || (store != newest.store() && roster.namesOf(voter.id()).isEmpty())
        || newest.voters().stream()
            .anyMatch(
                it -> !name.isEmpty() && it.name().equals(name) && !it.id().equals(voter.id()));
  }
}
