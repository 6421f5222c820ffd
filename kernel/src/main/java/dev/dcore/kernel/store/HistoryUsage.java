package dev.dcore.kernel.store;

/// The history that a replica retains, and its [limits][HistoryLimits].
///
/// @param horizon the oldest revision that can be read; a watch can start right after it
/// @param bytes the size of the history, as it counts towards its limit
/// @param bytesMax the size above which the oldest changes are discarded
/// @param nanos the time for which changes are retained
public record HistoryUsage(long horizon, long bytes, long bytesMax, long nanos) {}
