/// Loads a separate copy of a program's classes each time a simulated process starts, so that
/// processes do not share static state. Start with [ClassPath]. [Preemptible] inserts the [Points]
/// at which threads can be preempted. [Resettable] lets a class be initialized again, so that the
/// [LoaderPool] can reuse it in later runs.
///
/// Invariant: this package never lets a process see a class of the test, unless the test shares
/// that class.
@NullMarked
package dev.dcore.sim.loading;

import org.jspecify.annotations.NullMarked;
