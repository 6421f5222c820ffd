/// The records that coordinate restoring a replicated store from a backup. A restore first loads
/// the backup into each member's data directory ([StagedRestore]). At their next start, the members
/// agree on an [Era]: the log position, term and voters with which the restored store begins. Each
/// member applies those values to its copy of the backup. [EraClock] chooses the position.
///
/// Invariant: this package never chooses a position at or below any that the backup, or the data
/// that it replaces, has used.
@NullMarked
package dev.dcore.kernel.internal.replica.restore;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// - `dcore restore` only stages the backup, and the agents agree on the rest. One machine cannot
//   know the others' clocks or ids.
// - Replicated data, grants and revocations are merged, not replaced. Any surviving member would
//   bring its later updates back.
// - A takeover begins a new era, like a restore. Old voters that return would otherwise form their
//   majority again. A replica stops when it learns of a later era.
