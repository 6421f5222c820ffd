/// Crash-safe storage for small values. [SlotPair] stores a value that must never be lost.
/// [SlotTurns] is cheaper, but may return an older value after corruption. The subpackages have the
/// write-ahead log and checkpoints.
///
/// Invariant: this package never reports data as durable before it is synced.
@NullMarked
package dev.dcore.kernel.internal.storage;

import org.jspecify.annotations.NullMarked;
