/// Names the store's voters. Raft knows its voters only by their ids, which a member loses with its
/// disk. Start with [NamedVoters].
///
/// The operator chooses the voters. A stop for the night, a scale-down and a replacement all begin
/// with the same events, so no rule that reacts to stops, crashes or time can tell them apart.
///
/// Invariant: this package never changes the names of the voters.
@NullMarked
package dev.dcore.kernel.internal.replica.voters;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - Unmarked voters that stop beside running learners keep their votes. A replacement and a stop
//   for the night have the same events. Keeping the votes loses no write in either.
