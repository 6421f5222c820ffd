package dev.dcore.node.internal.store.gossip;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// A message in which a member confirms that it still maintains the leases it granted in the
/// [GossipStore]. On other members, the rows attached to those leases stay visible only as long as
/// confirmations keep arriving. Fields may be added, but never renumbered.
///
/// ```text
/// 1 given | 2 run | 3 digest | 4 dormant
/// ```
///
/// @param given whether the member confirms its leases. It refuses if it is unable to write
/// @param run a random id that changes each time the member starts
/// @param digest a checksum of the member's own copy of its leased rows
/// @param dormant the [leases][OwnLeases#dormant] that this confirmation does not cover, because
///   they expired while the member was down
record Vouch(boolean given, long run, long digest, List<Dormant> dormant) {
  record Dormant(long lease) {}

  static final RecordCodec<Vouch> CODEC = RecordCodec.plain("vouch", Vouch.class);

  static final Vouch REFUSED = new Vouch(false, 0, 0, List.of());
}
