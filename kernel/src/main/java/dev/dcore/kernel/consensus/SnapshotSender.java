package dev.dcore.kernel.consensus;

import dev.dcore.kernel.base.Invariant;
import dev.dcore.kernel.identity.NodeId;
import java.util.ArrayList;
import java.util.List;

/// Transfer of a leader's state to followers that need entries which are no longer in the log
/// (section 5): it offers one state to all of them, and they ask for its parts in the order of its
/// keys, each at its own pace.
final class SnapshotSender {
  private static final Boundary NONE = new Boundary(0, 0, Configuration.NONE);

  private final Replica replica;
  private final List<NodeId> waiting = new ArrayList<>();
  private boolean taking;
  private Boundary taken = NONE;

  /// Entries up to here may no longer be on the disk.
  private long dropped;

  SnapshotSender(Replica replica) {
    this.replica = replica;
  }

  /// The index of the state that is offered.
  long taken() {
    return taken.equals(NONE) ? Long.MAX_VALUE : taken.index();
  }

  /// The entry after which that node goes on.
  long takenFor(Progress peer) {
    return peer.mode() == Progress.Mode.SNAPSHOT ? taken() : peer.match();
  }

  /// Followers that take an earlier state would not find the entries after it.
  void dropped(long through) {
    dropped = through;
  }

  void offer(Progress peer) {
    if (!waiting.contains(peer.peer)) {
      waiting.add(peer.peer);
    }
    if (!taken.equals(NONE) && taken.index() >= dropped) {
      send(peer.peer);
    } else if (!taking) {
      taking = true;
      replica.add(new RaftEffect.TakeSnapshot());
    }
  }

  void onTaken(long index) {
    if (!taking || !replica.leads()) {
      taking = false;
      replica.add(new RaftEffect.ReleaseSnapshot());
      return;
    }
    Invariant.check(
        index >= replica.log.boundary() && index <= replica.commit(),
        "a snapshot ends at a committed entry whose term is known");
    taking = false;
    taken = new Boundary(index, replica.log.term(index), replica.log.configuration(index));
    waiting.forEach(this::send);
  }

  /// Offers the state again to followers that do not have it yet, and forgets it when none needs
  /// it.
  ///
  /// @param peers those that need one and are there to take it: for one that is away for long,
  ///   nothing is kept
  void tick(List<Progress> peers) {
    waiting.clear();
    peers.forEach(this::offer);
    if (waiting.isEmpty() && !taken.equals(NONE)) {
      end();
    }
  }

  void onAskChunk(NodeId from, RaftMessage.AskChunk message) {
    if (message.index() == taken.index()) {
      replica.add(new RaftEffect.ReadChunk(from, message));
    }
  }

  void end() {
    waiting.clear();
    if (!taken.equals(NONE)) {
      taken = NONE;
      replica.add(new RaftEffect.ReleaseSnapshot());
    }
  }

  private void send(NodeId peer) {
    replica.send(
        peer,
        new RaftMessage.Offer(replica.term(), taken.index(), taken.term(), taken.configuration()));
  }
}
