/// The client-side protocols for locks, elections and shared state on any linearizable key-value
/// store. They follow ZooKeeper's recipes and etcd's `concurrency` package:
///
/// - the session, a lease that is kept alive: [Session]
/// - the lock and leader election recipes, in which a contender watches its predecessor: [Claim]
/// - a list-and-watch reconciliation loop: [Controller], which runs a [Duty]
/// - a watch that survives broken streams: [WatchResume]
///
/// Start with [Claim]. `Guarantees` declares what a store promises.
///
/// Invariant: this package never depends on which store it talks to.
@NullMarked
package dev.dcore.kernel.internal.recipes.locks;

import org.jspecify.annotations.NullMarked;

// Design decisions: handing a lock over
//
// Each contender (`Claim`) creates a key, and waits until no older key is left. A successor that
// shares the holder's session need not wait for the deletion, because nothing else was ahead of it.
//
// Waking a thread costs more than a step of a contender. So the caller runs the step if no other is
// running, and writes the request if the connection is idle.
//
// Rejected alternatives:
//
// - A semaphore's callers pass an exclusive lock first. Permits would be granted one at a time.
// - They skip that lock while a permit is free. Newcomers would starve the waiters.
// - Threads pass one key between them. They would share a fencing token, and other programs could
//   starve.
// - A lock command in the state machine. It would not work on etcd and ZooKeeper.
// - The leader holds the waiter's call. It would save no round trip over the watch.
// - `unlock` returns before the deletion is committed. A `tryLock` elsewhere could fail after the
//   release.
