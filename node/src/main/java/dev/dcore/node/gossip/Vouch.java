package dev.dcore.node.gossip;

import dev.dcore.kernel.transport.RecordCodec;
import java.util.List;

/// A member's answer to whether it keeps its leased rows up to date. Field numbers are append-only.
///
/// ```text
/// 1 given | 2 run | 3 digest | 4 dormant
/// ```
///
/// @param given false if the member cannot write
/// @param run a random number for each start of the member; 0 in release 0.4
/// @param digest of those rows, as the member has them
/// @param dormant the [leases][OwnLeases#dormant] that it does not vouch for
record Vouch(boolean given, long run, long digest, List<Dormant> dormant) {
  record Dormant(long lease) {}

  static final RecordCodec<Vouch> CODEC = RecordCodec.plain("vouch", Vouch.class);

  static final Vouch REFUSED = new Vouch(false, 0, 0, List.of());

  /// Release 0.4 does not know the question, and is believed as long as it says so.
  static final Vouch IMPLIED = new Vouch(true, 0, 0, List.of());
}
