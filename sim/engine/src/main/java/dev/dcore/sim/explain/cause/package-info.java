/// Picks from the spans of a failed run the few that explain it. Start with [Cause].
///
/// Invariant: this package never decides a verdict. It may show the wrong events, but only events
/// that happened.
@NullMarked
package dev.dcore.sim.explain.cause;

import org.jspecify.annotations.NullMarked;
