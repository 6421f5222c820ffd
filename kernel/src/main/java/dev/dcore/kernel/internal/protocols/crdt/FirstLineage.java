package dev.dcore.kernel.internal.protocols.crdt;

import dev.dcore.kernel.cluster.Member;
import dev.dcore.kernel.crdt.VersionVector;
import dev.dcore.kernel.identity.NodeId;
import dev.dcore.kernel.service.Host;
import java.time.Duration;

/// Chooses the member that creates the cluster's first lineage ([Enrolment]) if several begin to
/// write at once. Each asks the *arbiter*, the live member with the lowest id, which permits only
/// the first.
///
/// Safety does not depend on this choice. A second lineage, as in a partition, only costs a
/// permanent entry in the version vector.
final class FirstLineage {
  /// How long a permission excludes others, in case its holder fails before it writes.
  private static final long PERMISSION_NANOS = Duration.ofSeconds(2).toNanos();

  private final Host host;
  private final NodeId self;
  private final Peers peers;
  private boolean exists;
  private long reservedUntilNanos = Long.MIN_VALUE;

  FirstLineage(Host host, NodeId self, Peers peers) {
    this.host = host;
    this.self = self;
    this.peers = peers;
  }

  void onPeerMessage(VersionVector peerVector) {
    exists |= peerVector.size() > 0;
  }

  /// Returns whether a peer has shown that some member has written.
  boolean exists() {
    return exists;
  }

  /// Returns the arbiter.
  NodeId arbiter() {
    return peers.live().stream()
        .filter(Member::alive)
        .map(Member::id)
        .reduce(self, (a, b) -> a.compareTo(b) <= 0 ? a : b);
  }

  /// Returns whether the member that asks may create the lineage, and if so excludes the others.
  boolean tryPermit() {
    if (exists || host.nowNanos() < reservedUntilNanos || !arbiter().equals(self)) {
      return false;
    }
    reservedUntilNanos = host.nowNanos() + PERMISSION_NANOS;
    return true;
  }
}
