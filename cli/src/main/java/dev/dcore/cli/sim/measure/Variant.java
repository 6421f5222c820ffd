package dev.dcore.cli.sim.measure;

import dev.dcore.sim.experiment.Measurement;
import java.util.Map;

/// One configuration to measure. `dcore sim measure` tries several values for each variable, and
/// creates a variant for each combination.
///
/// @param values each variable's value, by name
/// @param allowsStale whether stale reads are measured, instead of failing the run
record Variant(Map<String, String> values, Measurement.Setup setup, boolean allowsStale) {}
