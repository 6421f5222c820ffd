package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.cluster.MemberEvent;
import dev.dcore.kernel.crdt.HybridClock;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.errors.ErrorCode;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.identity.NodeIdentity;
import dev.dcore.kernel.leaderless.DigestTree.Range;
import dev.dcore.kernel.leaderless.Message.Envelope;
import dev.dcore.kernel.messaging.Outcome;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.transport.MalformedFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// The parts of the protocol on one member, and which event goes to which.
final class Parts {
  /// About so many members pull from one that appears. That wakes it if it is new, and fetches what
  /// it wrote if it was cut off.
  private static final int GREETERS = 4;

  private final Host host;
  private final Member self;
  private final Storage storage;
  private final Counters counters = new Counters();
  private final UpdateOrder order = new UpdateOrder();
  final Replica replica;
  final Catalog catalog;
  private final Roster roster;
  private final Peers peers;
  private final Deltas deltas;
  private final Author author;
  private final Repair repair;
  final Enrolment enrolment;
  private final Retirement retirement;
  private final Quorums quorums;
  final Operations operations;

  Parts(Host host, NodeIdentity identity, LeaderlessConfig config, Storage storage) {
    HybridClock clock = new HybridClock(host::wallMillis, config.skewMax());
    this.host = host;
    this.storage = storage;
    self = Objects.requireNonNull(host.member(identity.id()));
    replica = new Replica(host, storage, clock, counters);
    catalog = new Catalog(storage, replica);
    roster = new Roster(replica);
    peers =
        new Peers(
            host, storage, replica, counters, roster::size, this::onHeard, this::onPeersChanged);
    deltas = new Deltas(storage, replica, peers);
    Folding folding = new Folding(self.id(), replica, roster, peers);
    author = new Author(host, identity, storage, replica, deltas, folding, clock, counters);
    repair = new Repair(host, replica, peers, deltas, folding, counters);
    enrolment = new Enrolment(host, self, replica, roster, author, peers, config.absenceMax());
    retirement = new Retirement(host, self.id(), replica, roster, peers, repair, config);
    quorums = new Quorums(host, self.name(), replica, roster, peers, config.replicasMin());
    operations =
        new Operations(
            host,
            storage,
            replica,
            catalog,
            author,
            enrolment,
            quorums,
            order,
            counters,
            config.bytesMax());
  }

  void onLoaded() {
    catalog.onLoaded();
    host.members().forEach(enrolment::noteIfLeft);
    if (replica.seen().size() > 0) {
      repair.onPeriod();
    }
  }

  void onPeriod() {
    repair.onPeriod();
    enrolment.onPeriod();
    retirement.onPeriod();
  }

  void onMember(MemberEvent event) {
    peers.onMember(event);
    enrolment.onMember(event);
    onPeersChanged();
    boolean appeared =
        switch (event.kind()) {
          case JOINED, RESTARTED, REVIVED -> !event.member().id().equals(self.id());
          case SUSPECTED, REFUTED, DIED, LEFT, UPDATED, REAPED, REPLACED -> false;
        };
    repair.resume();
    if (appeared && peers.amongRandom(GREETERS)) {
      repair.soon(event.member().id());
    }
  }

  private void onPeersChanged() {
    enrolment.onPeersChanged();
    quorums.onPeersChanged();
  }

  private void onHeard(NodeId from, Envelope envelope) {
    replica.closeWritersBefore(envelope.epochMin());
    author.onHeard(envelope);
    enrolment.onHeard(from, envelope.seen());
  }

  void onRequest(NodeId from, byte[] body, Consumer<Outcome> answer) {
    try {
      Envelope envelope = peers.open(from, body);
      VersionVector theirs = envelope.seen();
      if (theirs.floors().stream().anyMatch(floor -> replica.seen().floor(floor.lineage()) == 0)) {
        repair.soon(from);
      }
      boolean copying = replica.seen().floors().isEmpty() && !theirs.floors().isEmpty();
      if (copying && envelope.message() instanceof Message.Compare) {
        // Nearly every row would differ, and the asking replica would gain none.
        answer.accept(new Outcome.Rejected(ErrorCode.UNAVAILABLE, "it has no complete copy yet"));
      } else {
        peers.reply(serve(from, theirs, envelope.message()), answer);
      }
    } catch (MalformedFrame e) {
      peers.dropped(from, e);
      answer.accept(new Outcome.Rejected(ErrorCode.INVALID_ARGUMENT, e.reason()));
    }
  }

  private Message serve(NodeId from, VersionVector theirs, Message request) throws MalformedFrame {
    return switch (request) {
      case Message.Delta delta -> {
        if (deltas.onDelta(theirs, delta)) {
          repair.soon(from);
        }
        peers.compare(from, theirs);
        yield new Message.Rows(List.of());
      }
      case Message.Exchange exchange -> quorums.onExchange(theirs, exchange);
      case Message.Compare compare -> repair.onCompare(from, compare);
      case Message.Enrol enrol -> enrolment.onEnrol(from, enrol);
      case Message.Survey _ -> {
        storage.touch();
        yield new Message.Surveyed(host.wallMillis(), author.run());
      }
      case Message.Rows _, Message.Differences _, Message.Welcome _, Message.Surveyed _ ->
          throw new MalformedFrame("a reply came as a request");
    };
  }

  Status status() {
    List<Status.Peer> members = new ArrayList<>();
    roster
        .members()
        .forEach(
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
        quorums.replicas(),
        members,
        counters.snapshot());
  }
}
