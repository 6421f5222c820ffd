package dev.dcore.kernel.base;

import dev.dcore.kernel.annotations.Internal;

/// How full a table with a limit is. `docs/reference/metrics.md` lists the tables.
///
/// @param table its label in the metrics. It ends with `_bytes` unless the table counts entries
@Internal
public record Occupancy(String table, long used, long limit) {}
