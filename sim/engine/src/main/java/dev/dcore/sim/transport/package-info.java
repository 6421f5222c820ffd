/// The simulated network. Start with [SimNetwork].
///
/// Invariant: this package never delivers a message within the call that sends it.
@NullMarked
package dev.dcore.sim.transport;

import org.jspecify.annotations.NullMarked;
