package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Range;
import dev.dcore.kernel.internal.protocols.crdt.DigestTree.Summary;
import dev.dcore.kernel.internal.protocols.crdt.Message.Compare;
import dev.dcore.kernel.internal.protocols.crdt.Message.Difference;
import dev.dcore.kernel.internal.protocols.crdt.Message.Differences;
import dev.dcore.kernel.internal.protocols.crdt.Message.Probe;
import dev.dcore.kernel.internal.wire.encoding.MalformedFrame;
import dev.dcore.kernel.service.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Anti-entropy between leaderless replicas. In each round, this replica pulls data from one peer.
/// It compares their Merkle trees ([DigestTree]), descends into the ranges that differ, and merges
/// the peer's rows in those ranges. A round takes one round trip if nothing differs. Otherwise its
/// cost is O(d log n) for d differences among n rows. The peer keeps no state for the round.
///
/// When a round is complete, every row includes all updates that the peer had seen at the start, so
/// the local version vector advances to the peer's. An interrupted round keeps the merged rows, but
/// does not advance the vector.
final class Repair {
  /// A range is subdivided instead of being sent whole if either replica has more rows in it than
  /// this. This bounds the work of one step.
  private static final int RANGE_ROWS_MAX = 512;

  /// Limits the work that one reply causes for the requester. For each range that is sent whole,
  /// the requester must examine all its own rows in that range. The reply ends once those rows add
  /// up to this number.
  private static final int EXAMINED_ROWS_MAX = 4_096;

  /// Number of concurrent requests once a reply has reached the size limit, which indicates a bulk
  /// copy. Each request waits for a disk sync, so without concurrency only one reply would be
  /// copied per sync.
  private static final int BULK_REQUESTS = 8;

  private static final long[] NO_CHILDREN = {};

  private final Host host;
  private final Replica replica;
  private final Peers peers;
  private final Deltas deltas;
  private final Folding folding;
  private final Counters counters;
  private boolean running;
  private @Nullable NodeId next;

  Repair(
      Host host, Replica replica, Peers peers, Deltas deltas, Folding folding, Counters counters) {
    this.host = host;
    this.replica = replica;
    this.peers = peers;
    this.deltas = deltas;
    this.folding = folding;
    this.counters = counters;
  }

  // -------------------------------------------------------------------------------------- pulling

  boolean isRunning() {
    return running;
  }

  /// Pulls from the peer now, or after the current round.
  void schedulePull(NodeId peer) {
    next = peer;
    resume();
  }

  /// Starts the requested round, provided that no round is running and the peer is known to be
  /// live.
  void resume() {
    NodeId peer = next;
    if (!running && peer != null && peers.isLive(peer)) {
      next = null;
      running = true;
      pull(
          peer,
          _ -> {
            running = false;
            resume();
          });
    }
  }

  /// Starts a round with the peer.
  ///
  /// @param done a callback that receives true if the round completed, and false if it was aborted
  void pull(NodeId peer, Consumer<Boolean> done) {
    new Round(peer, done).ask(List.of(probe(Range.ALL)));
  }

  /// Records a completed round: this replica has all that the peer had when its vector was
  /// `theirs`.
  void onPulled(NodeId peer, VersionVector theirs) {
    folding.onPulled(peer, theirs);
    counters.rounds++;
    peers.recordInSync(peer);
  }

  private Probe probe(Range range) {
    return new Probe(range, replica.tree().summary(range));
  }

  private final class Round {
    private final NodeId peer;
    private final Consumer<Boolean> done;

    /// The ranges still to compare. Depth-first order keeps this stack small, however much differs.
    private final Deque<Range> differing = new ArrayDeque<>();

    private @Nullable VersionVector peerVectorAtStart;
    private int inFlight;
    private int inFlightMax = 1;
    private long changed;
    private boolean ended;

    Round(NodeId peer, Consumer<Boolean> done) {
      this.peer = peer;
      this.done = done;
    }

    void ask(List<Probe> probes) {
      inFlight++;
      peers.call(
          peer,
          new Compare(probes),
          Differences.class,
          (theirs, reply) -> onDifferences(probes, theirs, reply),
          () -> end(false));
    }

    private void onDifferences(List<Probe> probes, VersionVector theirs, Differences reply)
        throws MalformedFrame {
      inFlight--;
      VersionVector start = peerVectorAtStart == null ? theirs : peerVectorAtStart;
      peerVectorAtStart = start;
      // Abort if the peer's version vector has shrunk since the round began: its state was rolled
      // back, and the round's result would be wrong.
      if (ended || !theirs.covers(start)) {
        end(false);
        return;
      }
      require(reply.compared() >= 1 && reply.compared() <= probes.size());
      probes.subList(reply.compared(), probes.size()).reversed().forEach(this::postpone);
      List<Row> rows = new ArrayList<>();
      for (Difference difference : reply.differences()) {
        require(difference.probe() >= 0 && difference.probe() < reply.compared());
        onDifference(probes.get(difference.probe()).range(), difference, rows);
      }
      if (rows.stream().mapToInt(Row::bytes).sum() >= Message.ROWS_BYTES) {
        inFlightMax = BULK_REQUESTS;
      }
      // The peer prepares its next reply while this one is merged and saved.
      askNext();
      int merged = replica.merge(theirs, rows, false);
      changed += merged;
      counters.repairedRows += merged;
      if (inFlight == 0) {
        replica.advance(start);
        deltas.onRepaired();
        onPulled(peer, start);
        peers.compare(peer, theirs);
        end(true);
      }
    }

