/// Retries: [Backoff] has the pauses between them, and [Uninterruptibly] repeats an interrupted
/// wait. It is exported to this project's modules only.
///
/// Invariant: this package never sleeps or reads a clock, so it works in virtual time too.
@NullMarked
package dev.dcore.io.retry;

import org.jspecify.annotations.NullMarked;
