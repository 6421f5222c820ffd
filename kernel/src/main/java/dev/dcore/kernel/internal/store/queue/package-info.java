/// Job queues, implemented as a state machine that every replicated store runs alongside its keys
/// and values. Start with [QueueMachine].
///
/// Invariant: this package never gives a job to a second worker before the first worker's
/// visibility timeout expires, and never lets a job overtake an earlier one with its key.
@NullMarked
package dev.dcore.kernel.internal.store.queue;

import org.jspecify.annotations.NullMarked;

// Design decisions of queues and durable topics
//
// Queues are a state machine. On keys and compare-and-set, workers would race for the same job, and
// would need a lease per job or trusted clocks. A worker waits at its own node: waiting at the
// leader would need calls that survive a failover.
//
// A worker acknowledges a job and takes the next in one command. It does not prefetch, because a
// job would then wait behind a slow one while other workers are idle.
//
// A node follows a take beyond its timeout, and gives its jobs back if it commits late. A command
// that cancels a take would need an id in every stored job, and new replicas.
//
// The ids of finished jobs pass through a ring before they are hashed, because the ring keeps them
// for long in a quiet store, where it needs no sweeps.
//
// A key's next job enters the order index in the command that removes its predecessor. A dead job
// is not removed, so a job that dies of a timeout holds back its key without any command.
//
// A job's last failure has a key of its own, so a take or an extension does not rewrite it.
//
// Topics are a state machine too, because checkpoints truncate the Raft log. A publisher's
// concurrent messages share an entry and a key, which saves time and memory. After a restore,
// message numbers skip ahead, since renumbering would make readers handle old messages again.
