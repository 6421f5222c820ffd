package dev.dcore.kernel.internal.base;

/// How full a table with a limit is. `docs/reference/metrics.md` lists the tables.
///
/// @param table its label in the metrics. It ends with `_bytes` unless the table counts entries
public record Occupancy(String table, long used, long limit) {}
