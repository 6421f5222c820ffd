package dev.dcore.kernel.internal.replica;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.membership.SpanningTree;
import dev.dcore.kernel.internal.raft.Configuration;
import dev.dcore.kernel.internal.replica.restore.StoreEra;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import dev.dcore.kernel.service.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tells other replicas that the store has been restored from a backup, and decides when this
/// node's replica should join the restored store. `Succession` then carries out the switch. Each
/// restore begins a new *era* of the store. Confined to the node's event loop.
///
/// A voter that knows of a restore announces its era to each member, and gets the member's era in
/// return. A learner announces only to the voters and along the [SpanningTree]. An announcement is
/// repeated when a member restarts. Neither side needs a leader. A store that was never restored
/// sends nothing.
///
/// Invariant: a replica stops serving as soon as it learns of a later era, but joins that era only
/// when there is evidence that the old store has been abandoned. So if an operator tries out a
/// restore on test nodes, and these nodes join the live cluster by mistake, no data is replaced.
///
/// ```text
///   request:  the sender's StoreEra
///   reply:    the receiver's StoreEra; empty from a member without a running replica
/// ```
public final class EraExchange {
  private static final String SUBJECT = "store-era";

  /// Interval between announcement retries. It is short, because a replica that misses an
  /// announcement during its startup serves stale data until the next retry.
  private static final long PERIOD_NANOS = Duration.ofMillis(250).toNanos();

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(1).toNanos();

  /// Interval between attempts to back up the old data before it is replaced. It is long, because
  /// the usual cause of a failure is a full disk.
  private static final long SAVE_PERIOD_NANOS = Duration.ofSeconds(10).toNanos();

  /// Maximum number of announcements in flight, so that a replica in a large cluster does not open
  /// thousands of connections at once.
  private static final int IN_FLIGHT_MAX = 64;

  private final Host host;
  private final Predicate<NodeId> wasForcedToLeave;
  private final Runnable saveOldData;
  private final Timers<String> timers;
  private final Survivors survivors;

  /// Members that have received [#announced] since they last started.
  private final Set<NodeId> informed = new TreeSet<>();

  private final Set<NodeId> inFlight = new TreeSet<>();

  /// Members that have no running replica or did not answer, and so pass no era on.
  private final Set<NodeId> bypassed = new TreeSet<>();

  /// Members that have sent messages of another group.
  private final Set<NodeId> strangers = new TreeSet<>();

  /// Whether this replica has been a voter since it started. The old store's learners wait to hear
  /// that such a replica has moved.
  private boolean hasBeenVoter;

  /// The members that already have the restored state, mapped to the era that each has reported.
  private final Map<NodeId, StoreEra> holders = new TreeMap<>();

  private @Nullable GroupReplica attached;
  private @Nullable Succession succession;
  private @Nullable StoreEra announced;
  private long nextSaveNanos = Long.MIN_VALUE;
  private int nextMember;

  /// Creates the exchange and starts listening for announcements.
  ///
  /// @param wasForcedToLeave a predicate that tells whether an operator has forced a member to
  ///   leave
  /// @param saveOldData a callback that asks the node to back up the replica. When the backup is
  ///   done, the node sends [dev.dcore.kernel.internal.ports.GroupRequest.FollowRestore]
  public EraExchange(Host host, Predicate<NodeId> wasForcedToLeave, Runnable saveOldData) {
    this.host = host;
    this.wasForcedToLeave = wasForcedToLeave;
    this.saveOldData = saveOldData;
    this.timers = host.timers(_ -> onTimer());
    this.survivors = new Survivors(host);
    host.serve(SUBJECT, this::onAnnouncement);
  }

  /// Connects this node's replica to the exchange. Call it before the replica opens, and again for
  /// each replica that replaces it.
  public void attach(GroupReplica replica) {
    attached = replica;
    informed.clear();
    succession = replica.succession();
    succession.listen(this::onChange, this::onForeignMessage);
    survivors.attach(succession);
  }

  /// Whether the replica has left its group because of a restore. The node must then stop sending
  /// requests to the old group too.
  public boolean isSuperseded() {
    return succession != null && succession.isSuperseded();
  }

  public void onMember(MemberEvent event) {
    switch (event.kind()) {
      case JOINED, REVIVED, RESTARTED, DIED, LEFT, REAPED, REPLACED -> {
        holders.remove(event.member().id());
        bypassed.remove(event.member().id());
        strangers.remove(event.member().id());
        announceAgain(event.member().id());
      }
      case SUSPECTED, REFUTED, UPDATED -> {}
    }
  }

  private void onForeignMessage(NodeId sender) {
    strangers.add(sender);
    announceAgain(sender);
  }

  private void announceAgain(NodeId member) {
    informed.remove(member);
    if (announced != null) {
      timers.set(SUBJECT, 0);
    }
  }

  private void onChange() {
    StoreEra localEra = succession == null ? null : succession.latestEra();
    // An era at position 0 belongs to a store that was never restored, so there is nothing to
    // announce.
    if (localEra != null && localEra.position() > 0) {
      timers.set(SUBJECT, 0);
    }
  }

