/// The settings of the failure detector: [SwimConfig].
///
/// Invariant: this package never has state.
@NullMarked
package dev.dcore.kernel.cluster.swim;

import org.jspecify.annotations.NullMarked;
