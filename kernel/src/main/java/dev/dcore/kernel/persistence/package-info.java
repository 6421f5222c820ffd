/// The asynchronous disk interface, and crash-safe storage for small values. Start with [Disk],
/// which defines the ordering and durability that all storage relies on. [SlotPair] stores a value
/// that must never be lost. [SlotTurns] is cheaper, but may return an older value after corruption.
///
/// Invariant: this package never reports data as durable before it is synced.
@NullMarked
package dev.dcore.kernel.persistence;

import org.jspecify.annotations.NullMarked;
