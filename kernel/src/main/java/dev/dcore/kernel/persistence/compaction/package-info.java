/// Compaction strategies for a keyed log (an LSM tree). A strategy chooses which segment files to
/// merge, based only on their statistics. Start with [CompactionPlanner]. `KeyFold` decides which
/// versions survive a merge, and `kernel.persistence.keyed` executes the plans.
///
/// Invariant: this package never plans a merge that could let an older version of a key hide a
/// newer one.
@NullMarked
package dev.dcore.kernel.persistence.compaction;

import org.jspecify.annotations.NullMarked;
