package dev.dcore.kernel.internal.replica.bootstrap;

import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.replica.bootstrap.KnownHolders.Holder;
import dev.dcore.kernel.internal.replica.bootstrap.RestoreRules.Offer;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.transport.RecordCodec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Collects the responses to one Paxos request ([Proposal]) while a store is being bootstrapped. A
/// response is the node's [AcceptorState] followed by its [View].
///
/// A response may come from *another store*, which the asking node must not join. For example, a
/// node that was restored from a backup must not join the store that the backup replaces.
///
/// Invariant: a node counts as answered only if it sent a valid response or said that it has no
/// replica. A timeout never counts, because a silent node may hold a store.
final class Census {
  /// The membership digest sent by a node that has not heard from all its seeds. No real digest has
  /// this value.
  static final long INCOMPLETE = 1;

  /// No digest was sent: the node has no replica.
  private static final long ABSENT = 0;

  /// What a node reports in addition to its acceptor state.
  ///
  /// @param digest a hash of the members that the node knows
  /// @param holders the nodes that hold a store, as far as this node remembers ([KnownHolders])
  /// @param offer the node's *staged* backup, as a list of at most one element. A backup is staged
  ///   if it has been restored on the node, but the restored store has not started yet.
  /// @param knowsRestores whether the node can take part in the bootstrap of a restored store. A
  ///   node without a replica cannot
  /// @param leads whether the node is the leader of a store. It reports this only if the asking
  ///   node was restored from a backup.
  /// @param voters the names that the node was given for the first voters, while it waits for them
  /// @param seeds the members that the node knows as seeds. It reports them only in phase 1
  /// @param current the present voters of the node's store, if it knows them. Reported like `leads`
  record View(
      long digest,
      List<Holder> holders,
      List<Offer> offer,
      boolean knowsRestores,
      boolean leads,
      String voters,
      List<Holder> seeds,
      List<Holder> current) {}

  private static final RecordCodec<View> VIEW =
      RecordCodec.<View>of("view")
          .number(9, View::digest)
          .list(10, Holder.CODEC, View::holders)
          .list(12, Offer.CODEC, View::offer)
          .flag(13, View::knowsRestores)
          .flag(14, View::leads)
          .text(15, View::voters)
          .list(16, Holder.CODEC, View::seeds)
          .list(17, Holder.CODEC, View::current)
          .build(
              in ->
                  new View(
                      in.number(9),
                      in.list(10, Holder.CODEC),
                      in.list(12, Offer.CODEC),
                      in.flag(13),
                      in.flag(14),
                      in.text(15),
                      in.list(16, Holder.CODEC),
                      in.list(17, Holder.CODEC)));

  /// The nodes that are bootstrapping, or belong to a store that the asking node may join.
  private final Map<NodeId, AcceptorState> acceptors = new LinkedHashMap<>();

  private final Map<NodeId, View> views = new LinkedHashMap<>();
  private final Map<NodeId, Offer> offers = new TreeMap<>();

  /// The nodes of stores that the asking node must not join.
  private final Map<NodeId, AcceptorState> nodesOfOtherStores = new TreeMap<>();

  private final Set<NodeId> answered = new TreeSet<>();
  private final Set<Holder> holders = new LinkedHashSet<>();

  /// Encodes the response of a member that has no replica.
  static byte[] encodeResponse(List<Holder> holders) {
    return encodeResponse(
        AcceptorState.waiting(0),
        new View(ABSENT, holders, List.of(), false, false, "", List.of(), List.of()));
  }

  static byte[] encodeResponse(AcceptorState acceptor, View view) {
    return Bytes.joined(AcceptorState.CODEC.encode(acceptor), VIEW.encode(view));
  }

  /// An order-independent hash of the members; never [#ABSENT] or [#INCOMPLETE].
  static long digest(Set<NodeId> members) {
    long sum = 0;
    for (NodeId id : members) {
      sum += Mix.combine(id.high(), id.low());
    }
    return sum >>> 2 | 2;
  }

  /// Whether the node replied that it does not run this service, and so has no replica.
  static boolean hasNoReplica(Outcome outcome) {
    return outcome instanceof Outcome.Rejected rejected && rejected.code() == ErrorCode.UNSUPPORTED;
  }

