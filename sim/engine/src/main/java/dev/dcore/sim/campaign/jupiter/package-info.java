/// Runs the tests that have [dev.dcore.sim.junit.SimulatedTest]. Start with [SimulatorEngine],
/// which takes them over from JUnit Jupiter. For each seed, a [TestProgram] then runs Jupiter
/// itself inside the simulation, so lifecycle methods and extensions work as usual. [SuiteEngine]
/// does the same for `-Ddcore.simulate`, after a plain run of each test. It takes the tests of any
/// engine, and knows none of them: a run loads its own copy of the engine, and selects the test by
/// its unique ID.
///
/// Invariant: this package never runs an annotated test's fixtures or extensions outside a
/// simulation.
@NullMarked
package dev.dcore.sim.campaign.jupiter;

import org.jspecify.annotations.NullMarked;
