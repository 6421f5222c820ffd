/// Decides which replicas vote in a store that was bootstrapped automatically. Start with
/// [Autopilot], which judges a [Roster] of the replicas by their [Seniority]. `AutomaticVoters` in
/// `kernel.node` carries out its decisions.
///
/// Invariant: this package never changes the voters; only Raft's log does.
@NullMarked
package dev.dcore.kernel.voters;

import org.jspecify.annotations.NullMarked;
