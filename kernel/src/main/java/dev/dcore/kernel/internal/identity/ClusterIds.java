package dev.dcore.kernel.internal.identity;

import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.internal.base.Mix;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Identifies the cluster that a node belongs to: the cluster's current random id, and its former
/// ids. When two clusters merge, one of their ids becomes a former id. Such a merge also happens if
/// the nodes of a new cluster first form two separate groups.
///
/// The members converge on one current id, in whatever order they exchange their lists (see
/// [#heard]). Two nodes belong to different clusters if neither lists the other's current id.
///
/// @param all the current id, followed by the mark of an [established][#isEstablished] cluster and
///   the former ids, newest first. The list never contains 0, and is empty while the node belongs
///   to no cluster
public record ClusterIds(List<Long> all) {
  /// Maximum number of ids. The list must fit in the disk sector that holds the node's identity, so
  /// the oldest ids are dropped.
  public static final int IDS_MAX = 56;

  /// The value for a node that belongs to no cluster yet.
  public static final ClusterIds NONE = new ClusterIds(List.of());

  /// Listed among the former ids of an established cluster. Real ids are odd. It is the lowest
  /// possible id, so a peer that keeps only the lowest ids passes it on too.
  private static final long ESTABLISHED = Long.MIN_VALUE;

  /// @throws IllegalArgumentException if there are too many ids, or one is 0
  public ClusterIds {
    all = List.copyOf(all);
    if (all.size() > IDS_MAX || all.contains(0L)) {
      throw new IllegalArgumentException(
          "a cluster can have at most " + IDS_MAX + " ids, none of them 0");
    }
  }

  /// Returns the ids of a new cluster. The cluster's id is a hash of the founding node's id, so it
  /// is random but stays the same if that node restarts.
  public static ClusterIds foundedBy(NodeId founder) {
    return new ClusterIds(List.of(Mix.combine(founder.high(), founder.low()) | 1));
  }

  /// Returns the current id, or 0 if the node belongs to no cluster.
  public long current() {
    return all.isEmpty() ? 0 : all.getFirst();
  }

  /// Returns whether this is the cluster's current id or a former one.
  public boolean knows(long id) {
    return all.contains(id);
  }

  /// Returns a copy in which `id` is the current id, for a node that switches to that cluster. The
  /// previous id becomes a former id.
  public ClusterIds follow(long id) {
    return with(id, all, List.of());
  }

  /// Returns a copy with `id` as a former id. The members of that cluster switch to this one when
  /// they [hear][#heard] of it.
  public ClusterIds absorb(long id) {
    return with(current(), List.of(id), all);
  }

  /// Returns whether the cluster has finished forming. A cluster that merges with an established
  /// one is established too.
  public boolean isEstablished() {
    return knows(ESTABLISHED);
  }

  /// Returns a copy that is marked as established. The node must belong to a cluster.
  public ClusterIds establish() {
    return absorb(ESTABLISHED);
  }

  /// Merges the ids that a peer has announced into these ids.
  ///
  /// @return the merged ids. They are unchanged if the peer belongs to another cluster, or has
  ///   announced nothing new
  public ClusterIds heard(ClusterIds announced) {
    boolean weKnowTheirs = knows(announced.current());
    boolean theyKnowOurs = announced.knows(current());
    if (!weKnowTheirs && !theyKnowOurs) {
      return this;
    }
    // A side that lists the other's current id as a former id is more up to date, so its id wins.
    // If each side lists the other's id, the smaller id wins.
    long next = weKnowTheirs ? current() : announced.current();
    return with(
        weKnowTheirs && theyKnowOurs ? Math.min(current(), announced.current()) : next,
        all,
        announced.all);
  }

  private static ClusterIds with(long current, List<Long> newer, List<Long> older) {
    Set<Long> merged = new LinkedHashSet<>(List.of(current));
    if (newer.contains(ESTABLISHED) || older.contains(ESTABLISHED)) {
      merged.add(ESTABLISHED);
    }
    merged.addAll(newer);
    merged.addAll(older);
    return new ClusterIds(merged.stream().limit(IDS_MAX).toList());
  }

  /// Encodes each id as eight bytes, big-endian.
  public byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(all.size() * Long.BYTES);
    all.forEach(bytes::putLong);
    return bytes.array();
  }

  /// @throws IllegalArgumentException if the bytes are not an output of [#encode]
  public static ClusterIds decode(byte[] bytes) {
    if (bytes.length % Long.BYTES != 0) {
      throw new IllegalArgumentException("cluster ids must have 8 bytes each");
    }
    List<Long> all = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(bytes); in.hasRemaining(); ) {
      all.add(in.getLong());
    }
    return new ClusterIds(all);
  }
}
