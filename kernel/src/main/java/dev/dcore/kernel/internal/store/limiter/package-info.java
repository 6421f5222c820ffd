/// Rate limiters, implemented as a state machine that every store runs alongside its keys and
/// values. Start with [Bucket], which has the arithmetic, and then read [LimiterMachine].
///
/// Invariant: this package never lets a bucket's permits, together with the spare permits that
/// programs may still use, exceed the burst.
@NullMarked
package dev.dcore.kernel.internal.store.limiter;

import org.jspecify.annotations.NullMarked;

// Design decisions
//
// A token bucket admits the same calls as GCRA, and keeps its meaning when the rate changes.
//
// Each command declares a rate, so a limiter needs no record while its bucket is full.
//
// A restore forgets the permits that were taken since the backup. To assume that all were taken
// would refuse every caller of a daily limit for a day.
