package dev.dcore.sim.check;

import dev.dcore.kernel.annotations.Internal;
import java.time.Duration;

/// The progress of the model checker. If a state-space reduction turns out not to apply, the search
/// starts over and the counts are reset.
///
/// @param states the number of distinct cluster states found
/// @param transitions the number of steps taken between those states
/// @param waiting the number of states whose successors have not been explored
/// @param depth the number of steps up to which all runs have been checked. Starting a node does
///   not count as a step
/// @param nodeStates the number of distinct states of individual nodes
/// @param memoryBytes the approximate size of the search's tables
@Internal
public record SearchProgress(
    long states,
    long transitions,
    long waiting,
    int depth,
    long nodeStates,
    long memoryBytes,
    Duration elapsed) {}
