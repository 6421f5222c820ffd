/// Decides which replicas vote in a store that was bootstrapped automatically. Start with [Rule],
/// the table that judges a [Roster] of the replicas. The [Autopilot] compiles that roster, and
/// `AutomaticVoters` in `kernel.node` carries out the decisions.
///
/// Invariant: this package never changes the voters; only Raft's log does.
@NullMarked
package dev.dcore.kernel.voters;

import org.jspecify.annotations.NullMarked;
