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

// Design decisions
//
// - The checker runs the user's `Service` on a model of its host. A separate specification can
//   differ from the code, and whole nodes have far too many states.
// - A node's state is its object graph, stored whole. A protocol cannot get `equals` or `clone`
//   wrong, and no hash collision hides a state.
// - It returns to a state by writing saved fields back into the same objects. Copies break
//   identity, replay grows with the depth, and lambdas are not serializable.
// - Each step of a node runs once, and is cached. A cluster has far more states than its nodes
//   have.
// - Each new step is tested against the reductions, and the search restarts without one that fails.
//   A declared symmetry, as in TLC, hides violations when it is wrong. SPIN's ample sets need steps
//   that no property observes, but a Java invariant may read any field.
// - Timers fire in any order by default. In deadline order, a 10-second timeout lies 200 steps
//   behind a 50-millisecond heartbeat.
