package dev.dcore.sim.check.model;

import dev.dcore.sim.check.Step;
import org.jspecify.annotations.Nullable;

/// A transition in the model checker's graph of cluster states.
///
/// @param message the id of the message that is delivered or lost, or -1 if the step involves no
///   message
/// @param cause the node's state and input before the step, or null if the step runs none of the
///   node's code
/// @param move the result of running the node's code, or null if none runs
/// @param next the resulting cluster state, encoded as described in [Layout]
/// @param commutes whether the step affects only its own node and the network, so that it can be
///   reordered with the steps of other nodes
/// @param failure the violation that occurred during the step, or null. If there is one, `next` is
///   meaningless
record Edge(
    Step.Kind kind,
    int node,
    int message,
    Move.@Nullable Cause cause,
    @Nullable Move move,
    int[] next,
    boolean commutes,
    @Nullable Failure failure) {}
