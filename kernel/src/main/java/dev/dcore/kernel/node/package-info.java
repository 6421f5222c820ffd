/// Composes the parts of one node: membership, what stands on it, and services on their hosts. The
/// same assembly runs on real sockets and disks and in the simulator. Start with [NodeRuntime].
///
/// `Swim` and `Stable` step each other: an effect for the other becomes its input at once, before
/// the next effect of the first. What a service's step causes for a service waits in a queue until
/// that step is over. All parts learn of changes of members and of broken streams in one order.
///
/// A node of a replicated store has a `GroupReplica`, which votes or only follows. Any other node
/// has a group of its own, which opens on first use.
///
/// Invariant: this package never knows in which world it runs.
@NullMarked
package dev.dcore.kernel.node;

import org.jspecify.annotations.NullMarked;
