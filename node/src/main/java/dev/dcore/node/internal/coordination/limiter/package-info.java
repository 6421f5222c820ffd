/// Rate limiters for members, clients and the admin API. Start with [PermitGate].
///
/// Invariant: this package never gives a caller a permit that the store granted before the call
/// began, unless it is a spare permit that has not expired.
@NullMarked
package dev.dcore.node.internal.coordination.limiter;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// Waiters reserve no future permits. A reservation would outlive a lowered rate, and a caller that
// gives up would waste it.
//
// Unused spare permits are not returned. That would cost a write, and they are few.
