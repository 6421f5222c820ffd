/// Composes the protocols of one node: membership, the components that build on it, and services.
/// The same code runs on real sockets and disks and in the simulator. Start with [NodeRuntime].
///
/// The two membership protocols, `Swim` and `Stable`, call each other synchronously: an output of
/// one is processed by the other before the next output is handled. Calls into services are queued
/// instead, so no service is reentered. All components see membership events and stream failures in
/// the same order.
///
/// Each voter or learner of a replicated store hosts a `GroupReplica`; a client-only node does not.
/// A node that is not part of a replicated store has a private store instead. That is a single-node
/// Raft group, which opens on first use.
///
/// Invariant: this package never knows whether it runs in production or in the simulator.
@NullMarked
package dev.dcore.kernel.internal.node;

import org.jspecify.annotations.NullMarked;
