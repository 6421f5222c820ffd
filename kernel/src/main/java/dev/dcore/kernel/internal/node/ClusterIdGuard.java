package dev.dcore.kernel.internal.node;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.Phase;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.identity.ClusterIds;
import dev.dcore.kernel.internal.identity.SavedIdentity;
import dev.dcore.kernel.internal.membership.ClusterMessages;
import dev.dcore.kernel.internal.membership.MembersSnapshot;
import dev.dcore.kernel.internal.membership.swim.Swim;
import dev.dcore.kernel.internal.membership.swim.SwimMessage;
import dev.dcore.kernel.internal.membership.swim.SwimMessages;
import dev.dcore.kernel.internal.wire.Frame;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.transport.Address;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks the id of this node's cluster, and drops the frames of other clusters.
///
/// A new node has no cluster id. It *founds* a cluster, by creating an id, when it starts alone or
/// admits another node. When its own join request is accepted, it adopts the id of the accepting
/// node, even if it had already founded a cluster.
///
/// In a *merge*, a node changes its id and announces that to its former peers, which move too. An
/// operator can ask for any merge. A new node also offers one to the seeds that it has not met,
/// because nodes that start together may have formed two clusters. And a member of any age offers
/// one to a seed that answers for another cluster, because that seed may have been *recreated*:
/// started at its old address with an empty directory.
///
/// Invariants, unless an operator asks:
///
/// - Two *established* clusters never merge. A cluster is established once it has bootstrapped a
///   store, or one of its members has been up for [#FORMING_NANOS] and awaits no bootstrap.
/// - A stranger that has taken over a member's address is not taken for that member, unless it
///   looks exactly like a recreated seed ([#isRecreatedSeedOf]).
final class ClusterIdGuard {
  /// The number of peers to which a node announces a new cluster id. They spread it further.
  private static final int ANNOUNCE_FANOUT = 16;

  /// How long nodes that are started together may take to find each other.
  private static final long FORMING_NANOS = Duration.ofMinutes(10).toNanos();

  /// The number of seeds that an offer lists. One common seed is enough.
  private static final int OFFERED_SEEDS_MAX = 64;

  private final Swim swim;
  private final BootstrapDelay delay;
  private final BiConsumer<Address, ClusterIds> send;
  private final BiConsumer<Address, ClusterIds> stream;
  private final Consumer<ClusterIds> save;
  private ClusterIds ids = ClusterIds.NONE;

  /// A copy of the current id in [#ids], because every frame reads it.
  private long current;

  private NodeId self = NodeId.NONE;

  /// When this node's cluster counts as established at the latest.
  private long formedNanos = Long.MAX_VALUE;

  /// The name of the member that was last seen at each seed's address. The member list does not
  /// have it if that member has moved, or has been reaped.
  private final Map<Address, String> metAtSeed = new LinkedHashMap<>();

  /// The addresses of the members that this node remembers from before its restart.
  private List<Address> rememberedAddresses = List.of();

  /// Whether this node waits for the bootstrap of an empty store.
  private boolean awaitsBootstrap;

  /// Whether this node was configured as a voter, or with a backup to restore.
  private boolean bringsStore;

  /// Whether this node has asked a seed to join it as a recreated seed.
  private boolean hasOffered;

  /// @param send sends the ids in a datagram
  /// @param stream sends the ids on a stream, ahead of all later frames
  /// @param save writes the ids to the disk
  ClusterIdGuard(
      Swim swim,
      LongSupplier clock,
      BiConsumer<Address, ClusterIds> send,
      BiConsumer<Address, ClusterIds> stream,
      Consumer<ClusterIds> save) {
    this.swim = swim;
    this.delay = new BootstrapDelay(clock);
    this.send = send;
    this.stream = stream;
    this.save = save;
  }

  /// Returns the cluster id to put in outgoing frames, or 0 if this node has no cluster yet.
  long current() {
    return current;
  }

  /// Returns whether the node belongs to no cluster yet.
  boolean hasNoCluster() {
    return current == 0;
  }

  /// Restores the saved cluster id. If the data directory lists members but has no cluster id, one
  /// is derived from the lowest member id. Members usually derive the same id, and otherwise
  /// converge on one soon.
  ///
  /// @param mayBringStore whether the node is a voter, or awaits its voters. See also
  ///   [#onAwaitingBootstrap]
  void start(SavedIdentity saved, MembersSnapshot remembered, boolean mayBringStore) {
    bringsStore = mayBringStore;
    rememberedAddresses =
        remembered.living().stream().map(MembersSnapshot.Living::address).toList();
    self = saved.identity().id();
    ids = saved.cluster();
    current = ids.current();
    if (hasNoCluster() && !remembered.living().isEmpty()) {
      NodeId lowestId = self;
      for (MembersSnapshot.Living each : remembered.living()) {
        lowestId = each.id().compareTo(lowestId) < 0 ? each.id() : lowestId;
      }
      adopt(ClusterIds.foundedBy(lowestId));
    }
  }

