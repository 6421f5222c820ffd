/// What a failed run tells of the events before: see [Story].
///
/// Invariant: this package never changes a run; it only observes.
@NullMarked
package dev.dcore.sim.story;

import org.jspecify.annotations.NullMarked;
