/// Searches an existing test suite for concurrency bugs, for `-Ddcore.simulate`. Start with
/// [Suite], which decides how many seeds a test gets. An [Exploration] runs them, and the [Index]
/// collects the outcomes of all of a module's tests.
///
/// Invariant: this package never fails a test that fails in every seed, or that the simulator
/// refuses.
@NullMarked
package dev.dcore.sim.campaign.suite;

import org.jspecify.annotations.NullMarked;
