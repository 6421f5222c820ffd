/// The boundary between a node and the machine that it runs on, real or simulated. Start with
/// [Platform].
///
/// Invariant: this package never depends on the simulator. The simulator plugs in by subclassing
/// [Platform].
@NullMarked
package dev.dcore.io.internal.platform;

import org.jspecify.annotations.NullMarked;
