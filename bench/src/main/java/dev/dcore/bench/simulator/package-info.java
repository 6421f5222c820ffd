/// Measures the simulator: its speed ([SimulatorSpeed], [JUnitSeeds]), and how soon it finds bugs
/// ([FailureRates], [Races]).
///
/// Invariant: this package never links to Lincheck, which is downloaded when the benchmark runs.
@NullMarked
package dev.dcore.bench.simulator;

import org.jspecify.annotations.NullMarked;
