/// The explicit-state model checker. [Search] explores the states that [Rules] generates, breadth
/// first. A cluster state is a short array of ids that refer to node states. [Nodes] computes each
/// node state once, by running the user's code on a [ModelHost].
///
/// Invariant: this package never skips states on the basis of an unverified assumption, such as
/// that two nodes are symmetric. It also never treats two states as equal merely because their
/// hashes match.
@NullMarked
package dev.dcore.sim.check.model;

import org.jspecify.annotations.NullMarked;
