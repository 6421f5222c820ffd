package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.base.Choice;
import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.cluster.MemberState;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.Message.Envelope;
import dev.dcore.kernel.internal.wire.RequestMessage;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks the other leaderless replicas, and sends and receives all messages for this replica.
///
/// A message carries the sender's version vector, and may carry *rows*, each of which holds the
/// values of one key. The message is encoded immediately, so that its rows and its vector describe
/// the same state. It is sent only once that state is durable. To save space, the vector may be
/// *abridged* to the entries that the rows need.
final class Peers {
  /// The request subject that all replication messages use. They have no channel of their own,
  /// because that would take one of the message codes that are reserved for users' services.
  static final String SUBJECT = "dcore.crdt";

  /// Timeout of a request: long enough for the largest message and an fsync on a busy member.
  private static final long CALL_NANOS = Duration.ofSeconds(5).toNanos();

  /// After this many broadcast bytes, the next broadcast asks for an acknowledgement.
  private static final int ACKNOWLEDGE_BYTES = 256 << 10;

  /// Maximum unacknowledged bytes per member. Above it, broadcasts skip the member, which later
  /// catches up by anti-entropy. The limit leaves most of the connection's send buffer to other
  /// traffic.
  private static final int WINDOW_BYTES = 4 << 20;

  @FunctionalInterface
  interface ReplyHandler<R> {
    /// Handles a reply.
    ///
    /// @param theirs the sender's version vector, which is the causal context of the rows in the
    ///   reply
    void accept(VersionVector theirs, R reply) throws MalformedFrame;
  }

  /// What this replica knows about one member.
  private static final class Peer {
    /// Whether the member has sent us a message, which proves that it runs this service.
    boolean known;

    /// Whether the member has reported that it does not run this service.
    boolean lacksReplica;

    int unacknowledgedBytes;
    int bytesSinceAckRequest;
    // As of the last comparison, `behind` counts the updates (dots) that the member lacked, and
    // `ahead` those that this replica lacked.
    long behind;
    long ahead;
    long dotsSeenAtContact;
    @Nullable Long lastInSyncNanos;
  }

  private final Host host;
  private final Storage storage;
  private final Replica replica;
  private final Counters counters;
  private final VoterSets voters;
  private final BiConsumer<NodeId, Envelope> onEnvelope;
  private final Runnable onNonReplica;
  private final Choice randomPeer;
  private final Map<NodeId, Peer> peers = new LinkedHashMap<>();
  private @Nullable List<Member> live;

  /// The members that [#nextInTurn] has yet to return in this pass.
  private final List<Member> awaitingTurn = new ArrayList<>();

  /// Creates an instance that has not heard from any member yet.
  ///
  /// @param onEnvelope a callback for each received envelope, called before its message is handled
  /// @param onNonReplica a callback for when a member turns out not to be a replica
  Peers(
      Host host,
      Storage storage,
      Replica replica,
      Counters counters,
      VoterSets voters,
      BiConsumer<NodeId, Envelope> onEnvelope,
      Runnable onNonReplica) {
    this.host = host;
    this.storage = storage;
    this.replica = replica;
    this.counters = counters;
    this.voters = voters;
    this.onEnvelope = onEnvelope;
    this.onNonReplica = onNonReplica;
    this.randomPeer = host.choices().choice("peer");
  }

  // -------------------------------------------------------------------------------------- members

  /// Returns the other members that are alive or suspected, except those known not to be replicas.
  /// The same instance is returned until the list changes.
  List<Member> live() {
    if (live == null) {
      live = host.members().stream().skip(1).filter(this::isLive).toList();
    }
    return live;
  }

  /// Returns the other members that have not left, except those known not to be replicas.
  List<Member> known() {
    return host.members().stream()
        .skip(1)
        .filter(member -> member.state() != MemberState.LEFT && !lacksReplica(member))
        .toList();
  }

  boolean isLive(NodeId id) {
    Member member = host.member(id);
    return member != null && isLive(member);
  }

  private boolean isLive(Member member) {
    return member.state().participates() && !lacksReplica(member);
  }

  private boolean lacksReplica(Member member) {
    Peer peer = peers.get(member.id());
    return peer != null && peer.lacksReplica;
  }

  Optional<NodeId> random() {
    List<Member> all = live();
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of(all.get(randomPeer.below(all.size())).id());
  }

