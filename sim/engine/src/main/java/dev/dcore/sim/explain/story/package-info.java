/// The timeline of events that a failed run prints. Start with [Story].
///
/// Invariant: this package never changes a run; it only observes.
@NullMarked
package dev.dcore.sim.explain.story;

import org.jspecify.annotations.NullMarked;