    private void postpone(Probe probe) {
      differing.push(probe.range());
    }

    private void onDifference(Range range, Difference difference, List<Row> rows)
        throws MalformedFrame {
      long[] children = difference.children();
      if (children.length > 0) {
        require(range.divisible());
        for (int digit = children.length - 1; digit >= 0; digit--) {
          if (children[digit] != replica.tree().summary(range.child(digit)).digest()) {
            differing.push(range.child(digit));
          }
        }
        return;
      }
      // For each local row that the peer did not send, merge an empty row. The merge uses the
      // peer's version vector to tell whether the peer has deleted the row or has never seen it.
      Set<Key> unlisted = new LinkedHashSet<>(replica.tree().keys(range));
      for (Row row : difference.rows()) {
        unlisted.remove(row.key());
        rows.add(row);
      }
      unlisted.forEach(key -> rows.add(Row.absent(key)));
    }

    private void askNext() {
      while (!differing.isEmpty() && inFlight < inFlightMax) {
        int probesPerRequest = Math.ceilDiv(differing.size(), inFlightMax - inFlight);
        List<Probe> probes = new ArrayList<>();
        while (probes.size() < Math.min(probesPerRequest, Message.ITEMS_MAX)) {
          probes.add(probe(differing.pop()));
        }
        ask(probes);
      }
    }

    private void end(boolean completed) {
      if (ended) {
        return;
      }
      ended = true;
      if (changed > 0) {
        host.trace(new LeaderlessTrace.ReplicaRepaired(peers.name(peer), changed));
      }
      done.accept(completed);
    }

    private static void require(boolean condition) throws MalformedFrame {
      if (!condition) {
        throw new MalformedFrame("the differences do not match the ranges that were asked for");
      }
    }
  }

  // -------------------------------------------------------------------------------------- serving

  Differences onCompare(NodeId from, Compare request) {
    List<Difference> differences = new ArrayList<>();
    int compared = 0;
    int bytes = 0;
    int examined = 0;
    for (Probe probe : request.probes()) {
      if (bytes >= Message.ROWS_BYTES || examined >= EXAMINED_ROWS_MAX) {
        break;
      }
      Summary ours = replica.tree().summary(probe.range());
      if (ours.digest() != probe.summary().digest()) {
        List<Row> rows = new ArrayList<>();
        boolean sendsRows = shouldSendRows(probe, ours) && collectRows(probe.range(), rows);
        bytes += rows.stream().mapToInt(Row::bytes).sum();
        examined += sendsRows ? probe.summary().rows() : 0;
        differences.add(
            sendsRows
                ? new Difference(compared, NO_CHILDREN, rows)
                : new Difference(compared, children(probe.range()), List.of()));
      } else if (probe.range().equals(Range.ALL)) {
        onSameRows(from);
      }
      compared++;
    }
    return new Differences(compared, differences);
  }

  /// Records that the peer has saved the rows that this replica has now.
  void onSameRows(NodeId peer) {
    peers.recordInSync(peer);
    counters.updatesAtLastSync = counters.updates;
  }

  /// Returns whether to send all rows of a range instead of subdividing it. That is the case if all
  /// rows would have to be sent anyway, or if the range cannot be divided.
  private static boolean shouldSendRows(Probe probe, Summary ours) {
    int theirs = probe.summary().rows();
    boolean small = Math.max(ours.rows(), theirs) <= RANGE_ROWS_MAX;
    return (small && (ours.rows() <= 1 || theirs == 0)) || !probe.range().divisible();
  }

  /// Adds the local rows in the range to `rows`.
  ///
  /// @return false if the rows are too large for one message
  private boolean collectRows(Range range, List<Row> rows) {
    // Sorted keys make the lookups in both sides' storage faster.
    List<Key> keys = replica.tree().keys(range);
    keys.sort((a, b) -> Arrays.compareUnsigned(a.bytes(), b.bytes()));
    int bytes = 0;
    for (Key key : keys) {
      if (bytes >= Message.ROWS_BYTES && range.divisible()) {
        return false;
      }
      rows.add(replica.get(key));
      bytes += rows.getLast().bytes();
    }
    return true;
  }

  private long[] children(Range range) {
    long[] digests = new long[DigestTree.FANOUT];
    for (int digit = 0; digit < digests.length; digit++) {
      digests[digit] = replica.tree().summary(range.child(digit)).digest();
    }
    return digests;
  }
}
