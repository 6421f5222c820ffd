/// Gives the store's votes names. Raft knows its voters only by their ids, which a member loses
/// with its disk. Start with [NamedVoters].
///
/// People say who votes. An evening's stop, a scale-down and a replacement all begin with the same
/// events, so no rule that reacts to stops, crashes or time can tell them apart.
///
/// Invariant: this package never changes the names of the voters.
@NullMarked
package dev.dcore.kernel.internal.replica.voters;

import org.jspecify.annotations.NullMarked;
