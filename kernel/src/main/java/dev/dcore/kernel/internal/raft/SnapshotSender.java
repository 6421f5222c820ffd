package dev.dcore.kernel.internal.raft;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Invariant;
import java.util.ArrayList;
import java.util.List;

/// The leader's side of InstallSnapshot (section 5 of Ongaro's dissertation). It pins one snapshot
/// and offers it to every follower whose next entry has been compacted. Each follower pulls the
/// chunks at its own pace.
///
/// Invariant: a snapshot ends at a committed entry, and is offered only while the log after it is
/// still available. It is released when no active follower needs it.
final class SnapshotSender {
  private static final Boundary NONE = new Boundary(0, 0, Configuration.NONE);

  private final RaftState replica;

  /// The followers that need a snapshot.
  private final List<NodeId> waiting = new ArrayList<>();

  /// Whether a snapshot has been requested but not yet taken.
  private boolean snapshotRequested;

  /// The last entry of the pinned snapshot, or [#NONE].
  private Boundary pinned = NONE;

  /// The log on disk may be compacted up to this index, so an older snapshot is useless.
  private long compactedThrough;

  SnapshotSender(RaftState replica) {
    this.replica = replica;
  }

  /// The last index of the pinned snapshot, or `Long.MAX_VALUE` if there is none.
  long pinnedIndex() {
    return pinned.equals(NONE) ? Long.MAX_VALUE : pinned.index();
  }

  /// Returns the index after which the peer needs log entries: the snapshot's last index if it is
  /// receiving a snapshot, otherwise its match index.
  long resumeIndex(Progress peer) {
    return peer.mode() == Progress.Mode.SNAPSHOT ? pinnedIndex() : peer.match();
  }

  void onCompacted(long through) {
    compactedThrough = through;
  }

  void offer(Progress peer) {
    replica.checkLeads();
    Invariant.check(peer.mode() == Progress.Mode.SNAPSHOT, "the peer needs no snapshot");
    if (!waiting.contains(peer.id)) {
      waiting.add(peer.id);
    }
    if (!pinned.equals(NONE) && pinned.index() >= compactedThrough) {
      send(peer.id);
    } else if (!snapshotRequested) {
      snapshotRequested = true;
      replica.emit(new RaftEffect.TakeSnapshot());
    }
  }

  /// Called when the requested snapshot has been taken. `index` is the last log entry that it
  /// includes.
  void onTaken(long index) {
    if (!snapshotRequested || !replica.leads()) {
      snapshotRequested = false;
      replica.emit(new RaftEffect.ReleaseSnapshot());
      return;
    }
    Invariant.check(
        index >= replica.log.boundary() && index <= replica.commit(),
        "a snapshot must end at a committed entry whose term is known");
    snapshotRequested = false;
    pinned = new Boundary(index, replica.log.term(index), replica.log.configuration(index));
    waiting.forEach(this::send);
  }

  /// Repeats the offers, and releases the snapshot if no follower needs it.
  ///
  /// @param peers the active followers that need a snapshot
  void tick(List<Progress> peers) {
    waiting.clear();
    peers.forEach(this::offer);
    if (waiting.isEmpty() && !pinned.equals(NONE)) {
      release();
    }
  }

  void onAskChunk(NodeId from, RaftMessage.AskChunk message) {
    if (message.index() == pinned.index()) {
      replica.emit(new RaftEffect.ReadChunk(from, message));
    }
  }

  void release() {
    waiting.clear();
    if (!pinned.equals(NONE)) {
      pinned = NONE;
      replica.emit(new RaftEffect.ReleaseSnapshot());
    }
  }

  private void send(NodeId peer) {
    replica.send(
        peer,
        new RaftMessage.Offer(
            replica.term(), pinned.index(), pinned.term(), pinned.configuration()));
  }
}
