/// What the runs of a program have tested, so that a pass can be judged. Start with [Evidence].
///
/// Invariant: this package never changes a run; it only counts.
@NullMarked
package dev.dcore.sim.monitoring.evidence;

import org.jspecify.annotations.NullMarked;
