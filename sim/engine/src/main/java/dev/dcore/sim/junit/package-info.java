/// JUnit support for tests that run with many seeds. Start with [SimulatedTest].
///
/// Invariant: this package never lets the number of threads change what a test finds.
@NullMarked
package dev.dcore.sim.junit;

import org.jspecify.annotations.NullMarked;