  /// Records one node's response.
  ///
  /// @param isOtherStore tests whether a response comes from a store that the asking node must not
  ///   join
  void add(NodeId node, Outcome outcome, Predicate<AcceptorState> isOtherStore) {
    if (outcome instanceof Outcome.Ok(byte[] answer)) {
      try {
        View view = VIEW.decode(answer);
        AcceptorState acceptor = AcceptorState.CODEC.decode(answer);
        views.put(node, view);
        view.offer().forEach(offer -> offers.put(node, offer));
        holders.addAll(view.holders());
        if (isOtherStore.test(acceptor)) {
          nodesOfOtherStores.put(node, acceptor);
        } else if (acceptor.expected() > 0 || acceptor.committed()) {
          acceptors.put(node, acceptor);
        }
        answered.add(node);
      } catch (MalformedFrame _) {
        // Treat it as no response. The node may run a later release with a different format.
      }
    } else if (hasNoReplica(outcome)) {
      answered.add(node);
    }
  }

  Map<NodeId, AcceptorState> acceptors() {
    return acceptors;
  }

  /// Returns every node that, according to at least one response, holds a store.
  Set<Holder> holders() {
    return holders;
  }

  /// Returns the respondents that remember a holder with one of these names.
  List<NodeId> remembering(List<String> names) {
    return views.entrySet().stream()
        .filter(
            each -> each.getValue().holders().stream().map(Holder::name).anyMatch(names::contains))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Returns the staged backup of each node that has one.
  Map<NodeId, Offer> offers() {
    return offers;
  }

  /// Returns the names of the first voters, for each waiting node that was given any.
  Map<NodeId, String> namedVoters() {
    Map<NodeId, String> named = new TreeMap<>();
    views.forEach((node, view) -> named.put(node, view.voters()));
    named.values().removeIf(String::isEmpty);
    return named;
  }

  /// Returns every member that some respondent knows as a seed.
  Set<NodeId> seeds() {
    Set<NodeId> seeds = new TreeSet<>();
    views.values().forEach(view -> view.seeds().forEach(each -> seeds.add(each.id())));
    return seeds;
  }

  boolean knowsRestores(NodeId node) {
    View view = views.get(node);
    return view != null && view.knowsRestores();
  }

  /// Whether the node belongs to a store that the asking node must not join.
  boolean belongsToOtherStore(NodeId node) {
    return nodesOfOtherStores.containsKey(node);
  }

  /// Looks for evidence that another store can still accept writes. The evidence is a response from
  /// that store's leader, or from a majority of its voters. Returns those nodes, or an empty set if
  /// only stray replicas of other stores remain.
  ///
  /// A store is not counted if a majority of its initial voters have been restored from a backup.
  /// It will follow the restored store once that store starts.
  Set<NodeId> nodesOfOtherRunningStores() {
    Set<NodeId> running = new TreeSet<>();
    nodesOfOtherStores.forEach(
        (node, theirs) -> {
          long restored = theirs.firstVoters().stream().filter(offers::containsKey).count();
          View view = views.get(node);
          if (view == null || 2 * restored > theirs.firstVoters().size()) {
            return;
          }
          List<NodeId> voters =
              view.current().isEmpty()
                  ? theirs.firstVoters()
                  : view.current().stream().map(Holder::id).toList();
          List<NodeId> present = voters.stream().filter(id -> belongsTo(id, theirs)).toList();
          if (2 * present.size() > voters.size()) {
            running.addAll(present);
          }
          if (view.leads()) {
            running.add(node);
          }
        });
    return running;
  }

  private boolean belongsTo(NodeId node, AcceptorState store) {
    AcceptorState theirs = nodesOfOtherStores.get(node);
    return theirs != null && theirs.hasSameValue(store);
  }

  Set<NodeId> answered() {
    return answered;
  }

  boolean hasAnswered(NodeId node) {
    return answered.contains(node);
  }

  /// The respondents whose membership differs from this digest, or who have not heard from all
  /// their seeds.
  List<NodeId> differingFrom(long digest) {
    List<NodeId> differing = new ArrayList<>();
    views.forEach(
        (node, theirs) -> {
          if (theirs.digest() != ABSENT
              && theirs.digest() != digest
              && !belongsToOtherStore(node)) {
            differing.add(node);
          }
        });
    return differing;
  }
}
