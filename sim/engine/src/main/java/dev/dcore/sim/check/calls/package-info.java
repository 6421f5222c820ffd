/// Records the calls of a simulated program, and checks that they are linearizable. Start with
/// [Recorder]. [Check] runs the search of `sim.history` on a [Model], and [Conflict] picks the
/// calls that explain a violation.
///
/// Invariant: this package never switches or orders threads, so it neither hides a data race nor
/// reports one.
@NullMarked
package dev.dcore.sim.check.calls;

import org.jspecify.annotations.NullMarked;
