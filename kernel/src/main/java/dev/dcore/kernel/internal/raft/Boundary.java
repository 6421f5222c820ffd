package dev.dcore.kernel.internal.raft;

/// The last entry that a snapshot covers: Raft's `lastIncludedIndex` and `lastIncludedTerm`. The
/// log continues at `index + 1`.
///
/// @param configuration the configuration in effect at that index
public record Boundary(long index, long term, Configuration configuration) {}
