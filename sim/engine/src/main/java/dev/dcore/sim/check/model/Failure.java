package dev.dcore.sim.check.model;

import org.jspecify.annotations.Nullable;

/// A property violation that the model checker found, with the exception that caused it, if any.
record Failure(String why, @Nullable Throwable thrown) {}
