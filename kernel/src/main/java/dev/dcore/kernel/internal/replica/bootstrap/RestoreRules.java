package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.replica.restore.Era;
import dev.dcore.kernel.internal.replica.restore.EraClock;
import dev.dcore.kernel.internal.replica.restore.StagedRestore;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The extra rules for bootstrapping a store ([Founding]) from a backup. `dcore restore` only
/// *stages* the backup, that is, places it in a node's directory. When the nodes start, they use
/// Paxos to agree on an [Era]: the log index, term and voters with which the restored store begins.
///
/// - Only nodes that have staged the same backup become voters. If the restore command lists no
///   voters, empty nodes count towards the expected number of nodes, and join as learners.
/// - Each restored node asks for a starting index: its lower bound ([StagedRestore#floor]), or an
///   index derived from its wall clock if that is higher. The era begins at the highest of these.
/// - A restored node never joins a store of another era. Nor does it start the restored store while
///   the other store can still run.
/// - If a node is restored after the restored store has started, it does not rejoin that store. The
///   node has forgotten its votes, and its operator expects to see the backup's data.
final class RestoreRules {
  /// Describes a node's staged backup to the other nodes. The restore command can list voters by id
  /// or by name, and each form has its own field.
  ///
  /// @param earliest the lowest starting index and term that the node would accept now, and the
  ///   voters that were listed by id
  /// @param members the voters that were listed by name, separated by commas
  record Offer(Era earliest, String members) {
    static final RecordCodec<Offer> CODEC = RecordCodec.plain("offer", Offer.class);
  }

  private static final String REPEAT_RESTORE_ADVICE =
      "stop the agents, and run the same `dcore restore` on each";

  private final Host host;
  private final int expected;
  private StagedRestore staged;

  /// Creates the rules for a node that has a staged backup.
  ///
  /// @param expected the configured number of nodes, or 0 if none is configured
  RestoreRules(Host host, StagedRestore staged, int expected) {
    this.host = host;
    this.staged = staged;
    this.expected = expected;
  }

