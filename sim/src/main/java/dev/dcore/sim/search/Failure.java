package dev.dcore.sim.search;

import org.jspecify.annotations.Nullable;

/// A violation of a property.
record Failure(String why, @Nullable Throwable thrown) {}
