package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.crdt.Consistency;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.errors.Refusal;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.Message.Envelope;
import dev.dcore.kernel.internal.protocols.crdt.Questions.Answer;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Wires up the components of one member's [Leaderless] replica, and dispatches timers, membership
/// events and messages to them.
final class Parts {
  /// When a member joins or returns, about this many others run anti-entropy with it. Their
  /// requests activate the replica of a new member, and fetch the writes of a member that was
  /// partitioned.
  private static final int PULLS_PER_JOIN = 4;

  private final Host host;
  private final Member self;
  private final Storage storage;
  private final int replicasMin;
  private final Counters counters = new Counters();
  private final UpdateOrder order = new UpdateOrder();
  final Replica replica;
  final Catalog catalog;
  private final Expiry expiry;
  final Roster roster;
  private final Peers peers;
  private final Deltas deltas;
  private final LocalWriter localWriter;
  final Repair repair;
  final Digests digests;
  final Enrolment enrolment;
  private final Retirement retirement;
  private final Quorums quorums;

  /// Keeps this member out of quorums while it is stopping or catching up.
  private final Fence fence;

  private final Transfer transfer;
  private final VoterSets voters;
  final VoterChange voterChange;
  private final HandOver handOver;
  private final CatchUp catchUp;
  final Operations operations;

  Parts(
      Host host,
      NodeIdentity identity,
      LeaderlessConfig config,
      Storage storage,
      VoterSets voters,
      BooleanSupplier hasReachedSeeds) {
    HybridClock clock = new HybridClock(host::wallMillis, config.skewMax());
    this.host = host;
    this.storage = storage;
    this.voters = voters;
    this.replicasMin = config.replicasMin();
    self = Objects.requireNonNull(host.member(identity.id()));
    replica = new Replica(host::trace, storage, clock, counters);
    expiry = new Expiry(host, storage, replica);
    catalog = new Catalog(storage, replica, expiry);
    roster = new Roster(replica);
    peers =
        new Peers(
            host, storage, replica, counters, voters, this::onPeerMessage, this::onPeersChanged);
    deltas = new Deltas(host, storage, replica, peers);
    Folding folding = new Folding(self.id(), replica, roster, peers);
    localWriter =
        new LocalWriter(host, identity, storage, replica, deltas, folding, clock, counters);
    repair = new Repair(host, replica, peers, deltas, folding, counters);
    digests = new Digests(host, storage, replica, peers, repair);
    fence = new Fence(self, storage, roster);
    enrolment = new Enrolment(host, self, replica, roster, localWriter, peers, fence, config);
    quorums =
        new Quorums(
            host, self, replica, roster, peers, fence, enrolment, config, voters, hasReachedSeeds);
    retirement = new Retirement(host, self.id(), replica, roster, peers, repair, quorums, config);
    transfer = new Transfer(replica, peers, repair, fence);
    voterChange = new VoterChange(host, self, voters, roster, transfer, quorums, counters);
    handOver =
        new HandOver(
            host,
            self.name(),
            roster,
            transfer,
            enrolment,
            quorums,
            voterChange,
            counters,
            localWriter.runId());
    catchUp =
        new CatchUp(host, self, voters, roster, transfer, enrolment, quorums, handOver, counters);
    operations =
        new Operations(
            host,
            storage,
            replica,
            catalog,
            localWriter,
            enrolment,
            quorums,
            order,
            counters,
            config.bytesMax());
  }

  /// Initializes the components after the saved state has been loaded.
  ///
  /// @param onReadable a callback that runs once the replica may be read
  void onLoaded(Runnable onReadable) {
    catalog.onLoaded();
    expiry.onLoaded(onReadable);
  }

  void onRunning() {
    fence.onLoaded();
    enrolment.onLoaded();
    catchUp.poll();
    onVoters();
    if (replica.seen().size() > 0) {
      peers.random().ifPresent(repair::schedulePull);
    }
  }

  void onPeriod() {
    digests.onPeriod();
    enrolment.onPeriod();
    retirement.onPeriod();
    localWriter.onPeriod();
    catchUp.poll();
    onVoters();
  }

  void onVoters() {
    voterChange.followStore();
    voterChange.advance();
  }

  void update(Questions.Update update, Consumer<Answer<List<Entry>>> answer) {
    if (handOver.hasBegun()) {
      String reason = self.name() + " is stopping; nothing was written";
      answer.accept(Answer.refused(new Refusal(ErrorCode.UNAVAILABLE, reason)));
    } else {
      operations.update(update, answer);
    }
  }

  /// Returns whether this replica holds a full copy of the data: it either made the first write
  /// itself, or has completed a pull from a replica that has data.
  boolean hasData() {
    return !replica.seen().floors().isEmpty();
  }

  /// Returns whether there is nothing left to pull from the member. That is true if this replica
  /// has been in sync with it at some time after `sinceNanos`, or if the member has no replica.
  boolean isCaughtUpWith(Member member, long sinceNanos) {
    long agoNanos = peers.status(member.name(), member.id()).agreedNanos();
    return (agoNanos >= 0 && agoNanos <= host.nowNanos() - sinceNanos)
        || (member.state().participates() && !peers.isLive(member.id()));
  }

  /// Pulls from each running member in turn, and then waits until the result is saved.
  void collect(Runnable done) {
    collect(peers.live().iterator(), done);
  }

