package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.Message.Copied;
import dev.dcore.kernel.internal.protocols.crdt.Message.Copy;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Copies the full state of a peer replica, so that the local replica can take the peer's place in
/// a quorum. Used by [HandOver] and [CatchUp].
///
/// Anti-entropy ([Repair]) alone is not enough, because it compares only the values in each *row*
/// (the state of one key). A row can also have its own *context*, which records updates that the
/// replica's version vector does not cover yet ([Residuals]). That context may be the only record
/// of a deletion that the peer has acknowledged. So the transfer first fetches the rows that have
/// their own context, and then runs anti-entropy.
record Transfer(Replica replica, Peers peers, Repair repair, Fence fence) {
  /// Starts copying the state of `peer`.
  ///
  /// @param rowsToSend rows to send with the first request. The peer saves them before it answers.
  /// @param done called when the copy is complete. Its argument says whether the peer was
  ///   [away][Fence#isAway] (excluded from quorums) when it saved those rows.
  void copy(NodeId peer, List<Row> rowsToSend, Consumer<Boolean> done, Runnable onFailure) {
    peers.call(
        peer,
        new Copy(rowsToSend, new byte[0]),
        Copied.class,
        (peerVector, page) ->
            onPage(peer, peerVector, page, () -> done.accept(page.away()), onFailure),
        onFailure);
  }

  private void onPage(
      NodeId peer, VersionVector peerVector, Copied page, Runnable done, Runnable onFailure)
      throws MalformedFrame {
    var _ = replica.merge(peerVector, page.rows(), true);
    if (page.more()) {
      peers.call(
          peer,
          new Copy(List.of(), page.rows().getLast().key().bytes()),
          Copied.class,
          (seen, next) -> onPage(peer, seen, next, done, onFailure),
          onFailure);
    } else {
      repair.pull(peer, completed -> (completed ? done : onFailure).run());
    }
  }

  /// Serves a peer's request. Merges the rows that it sent, and returns the next page of rows whose
  /// context is ahead of its version vector.
  Copied onCopy(VersionVector peerVector, Copy request) throws MalformedFrame {
    var _ = replica.merge(peerVector, request.rows(), true);
    List<Key> keys = replica.residuals().rowsAheadOf(peerVector, request.after());
    List<Row> rows = new ArrayList<>();
    int bytes = 0;
    while (rows.size() < keys.size() && bytes < Message.ROWS_BYTES) {
      rows.add(replica.get(keys.get(rows.size())));
      bytes += rows.getLast().bytes();
    }
    return new Copied(rows, rows.size() < keys.size(), fence.isAway());
  }
}
