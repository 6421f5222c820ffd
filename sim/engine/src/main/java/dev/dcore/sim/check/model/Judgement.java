package dev.dcore.sim.check.model;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// The result of evaluating a protocol's properties on one combination of node states.
///
/// @param globals the id of the shared state ([Globals]) after the evaluation
/// @param failure the violated invariant, if any
/// @param reached the indexes of the `sometimes` properties that hold here. Such a property should
///   hold in at least one reachable state. The set is never modified
record Judgement(int globals, @Nullable Failure failure, BitSet reached) {}
