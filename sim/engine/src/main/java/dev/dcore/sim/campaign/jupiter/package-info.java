/// Runs the tests that have [dev.dcore.sim.junit.SimulatedTest]. Start with [SimulatorEngine],
/// which takes them over from JUnit Jupiter. For each seed, a [TestProgram] then runs Jupiter
/// itself inside the simulation, so lifecycle methods and extensions work as usual. [SuiteEngine]
/// does the same for `-Ddcore.simulate`, after a plain run of each test.
///
/// Invariant: this package never runs an annotated test's fixtures or extensions outside a
/// simulation.
@NullMarked
package dev.dcore.sim.campaign.jupiter;

import org.jspecify.annotations.NullMarked;