  void onUp(long nowNanos) {
    createClusterIfNone();
    formedNanos = Math.min(formedNanos, nowNanos + FORMING_NANOS);
  }

  /// Called if this node has neither a store nor a backup to restore, and waits for others.
  ///
  /// @param mayBeSeed whether other nodes may have used an earlier node at this address as a seed
  void onAwaitingBootstrap(boolean mayBeSeed) {
    awaitsBootstrap = true;
    bringsStore = false;
    if (mayBeSeed) {
      delay.listen();
    }
  }

  /// Called if this node would join a store, but does not wait for one.
  void onBringingNoStore() {
    bringsStore = false;
  }

  /// Returns whether the bootstrap must wait, because this node may be a recreated seed.
  boolean delaysBootstrap() {
    return awaitsBootstrap && !ids.isEstablished() && delay.isActive(ids::knows);
  }

  /// Called for each datagram, with its cluster id or [BootstrapDelay#UNREADABLE].
  void onDatagram(long cluster) {
    if (awaitsBootstrap && cluster != 0 && !ids.knows(cluster)) {
      delay.onForeignDatagram(cluster);
    }
  }

  /// Tells whatever runs at the address of a missing seed that this cluster exists.
  void sendBeacon(Address seed) {
    if (ids.isEstablished() && mayReclaim(seed)) {
      send.accept(seed, ids);
    }
  }

  /// Returns whether this node would take back a recreated seed at this address. A restarting node
  /// must have known a member there, or its directory may have strayed into a new cluster.
  private boolean mayReclaim(Address seed) {
    return !hasNoCluster()
        && swim.seeds().contains(seed)
        && (swim.phase() != Phase.JOINING
            || rememberedAddresses.contains(seed)
            || listedAt(seed).isPresent());
  }

  void onStoreBootstrapped(long nowNanos) {
    awaitsBootstrap = false;
    formedNanos = nowNanos;
    establishIfDue(nowNanos);
  }

  void establishIfDue(long nowNanos) {
    if (nowNanos >= formedNanos && !hasNoCluster() && !awaitsBootstrap) {
      formedNanos = Long.MAX_VALUE;
      if (!ids.isEstablished()) {
        adopt(ids.establish());
      }
    }
  }

  void onMember(Member member) {
    if (swim.seeds().contains(member.address())
        && metAtSeed.put(member.address(), member.name()) == null) {
      metAtSeed.keySet().retainAll(new LinkedHashSet<>(swim.seeds()));
    }
  }

  /// Returns the introduction to send with a message, or null if it needs none.
  @Nullable Introduction introduction(Address to, SwimMessage message) {
    if (message instanceof SwimMessage.Welcome) {
      return new Introduction(ids, Optional.empty(), List.of());
    }
    if (!(message instanceof SwimMessage.Join join)) {
      return null;
    }
    if (!join.comesOver()) {
      return mayReclaim(to) ? offer(Introduction.RECREATED_SEED) : null;
    }
    if (hasNoCluster() || joinsAlone() || swim.requestedJoins().contains(to)) {
      return null;
    }
    Optional<String> met = Optional.ofNullable(metAtSeed.get(to)).or(() -> listedAt(to));
    return ids.isEstablished() || met.isPresent() ? offer(met) : null;
  }

  private Introduction offer(Optional<String> addressee) {
    hasOffered = true;
    return new Introduction(
        ids, addressee, swim.seeds().stream().limit(OFFERED_SEEDS_MAX).toList());
  }

  private Optional<String> listedAt(Address address) {
    return swim.members().stream()
        .filter(each -> each.address().equals(address))
        .map(Member::name)
        .findFirst();
  }

  /// Returns whether this node is starting, and would take no other member into a seed's cluster.
  private boolean joinsAlone() {
    return swim.phase() == Phase.JOINING && swim.size() == 1;
  }

  /// Founds a cluster if the node has none. Called when the node is up, or admits a joiner.
  private void createClusterIfNone() {
    if (hasNoCluster()) {
      adopt(ClusterIds.foundedBy(self));
    }
  }

  /// Returns whether the frame should be processed. As a side effect, a `Welcome` (the reply that
  /// accepts a join request) may move this node to the sender's cluster.
  boolean accepts(Frame frame) throws MalformedFrame {
    if (frame.type() == ClusterMessages.IDS_CODE || (frame.cluster() == current && current != 0)) {
      return true;
    }
    boolean ours = ids.knows(frame.cluster());
    if (frame.cluster() != ids.current()) {
      announceTo(frame.sender());
    }
    return ours || (SwimMessages.crossesClusters(frame.type()) && acceptsJoin(frame));
  }

