/// Locks, elections, barriers, counters and registries on any linearizable key-value store. Each
/// store implements [KvStore], and [LinearizableStore] builds the primitives on it; start there.
///
/// A lock request passes through [ThreadLock] (reentrancy), [StoreLock] (timeouts), [LocalQueues]
/// (admission within the process) and [SessionLoop], whose [ProtocolRunner] executes the lock
/// recipe of [dev.dcore.kernel.internal.recipes.locks.Claim]. [Names] and [LockQueue] have the
/// layout of the keys.
///
/// Invariant: this package never depends on which store it talks to.
@NullMarked
package dev.dcore.io.coordinators;

import org.jspecify.annotations.NullMarked;