  private void onAnnouncement(NodeId from, byte[] body, Consumer<Outcome> answer) {
    Succession replica = succession;
    // A replica that will reopen asks for a retry below, or it might never hear of the era.
    ReplicaFailure failure = attached == null ? null : attached.failure();
    if (replica == null || (failure != null && !failure.transitory())) {
      answer.accept(new Outcome.Ok(new byte[0]));
      return;
    }
    StoreEra localEra = receive(replica, from, body) ? replica.latestEra() : null;
    answer.accept(
        localEra == null
            ? new Outcome.Rejected(ErrorCode.UNAVAILABLE, "cannot compare eras yet; retry")
            : new Outcome.Ok(StoreEra.CODEC.encode(localEra)));
  }

  /// Decodes a peer's era and passes it to the local replica.
  ///
  /// @return whether the replica was able to compare the peer's era with its own
  private boolean receive(Succession replica, NodeId from, byte[] body) {
    if (host.member(from) == null || replica.isReplicaStopped() || replica.latestEra() == null) {
      return false;
    }
    try {
      StoreEra received = StoreEra.CODEC.decode(body);
      replica.onEraReceived(host.nowNanos(), from, received);
      // Remember the sender if it has the data of the era that this replica is waiting to join.
      if (received.held() && replica.awaits(received)) {
        holders.put(from, received);
        joinIfOldStoreAbandoned(replica);
      }
      return true;
    } catch (MalformedFrame _) {
      return false;
    }
  }

  private void onTimer() {
    Succession replica = succession;
    if (replica == null || replica.isReplicaStopped()) {
      return;
    }
    joinIfOldStoreAbandoned(replica);
    StoreEra localEra = replica.latestEra();
    if (localEra == null || announce(replica, localEra) || replica.isSuperseded()) {
      timers.set(SUBJECT, PERIOD_NANOS);
    }
  }

  /// Announces the era to the recipients that have not received it yet.
  ///
  /// @return whether any member is still uninformed
  private boolean announce(Succession replica, StoreEra localEra) {
    if (!isAnnounced(localEra)) {
      informed.clear();
    }
    announced = localEra;
    List<NodeId> uninformed =
        recipients(replica, localEra).filter(id -> !informed.contains(id)).toList();
    for (int i = 0; i < uninformed.size() && inFlight.size() < IN_FLIGHT_MAX; i++) {
      NodeId member = uninformed.get(Math.floorMod(nextMember++, uninformed.size()));
      if (inFlight.add(member)) {
        byte[] body = StoreEra.CODEC.encode(localEra);
        host.call(
            member,
            SUBJECT,
            body,
            TIMEOUT_NANOS,
            outcome -> onAnswer(replica, member, localEra, outcome));
      }
    }
    return !uninformed.isEmpty();
  }

  private Stream<NodeId> recipients(Succession replica, StoreEra era) {
    List<Member> members = host.members();
    Set<NodeId> partners = new TreeSet<>(era.voters());
    if (replica.isSuperseded()) {
      partners.addAll(replica.formerVoters().all());
    }
    hasBeenVoter |= partners.contains(members.getFirst().id());
    partners.addAll(strangers);
    partners.addAll(SpanningTree.neighbours(members, id -> !bypassed.contains(id)));
    return members.stream()
        .skip(1) // The first member is this node.
        .filter(it -> it.state().participates() && (hasBeenVoter || partners.contains(it.id())))
        .map(Member::id);
  }

  private boolean isAnnounced(StoreEra era) {
    return announced != null && announced.group() == era.group() && announced.held() == era.held();
  }

  private void onAnswer(Succession replica, NodeId member, StoreEra sent, Outcome outcome) {
    inFlight.remove(member);
    boolean forwards = outcome instanceof Outcome.Ok(byte[] era) && era.length > 0;
    var _ = forwards ? bypassed.remove(member) : bypassed.add(member);
    // A member that does not support announcements counts as informed, since a retry cannot help.
    boolean delivered =
        outcome instanceof Outcome.Ok(byte[] body)
            ? body.length == 0 || receive(replica, member, body)
            : outcome instanceof Outcome.Rejected rejected
                && rejected.code() == ErrorCode.UNSUPPORTED;
    if (delivered && isAnnounced(sent)) {
      informed.add(member);
    }
  }

  private void joinIfOldStoreAbandoned(Succession replica) {
    holders.values().removeIf(era -> !replica.awaits(era));
    StoreEra restored =
        holders.entrySet().stream()
            .filter(holder -> isAlive(holder.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(null);
    if (restored != null && isAbandoned(replica.formerVoters(), restored)) {
      replica.follow(host.nowNanos(), restored);
      nextSaveNanos = Long.MIN_VALUE;
    }
    if (replica.isSaving() && host.nowNanos() >= nextSaveNanos) {
      nextSaveNanos = host.nowNanos() + SAVE_PERIOD_NANOS;
      saveOldData.run();
    }
  }

  /// Whether the old store is abandoned. That is so if an old voter has moved to the restored store
  /// or was forced to leave, or if the live old voters no longer form a quorum. Voters are compared
  /// by id, not by name, because the nodes of a test restore may reuse the names.
  private boolean isAbandoned(Configuration oldVoters, StoreEra restored) {
    Predicate<NodeId> moved =
        id ->
            restored.voters().contains(id) || holders.containsKey(id) || wasForcedToLeave.test(id);
    return oldVoters.all().stream().anyMatch(moved) || !oldVoters.decides(this::isAlive);
  }

  private boolean isAlive(NodeId id) {
    Member member = host.member(id);
    return member != null && member.state().participates();
  }
}
