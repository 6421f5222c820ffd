/// Support for retries: [Backoff] computes the pauses between attempts, and [Uninterruptibly]
/// repeats an interrupted wait. [LocalWait] waits for another thread of this process.
///
/// Invariant: this package never sleeps or reads a clock, so it works in virtual time too.
@NullMarked
package dev.dcore.io.internal.retry;

import org.jspecify.annotations.NullMarked;
