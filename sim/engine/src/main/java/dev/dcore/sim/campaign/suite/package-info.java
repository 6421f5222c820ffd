/// Searches an existing test suite for concurrency bugs, for `-Ddcore.simulate`. Start with
/// [Suite], which decides how many seeds a test gets. An [Exploration] runs them, and the [Index]
/// collects the outcomes of all of a module's tests.
///
/// Invariant: this package never passes over a failure that depends on the schedule, unless the
/// team has [accepted][Accepted] it.
///
/// A test that fails at one line in its control run and in all seeds keeps its plain verdict,
/// because it may need the state that an earlier test leaves. The summary counts such tests.
@NullMarked
package dev.dcore.sim.campaign.suite;

import org.jspecify.annotations.NullMarked;
