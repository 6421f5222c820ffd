/// The simulated disk, with torn writes, failed syncs and silent corruption. Start with [SimDisk].
///
/// Invariant: this package never guarantees that an unsynced write survives a power loss.
@NullMarked
package dev.dcore.sim.persistence;

import org.jspecify.annotations.NullMarked;
