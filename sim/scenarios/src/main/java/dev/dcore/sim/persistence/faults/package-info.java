/// Contains [RandomFaults], the fault injector that is shared by the crash tests of the log and the
/// store.
///
/// Invariant: this package never checks whether a recovery is correct. It only injects faults.
@NullMarked
package dev.dcore.sim.persistence.faults;

import org.jspecify.annotations.NullMarked;
