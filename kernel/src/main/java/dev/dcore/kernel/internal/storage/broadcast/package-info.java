/// A bounded buffer of recent messages for late or slow subscribers. Start with [BroadcastBuffer].
///
/// Invariant: this package never lets a subscriber skip a message without reporting the gap.
@NullMarked
package dev.dcore.kernel.internal.storage.broadcast;

import org.jspecify.annotations.NullMarked;