  private boolean acceptsJoin(Frame frame) throws MalformedFrame {
    return switch (SwimMessages.TABLE.decode(frame.type(), frame.body())) {
      case SwimMessage.Join join -> {
        // Accept a joiner from outside this cluster only if it is willing to switch to this
        // cluster.
        boolean admits = join.comesOver() || meetsConditions(frame);
        if (admits) {
          createClusterIfNone();
        } else {
          delay.onOfferRefused(frame.cluster());
        }
        yield admits;
      }
      case SwimMessage.Welcome welcome ->
          frame.cluster() != 0 && awaitsWelcome(frame) && onWelcome(frame, welcome);
      case SwimMessage.JoinRefused _ -> true;
      default -> false;
    };
  }

  private boolean awaitsWelcome(Frame welcome) throws MalformedFrame {
    if (swim.followsWelcome()) {
      return true;
    }
    // The join requests of a restarting node are offers to a recreated seed only.
    Introduction seed = Introduction.CODEC.decode(welcome.body());
    return hasOffered
        && swim.phase() == Phase.JOINING
        && seed.isPresent()
        && !seed.ids().isEstablished();
  }

  /// Returns whether a join request is a conditional offer that this node may accept.
  private boolean meetsConditions(Frame join) throws MalformedFrame {
    Introduction joiner = Introduction.CODEC.decode(join.body());
    if (isRecreatedSeedOf(joiner)) {
      return true;
    }
    if (joiner.addressee().isEmpty()) {
      return joiner.isPresent() && !areBothEstablished(joiner);
    }
    Member own = swim.member(self);
    return own != null && own.name().equals(joiner.addressee().get()) && mayMerge(join, joiner);
  }

  /// Returns whether this node has nothing to lose by a merge, and its own seeds, if it has any,
  /// point to the joiner's cluster. Of two young clusters, neither is evidently the original, so a
  /// young one takes back only a node that is alone, or that lacks nodes for its bootstrap. Two
  /// halves that both lack nodes would otherwise stay young, and apart, for ever.
  private boolean isRecreatedSeedOf(Introduction joiner) {
    List<Address> seeds = swim.seeds();
    return !ids.isEstablished()
        && !bringsStore
        && (joiner.ids().isEstablished() || swim.size() == 1 || awaitsBootstrap)
        && !joiner.seeds().isEmpty()
        && (seeds.isEmpty()
            ? !swim.awaitsSeeds()
            : seeds.stream().anyMatch(joiner.seeds()::contains));
  }

  /// If this node already lists the sender's id, a merge only completes an earlier one.
  private boolean mayMerge(Frame frame, Introduction sender) {
    return !areBothEstablished(sender) || swim.member(frame.sender()) != null;
  }

  private boolean areBothEstablished(Introduction other) {
    return ids.isEstablished() && other.ids().isEstablished();
  }

  /// Merges with the cluster that has welcomed this node.
  ///
  /// @return false if the merge would be an accident, as when seeds of two clusters both answer
  private boolean onWelcome(Frame frame, SwimMessage.Welcome welcome) throws MalformedFrame {
    Introduction seed = Introduction.CODEC.decode(frame.body());
    boolean requested = !swim.requestedJoins().isEmpty();
    if (!requested && !joinsAlone() && !mayMerge(frame, seed)) {
      return false;
    }
    Address from =
        SwimMessages.PROFILE.decode(welcome.entries().getFirst().claim().body()).address();
    // The larger cluster keeps its id, so that a member that is down still knows the id after any
    // number of joins. So does one that takes back a seed. While a cluster forms, many merges
    // overlap, and the joiner always moves.
    boolean keepsId =
        (requested || ids.isEstablished())
            && !hasNoCluster()
            && seed.isPresent()
            && (welcome.entries().size() < swim.size()
                || !(requested || seed.ids().isEstablished()));
    ClusterIds merged = keepsId ? ids.absorb(frame.cluster()) : ids.follow(frame.cluster());
    adopt(seed.ids().isEstablished() ? merged.establish() : merged);
    if (keepsId || (seed.isPresent() && ids.isEstablished() != seed.ids().isEstablished())) {
      stream.accept(from, ids);
    }
    return true;
  }

  /// Merges the cluster ids that a peer has announced.
  void onIdsReceived(NodeId sender, ClusterIds received) {
    ClusterIds merged = ids.heard(received);
    if (!merged.equals(ids)) {
      adopt(merged);
    }
    if (ids.knows(received.current()) && received.current() != ids.current()) {
      announceTo(sender);
    }
  }

  /// Sends this node's cluster ids to the sender of a frame, if it is a known member. They go to
  /// the member's advertised address, because a datagram's source can be forged.
  private void announceTo(NodeId sender) {
    Member member = hasNoCluster() ? null : swim.member(sender);
    if (member != null) {
      send.accept(member.address(), ids);
    }
  }

  private void adopt(ClusterIds next) {
    boolean isNews = next.current() != current || next.isEstablished() != ids.isEstablished();
    ids = next;
    current = next.current();
    save.accept(next);
    if (isNews) {
      swim.pickPeers(ANNOUNCE_FANOUT).forEach(peer -> send.accept(peer, next));
    }
  }
}
