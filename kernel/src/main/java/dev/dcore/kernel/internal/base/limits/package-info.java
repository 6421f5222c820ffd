/// Limits on memory, load and retries. [MemoryBudget] divides the memory of a process. [Admission]
/// decides which calls of a queue would be answered too late, and [CongestionWindow] keeps that
/// queue on the caller's side. [BackoffPolicy] and [CircuitBreaker] decide when to retry.
///
/// Invariant: this package never reads a clock or measures memory, so nodes with the same budget
/// have the same limits. It never refuses a call because of a queue's length alone.
package dev.dcore.kernel.internal.base.limits;

// Design decisions
//
// Calls are shed where they are queued, by their predicted wait. CoDel or a fixed limit would
// refuse a bulk import that finishes in time, and LIFO would reorder writes. A congestion window
// keeps the queue in the caller's node, where renewals can pass it. Handshakes have no order, so
// they use adaptive LIFO.
//
// A failover must need few handshakes. A quarter of a core completes about 15 a second. Busy voters
// therefore stay connected to each other, and members to a second replica.
