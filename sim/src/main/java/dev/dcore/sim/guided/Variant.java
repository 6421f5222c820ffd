package dev.dcore.sim.guided;

import dev.dcore.sim.runtime.Forks;

/// All that determines the draws of one run.
public record Variant(long seed, Forks forks) {}
