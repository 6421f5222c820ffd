/// The seam between a node and the machine that it runs on: see [Platform].
///
/// Invariant: this package never knows the simulator, which overrides it.
@NullMarked
package dev.dcore.io.platform;

import org.jspecify.annotations.NullMarked;
