package dev.dcore.sim.guided;

import dev.dcore.sim.runtime.Forks;

/// Identifies a run of a [GuidedSearch]: its seed, and the times at which its random generators are
/// reseeded (its forks).
public record Variant(long seed, Forks forks) {}