  /// Checks whether a node without a backup may bootstrap a store. Returns a refusal if other nodes
  /// are restoring a backup, and `Refusal.NONE` otherwise.
  ///
  /// @param census the nodes' responses to a Paxos request
  static Refusal pending(Host host, Census census) {
    return census.offers().isEmpty()
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.UNAVAILABLE,
            "the store is being restored from a backup on "
                + Names.of(host, census.offers().keySet())
                + ": run the same `dcore restore` on this node, or see `dcore status` there");
  }

  /// Keeps the vote with a node that was the store's only voter, unless the operator has asked for
  /// others. The restore then need not wait for learners that are down.
  void onOnlyVoter(NodeId self) {
    if (!namesVoters() && expected <= 1) {
      staged = staged.startedWith(List.of(self)).unconfirmed();
    }
  }

  /// Returns the number of *founders*: the nodes that act as Paxos acceptors for the bootstrap.
  int founders() {
    return namesVoters() ? staged.named() : Math.max(1, expected);
  }

  /// Returns whether the restore command listed the voters explicitly.
  boolean namesVoters() {
    return staged.named() > 0;
  }

  /// Returns whether neither the restore nor the configuration gives the number of nodes. Only then
  /// does the node wait for its former members, which may have been restored as well.
  boolean isSizeUnknown() {
    return !namesVoters() && expected == 0;
  }

  /// Returns the era if a single restore command has already fixed it for all voters, and
  /// [Era#NONE] otherwise.
  Era decided() {
    return staged.complete() ? staged.earliest() : Era.NONE;
  }

  Offer offer() {
    Era earliest = staged.earliest();
    long position = EraClock.caughtUp(earliest.position(), host.wallMillis() * 1_000);
    return new Offer(
        new Era(staged.backup(), position, earliest.term(), staged.voters()), members());
  }

  private String members() {
    return String.join(",", staged.members());
  }

  boolean accepts(Era era, NodeId self) {
    return staged.allows(era) && era.voters().contains(self);
  }

  /// Returns whether this node may join a store that has already been bootstrapped. If the node was
  /// an acceptor in that bootstrap, it must still hold the value that it accepted. An acceptor
  /// without that value has lost its state, including its votes, so it cannot safely rejoin.
  boolean mayJoin(AcceptorState store, AcceptorState localState, NodeId self) {
    return staged.allows(store.era())
        && (!store.voters().contains(self) || store.hasSameValue(localState));
  }

  /// Chooses the founders from the nodes that have responded, preferring those with a staged
  /// backup.
  List<NodeId> candidates(Census census) {
    List<NodeId> waiting =
        census.acceptors().entrySet().stream()
            .filter(each -> each.getValue().expected() == founders())
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    Stream<NodeId> restored = waiting.stream().filter(census.offers()::containsKey);
    if (namesVoters()) {
      return restored.filter(this::isNamed).toList();
    }
    Stream<NodeId> empty = waiting.stream().filter(census::knowsRestores);
    return Stream.concat(restored, empty).distinct().limit(founders()).toList();
  }

  private boolean isNamed(NodeId id) {
    Member member = host.member(id);
    return staged.voters().contains(id)
        || (member != null && staged.members().contains(member.name()));
  }

  /// The era to propose to these founders.
  Era era(List<NodeId> founders, Census census) {
    long position = 0;
    long term = 0;
    for (Offer offer : census.offers().values()) {
      position = Math.max(position, offer.earliest().position());
      term = Math.max(term, offer.earliest().term());
    }
    List<NodeId> voters = founders.stream().filter(census.offers()::containsKey).toList();
    return new Era(staged.backup(), position, term, voters);
  }

  /// Checks whether a proposal could create a second store. Returns a refusal that tells the
  /// operator what to do, or `Refusal.NONE` if there is no conflict.
  Refusal conflict(Census census) {
    for (Map.Entry<NodeId, Offer> each : census.offers().entrySet()) {
      String name = Names.of(host, List.of(each.getKey()));
      Era theirs = each.getValue().earliest();
      if (theirs.backup() != staged.backup()) {
        return new Refusal(
            ErrorCode.CONFLICT,
            name + " and this node were restored from different backups: " + REPEAT_RESTORE_ADVICE);
      }
      if (!theirs.voters().equals(staged.voters())
          || !each.getValue().members().equals(members())) {
        return new Refusal(
            ErrorCode.CONFLICT,
            name
                + " and this node were restored or started with different members: "
                + REPEAT_RESTORE_ADVICE
                + ", with --members");
      }
    }
    List<NodeId> running = new ArrayList<>(census.nodesOfOtherRunningStores());
    census
        .acceptors()
        .forEach(
            (id, theirs) -> {
              if (theirs.committed() && !theirs.era().isNone() && !staged.allows(theirs.era())) {
                running.add(id);
              }
            });
    return running.isEmpty()
        ? Refusal.NONE
        : new Refusal(
            ErrorCode.CONFLICT,
            "this node was restored, but another store runs on "
                + Names.of(host, running)
                + ": to replace that store, "
                + REPEAT_RESTORE_ADVICE
                + "; to join it, start this node with an empty directory");
  }

  /// Returns a refusal that says what the restore is still waiting for, and what the operator can
  /// do about it.
  Refusal missing(Census census) {
    return new Refusal(ErrorCode.UNAVAILABLE, describeMissing(census));
  }

  private String describeMissing(Census census) {
    List<NodeId> found = candidates(census);
    if (found.size() == founders()) {
      return "the restored nodes are still agreeing on the store's starting point";
    }
    List<NodeId> unrestored = new ArrayList<>(census.answered());
    unrestored.removeIf(census.offers()::containsKey);
    unrestored.removeIf(id -> namesVoters() ? !isNamed(id) : !census.belongsToOtherStore(id));
    String remedy =
        unrestored.isEmpty()
            ? ": run the same `dcore restore` on each machine, and start its agent"
            : ", and there was no restore on "
                + Names.of(host, unrestored)
                + ": stop the agent there, run the same `dcore restore`, and start it";
    if (!namesVoters()) {
      return "the restore has " + found.size() + " of " + founders() + " expected nodes" + remedy;
    }
    return "the restore is waiting for "
        + Names.abbreviate(missingVoterNames(found))
        + remedy
        + (staged.members().isEmpty()
            ? "; if a directory is new, restore with --members"
            : "; the names in --members must be those of `dcore members`, in the same letter case");
  }

  private List<String> missingVoterNames(Collection<NodeId> found) {
    List<String> names = new ArrayList<>(staged.members());
    staged.voters().forEach(id -> names.add(Names.of(host, List.of(id))));
    found.stream()
        .map(host::member)
        .filter(Objects::nonNull)
        .forEach(member -> names.remove(member.name()));
    return names;
  }
}
