/// Crash tests of a single-replica store on a faulty disk. Start with [StoreHistory], which states
/// what must hold after any crash. [StoreWorkload] is tested at every crash point, and
/// [StoreCrashScenario] makes long random runs.
///
/// Invariant: this package never parses the store's files; it only corrupts them.
@NullMarked
package dev.dcore.sim.persistence.store;

import org.jspecify.annotations.NullMarked;
