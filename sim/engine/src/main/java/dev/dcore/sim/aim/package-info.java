/// Aims faults at a program's requests, commits, file operations and calls on dcore. The window of
/// a bug often lasts a millisecond, so a fault at a random time would miss it.
///
/// Start with [AimedFaults], which knows what can go wrong at each [Place]. [Selection] decides
/// which visits are struck, and [Injector] strikes them. [RandomFaultFilter] keeps the random
/// faults out of the way. [Tuning] has all their numbers.
///
/// Invariant: this package never keeps state between runs, so a seed alone repeats its run.
@NullMarked
package dev.dcore.sim.aim;

import org.jspecify.annotations.NullMarked;