  /// Returns each live member once, in random order, and then starts again. [Folding] waits for a
  /// round with every member, which independent draws would take log n times longer to reach.
  Optional<NodeId> nextInTurn() {
    while (!awaitingTurn.isEmpty()) {
      NodeId id = awaitingTurn.remove(randomPeer.below(awaitingTurn.size())).id();
      if (isLive(id)) {
        return Optional.of(id);
      }
    }
    live().stream().filter(member -> isLive(member.id())).forEach(awaitingTurn::add);
    return awaitingTurn.isEmpty() ? Optional.empty() : nextInTurn();
  }

  /// Returns true with a probability of about `members` divided by the cluster's size. Callers use
  /// this so that only a few nodes react to an event that all nodes see.
  boolean isInRandomSample(int members) {
    return randomPeer.below(Math.max(1, live().size())) < members;
  }

  void onMember(MemberEvent event) {
    live = null;
    switch (event.kind()) {
      // Forget what is known about the member: it is gone, or may now run another release.
      case JOINED, RESTARTED, REVIVED, REAPED, REPLACED -> peers.remove(event.member().id());
      case SUSPECTED, REFUTED, DIED, LEFT, UPDATED -> {}
    }
  }

  String name(NodeId id) {
    Member member = host.member(id);
    return member == null ? id.toString() : member.name();
  }

  /// Returns whether a member without protocol version 3 runs, or may return. Such a member knows
  /// no [VoterSets], and counts by the [Census] alone.
  boolean anyIgnoresVoters() {
    return host.members().stream()
        .anyMatch(member -> !member.protocol().hasVersion3() && !host.isWrittenOff(member.id()));
  }

  /// Records that anti-entropy has just brought or found this replica in sync with the member.
  void recordInSync(NodeId id) {
    peer(id).lastInSyncNanos = host.nowNanos();
  }

  Status.Peer status(String name, NodeId id) {
    Peer peer = peer(id);
    Member member = host.member(id);
    boolean reachable = member != null && member.alive() && !peer.lacksReplica;
    long missed = reachable ? 0 : counters.dotsSeen - peer.dotsSeenAtContact;
    long agreed = peer.lastInSyncNanos == null ? -1 : host.nowNanos() - peer.lastInSyncNanos;
    return new Status.Peer(name, reachable, peer.behind + missed, peer.ahead, agreed);
  }

  /// Returns the state kept about a node, and creates it if necessary. For a non-member the state
  /// is temporary, because no membership event would ever remove it.
  private Peer peer(NodeId id) {
    Peer peer = peers.get(id);
    if (peer == null) {
      peer = new Peer();
      if (host.member(id) != null) {
        peers.put(id, peer);
      }
    }
    return peer;
  }

  // ------------------------------------------------------------------------------------- messages

  /// Sends a request. Later, exactly one of the callbacks completes.
  <R extends Message> void call(
      NodeId to, Message request, Class<R> type, ReplyHandler<R> onReply, Runnable failed) {
    byte[] body = encode(request);
    storage.whenSaved(() -> send(to, body, type, onReply, failed));
  }

  /// Sends a request to all live members. Most broadcasts are one-way, but an occasional one asks
  /// for an acknowledgement. This keeps a fast writer from overrunning a slow member.
  void broadcast(Message request) {
    if (!live().isEmpty()) {
      byte[] body = encode(request);
      storage.whenSaved(() -> live().forEach(member -> stream(member.id(), body)));
    }
  }

  /// Broadcasts a delta like [#broadcast(Message)], but with an abridged version vector.
  ///
  /// @param delta a [Message.Delta] or a [Message.Relative]
  void broadcast(Message delta, VersionVector abridged) {
    byte[] body = encode(delta, abridged);
    storage.whenSaved(() -> live().forEach(member -> stream(member.id(), body)));
  }

  /// Sends a broadcast to one member, unless the member has too many unacknowledged bytes.
  private void stream(NodeId to, byte[] body) {
    Peer peer = peer(to);
    if (peer.unacknowledgedBytes > WINDOW_BYTES) {
      return;
    }
    peer.unacknowledgedBytes += body.length;
    peer.bytesSinceAckRequest += body.length;
    if (peer.known && peer.bytesSinceAckRequest < ACKNOWLEDGE_BYTES) {
      count(body);
      var _ = host.tell(to, SUBJECT, body);
    } else {
      int bytes = peer.bytesSinceAckRequest;
      peer.bytesSinceAckRequest = 0;
      Runnable release = () -> peer.unacknowledgedBytes -= bytes;
      send(to, body, Message.Rows.class, (_, _) -> release.run(), release);
    }
  }