  private void collect(Iterator<Member> rest, Runnable done) {
    if (rest.hasNext()) {
      repair.pull(rest.next().id(), _ -> collect(rest, done));
    } else {
      storage.whenSaved(done);
    }
  }

  /// Starts transferring this member's data to other members before it stops.
  void handOver(Questions.HandOver handOverRequest, Consumer<Answer<Boolean>> answer) {
    long deadlineNanos = operations.deadline(handOverRequest.timeoutNanos());
    handOver.begin(deadlineNanos, order, delivered -> answer.accept(Answer.of(delivered)));
  }

  void onMember(MemberEvent event) {
    peers.onMember(event);
    onPeersChanged();
    boolean appeared =
        switch (event.kind()) {
          case JOINED, RESTARTED, REVIVED -> !event.member().id().equals(self.id());
          case SUSPECTED, REFUTED, DIED, LEFT, UPDATED, REAPED, REPLACED -> false;
        };
    repair.resume();
    if (appeared) {
      deltas.onMemberAppeared();
    }
    if (appeared && peers.isInRandomSample(PULLS_PER_JOIN)) {
      repair.schedulePull(event.member().id());
    }
  }

  private void onPeersChanged() {
    enrolment.onPeersChanged();
    quorums.onPeersChanged();
    handOver.onPeersChanged();
  }

  private void onPeerMessage(NodeId from, Envelope envelope) {
    enrolment.warnIfOverlooked(envelope.seen());
    replica.closeWritersBefore(envelope.epochMin());
    localWriter.onEnvelope(envelope);
    enrolment.onPeerMessage(from, envelope.seen());
  }

  void onRequest(NodeId from, byte[] body, Consumer<Outcome> answer) {
    try {
      Envelope envelope = peers.open(from, body);
      VersionVector senderVector = envelope.seen();
      // Writers are organized in groups (lineages), and a version vector has one `Floor` for each
      // group. If the sender knows a group that this replica does not, pull the sender's data.
      if (senderVector.floors().stream()
          .anyMatch(floor -> replica.seen().floor(floor.lineage()) == 0)) {
        repair.schedulePull(from);
      }
      boolean inInitialSync = replica.seen().floors().isEmpty() && !senderVector.floors().isEmpty();
      if (inInitialSync && envelope.message() instanceof Message.Compare) {
        // Refuse anti-entropy during the initial sync: nearly every row would differ, and the
        // caller would learn nothing new.
        answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, "the replica is still syncing"));
      } else if ((fence.excludesFromQuorums() || ignoresVoters(from))
          && envelope.message() instanceof Message.Exchange exchange
          && !exchange.equals(Message.Exchange.GREETING)) {
        answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, "the replica is out of quorums"));
      } else {
        Message reply = serve(from, envelope);
        peers.reply(reply, envelope.abridged(), answer);
      }
    } catch (MalformedFrame e) {
      peers.traceDropped(from, e);
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
    }
  }

  /// Returns whether the member would count this replica in a majority that may miss the voters.
  private boolean ignoresVoters(NodeId id) {
    Member member = host.member(id);
    return !voters.all().isEmpty() && (member == null || !member.protocol().hasVersion3());
  }

  private Message serve(NodeId from, Envelope request) throws MalformedFrame {
    VersionVector senderVector = request.seen();
    return switch (request.message()) {
      case Message.Delta delta -> afterDelta(from, request, deltas.onDelta(senderVector, delta));
      case Message.Relative relative ->
          afterDelta(from, request, deltas.onRelative(senderVector, relative));
      case Message.Exchange exchange -> quorums.onExchange(senderVector, exchange);
      case Message.Compare compare -> repair.onCompare(from, compare);
      case Message.Enrol enrol -> enrolment.onEnrol(from, enrol);
      case Message.Survey _ -> {
        storage.touch();
        quorums.onCollecting(request.epochMin(), senderVector);
        yield new Message.Surveyed(host.wallMillis(), localWriter.runId());
      }
      case Message.Copy copy -> transfer.onCopy(senderVector, copy);
      case Message.TakeOver takeOver -> handOver.onTakeOver(from, senderVector, takeOver);
      case Message.Rows _,
          Message.Differences _,
          Message.Welcome _,
          Message.Surveyed _,
          Message.Copied _,
          Message.TookOver _ ->
          throw new MalformedFrame("expected a request, but received a reply");
    };
  }

  private Message afterDelta(NodeId from, Envelope request, boolean incomplete) {
    if (incomplete) {
      repair.schedulePull(from);
    }
    if (!request.abridged()) {
      peers.compare(from, request.seen());
    }
    return new Message.Rows(List.of(), List.of());
  }

  Status status() {
    List<Status.Peer> members = new ArrayList<>();
    Map<String, NodeId> listed = new TreeMap<>(roster.members());
    listed.putAll(enrolment.deadUnenrolled());
    listed.forEach(
        (name, id) ->
            members.add(
                id.equals(self.id())
                    ? new Status.Peer(name, true, 0, 0, 0)
                    : peers.status(name, id)));
    return new Status(
        true,
        catalog.objects(),
        catalog.entries(),
        catalog.siblings(),
        replica.bytes(),
        replica.tree().summary(Range.ALL).digest(),
        replica.seen().dots().size(),
        replica.seen().floors().size(),
        replica.residuals().rows(),
        quorums.census().replicas(),
        replicasMin,
        quorums.shortageOfRunning(Consistency.MAJORITY) == null,
        voters.names(),
        members,
        counters.snapshot());
  }
}
