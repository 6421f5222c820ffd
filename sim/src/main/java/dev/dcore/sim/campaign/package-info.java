/// What the command and JUnit share when they spread seeds over threads and machines: [Workers],
/// [Shard] and [Origin]; and when they report on them, such as [FirstFailures].
///
/// Invariant: this package never affects what happens in a run.
@NullMarked
package dev.dcore.sim.campaign;

import org.jspecify.annotations.NullMarked;