  private <R extends Message> void send(
      NodeId to, byte[] body, Class<R> type, ReplyHandler<R> onReply, Runnable failed) {
    count(body);
    host.call(
        to,
        SUBJECT,
        body,
        CALL_NANOS,
        outcome -> {
          if (!onOutcome(to, outcome, type, onReply)) {
            failed.run();
          }
        });
  }

  private <R extends Message> boolean onOutcome(
      NodeId from, Outcome outcome, Class<R> type, ReplyHandler<R> onReply) {
    if (outcome instanceof Outcome.Ok(byte[] body) && !storage.isStopped()) {
      try {
        Envelope envelope = open(from, body);
        if (!type.isInstance(envelope.message())) {
          throw new MalformedFrame("the reply does not match the request");
        }
        onReply.accept(envelope.seen(), type.cast(envelope.message()));
        return true;
      } catch (MalformedFrame e) {
        traceDropped(from, e);
      }
    } else if (outcome instanceof Outcome.Rejected rejected
        && rejected.code() == ErrorCode.UNSUPPORTED) {
      peer(from).lacksReplica = true;
      live = null;
      onNonReplica.run();
    }
    return false;
  }

  /// Decodes a request or a reply, and notes what its envelope says about the sender.
  Envelope open(NodeId from, byte[] body) throws MalformedFrame {
    Envelope envelope = Messages.ENVELOPE.decode(body);
    recordState(from, envelope);
    return envelope;
  }

  /// Returns an envelope that only describes this replica, and thus any peer with the same digest.
  Envelope ownState() {
    return envelope(Message.Exchange.GREETING);
  }

  /// Notes what an envelope says about a member.
  void recordState(NodeId from, Envelope envelope) {
    Peer peer = peer(from);
    if (peer.lacksReplica) {
      peer.lacksReplica = false;
      live = null;
    }
    peer.known = true;
    voters.merge(envelope.voters());
    onEnvelope.accept(from, envelope);
    if (!envelope.abridged()) {
      compare(from, envelope.seen());
    }
  }

  /// Notes how far the member's vector differs from this replica's.
  void compare(NodeId id, VersionVector theirs) {
    Peer peer = peer(id);
    peer.behind = Replica.countDotsAhead(replica.seen(), theirs);
    peer.ahead = Replica.countDotsAhead(theirs, replica.seen());
    peer.dotsSeenAtContact = counters.dotsSeen;
  }

  /// Sends a reply once the current state is durable.
  ///
  /// @param abridged whether to omit the active writers from the version vector; allowed only if
  ///   the reply has no rows
  void reply(Message reply, boolean abridged, Consumer<Outcome> answer) {
    byte[] body =
        abridged
            ? encode(reply, new VersionVector(List.of(), replica.seen().floors()))
            : encode(reply);
    if (body.length > RequestMessage.BODY_BYTES_MAX) {
      answer.accept(new Outcome.Rejected(ErrorCode.LIMIT_EXCEEDED, "the reply is too large"));
    } else {
      storage.whenSaved(body.length, () -> answer.accept(new Outcome.Ok(body)));
    }
  }

  void traceDropped(NodeId from, MalformedFrame reason) {
    host.trace(new LeaderlessTrace.ReplicaMessageDropped(name(from), reason.reason()));
  }

  private byte[] encode(Message message) {
    return Messages.ENVELOPE.encode(envelope(message));
  }

  private byte[] encode(Message message, VersionVector abridged) {
    return Messages.ENVELOPE.encode(
        new Envelope(abridged, replica.epochMin(), message, true, List.of()));
  }

  private Envelope envelope(Message message) {
    List<VoterSet> sets = message instanceof Message.Delta ? List.of() : voters.all();
    return new Envelope(replica.seen(), replica.epochMin(), message, false, sets);
  }

  void count(byte[] body) {
    counters.messagesSent++;
    counters.bytesSent += body.length;
  }
}
