package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Bytes;
import dev.dcore.kernel.internal.base.Mix;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.Message.Envelope;
import dev.dcore.kernel.service.Host;
import dev.dcore.kernel.service.Outcome;
import java.util.Arrays;
import java.util.function.Consumer;

/// Starts the periodic anti-entropy. In each period, this replica sends one peer a hash of its
/// rows, version vector, minimum epoch and [VoterSets], in a datagram. If the peer has the same
/// hash, both know what a round of [Repair] would have told them, so an idle cluster needs no
/// connections. After any other answer, or none, this replica runs that round.
///
/// ```text
///   request   digest (8)      big endian
///   reply     empty if the digests are equal, and otherwise a rejection
/// ```
final class Digests {
  /// The estimated heap of a reply that waits for the disk.
  private static final int REPLY_BYTES = 256;

  static final Outcome DIFFERENT = new Outcome.Rejected("the replicas differ");

  private final Host host;
  private final Storage storage;
  private final Replica replica;
  private final Peers peers;
  private final Repair repair;
  private boolean comparing;

  Digests(Host host, Storage storage, Replica replica, Peers peers, Repair repair) {
    this.host = host;
    this.storage = storage;
    this.replica = replica;
    this.peers = peers;
    this.repair = repair;
  }

  void onPeriod() {
    if (!comparing && !repair.isRunning()) {
      peers.nextInTurn().ifPresent(this::compareWith);
    }
  }

  private void compareWith(NodeId peer) {
    comparing = true;
    byte[] digest = digest();
    Envelope state = peers.ownState();
    storage.whenSaved(
        () -> {
          peers.count(digest);
          host.call(
              peer,
              DatagramMessage.DIGEST,
              digest,
              DatagramMessage.TIMEOUT_NANOS,
              outcome -> onOutcome(peer, state, outcome));
        });
  }

  /// @param state this replica's state when it computed the digest. It may have advanced since
  private void onOutcome(NodeId peer, Envelope state, Outcome outcome) {
    comparing = false;
    if (storage.isStopped()) {
      return;
    }
    if (outcome instanceof Outcome.Ok) {
      peers.recordState(peer, state);
      repair.onPulled(peer, state.seen());
    } else if (!repair.isRunning()) {
      repair.schedulePull(peer);
    }
  }

  void onRequest(NodeId from, byte[] theirs, Consumer<Outcome> answer) {
    if (Arrays.equals(theirs, digest())) {
      peers.recordState(from, peers.ownState());
      repair.onSameRows(from);
      storage.whenSaved(REPLY_BYTES, () -> answer.accept(new Outcome.Ok(new byte[0])));
    } else {
      answer.accept(DIFFERENT);
    }
  }

  private byte[] digest() {
    long rows = replica.tree().summary(Range.ALL).digest();
    long vector = Keyframes.digest(replica.seen());
    long digest = Mix.combine(Mix.combine(rows, vector), replica.epochMin());
    for (VoterSet set : peers.ownState().voters()) {
      digest = Mix.combine(digest, set.digest());
    }
    return Bytes.ofLong(digest);
  }
}
