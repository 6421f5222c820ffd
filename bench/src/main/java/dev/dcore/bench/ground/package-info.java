/// Implements `dcore bench ground`, which measures basic costs: startup time, an idle agent's CPU
/// and memory use, and the speed of the simulator. Start with [Ground].
///
/// Invariant: this package never measures with flags, defaults or files that `./dcore` does not
/// ship.
@NullMarked
package dev.dcore.bench.ground;

import org.jspecify.annotations.NullMarked;
