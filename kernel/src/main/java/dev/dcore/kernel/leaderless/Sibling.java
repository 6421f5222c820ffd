package dev.dcore.kernel.leaderless;

import dev.dcore.kernel.crdt.Dot;
import dev.dcore.kernel.crdt.Dotted;

/// A value that no later update has replaced.
///
/// @param timestamp from a [dev.dcore.kernel.crdt.HybridClock]; higher than those of all siblings
///   that the writer had seen
/// @param value must not be modified
public record Sibling(Dot dot, long timestamp, byte[] value) implements Dotted {}
