/// Finds data races: two accesses to one variable, at least one a write, that *happens-before* (JLS
/// 17.4.5) does not order. Start with [Detector]. Each thread has a [ThreadClock], and each object
/// a [Shadow]. `loading.RaceProbes` inserts the calls that feed them, through `threads.RaceHooks`
/// and `threads.VariableHooks`.
///
/// Each approximation adds order or forgets an access, and so can only hide a race. The exception
/// is order inside the JVM's own machinery, which `loading.SharedProbes` leaves out. The code runs
/// inside the JDK's concurrent classes. It therefore takes no lock there, and uses no lambda, whose
/// linking would call those classes again.
///
/// Invariant: this package never switches threads, draws a random number or assigns an identity
/// hash to a program's object, so a seed has the same schedule with and without it.
@NullMarked
package dev.dcore.sim.threads.races;

import org.jspecify.annotations.NullMarked;
